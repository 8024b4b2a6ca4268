using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Manual;

/// <summary>Types the session of docs/guides/cache-beside-jobs.md into real processes.</summary>
public sealed class ProtectedKeysGuideTests
{
    [Fact]
    public async Task Each_command_prints_what_the_page_shows_in_a_local_cluster()
    {
        using LocalCluster cluster = await LocalCluster.StartAsync();
        await TypeSessionAsync(cluster.RouterPort);
    }

    [Fact]
    public async Task A_single_server_prints_the_same_and_keeps_the_rules_through_a_restart()
    {
        using DataNode node = await DataNode.StartAsync();
        await TypeSessionAsync(node.Port);

        node.Process.Kill();
        await node.RestartAsync();

        Assert.Equal("prefix bull: db 1", (await node.CallAsync("CONFIG", "GET", "maxmemory-protected"))[1].Text);
    }

    private static Task TypeSessionAsync(int port) => GuideSession.TypeAsync("cache-beside-jobs.md", port);
}
