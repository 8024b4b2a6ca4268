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

    private static async Task TypeSessionAsync(int port)
    {
        string session = MarkdownPage.Named("cache-beside-jobs.md").Blocks.Single(block => block.StartsWith("$ ", StringComparison.Ordinal));
        foreach (string[] step in $"\n{session.TrimEnd()}".Split("\n$ ")[1..].Select(step => step.Split('\n')))
        {
            string[] words = step[0].Replace("7000", $"{port}").Split(' ');

            // The page shows a terminal, which gets the type of a reply. A new cluster takes rules only when it has its feature level.
            string shown = string.Join('\n', step[1..]).Replace("(integer) ", "").Replace("(error) ", "");
            await Eventually.TrueAsync($"'{shown}' from {step[0]}", async () =>
            {
                using TestProcess command = TestProcess.AkkaKv(words[1..]);
                await command.EndAsync();
                return command.Output.TrimEnd() == shown;
            });
        }
    }
}
