using System.Text.RegularExpressions;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Manual;

/// <summary>Types the session of docs/guides/change-feed.md into real processes.</summary>
public sealed class ChangeFeedGuideTests
{
    [Fact]
    public async Task Each_command_prints_what_the_page_shows_in_a_local_cluster()
    {
        using LocalCluster cluster = await LocalCluster.StartAsync();
        await TypeSessionAsync(cluster.RouterPort);
    }

    [Fact]
    public async Task A_single_server_prints_the_same_and_keeps_the_feed_through_a_restart()
    {
        using DataNode node = await DataNode.StartAsync();
        await TypeSessionAsync(node.Port);

        node.Process.Kill();
        await node.RestartAsync();

        Assert.Equal("stream ended prefix session: events expired values 4096", (await node.CallAsync("CONFIG", "GET", "feeds"))[1].Text);
    }

    [Fact]
    public async Task The_command_line_points_out_a_pattern_and_an_unknown_feed()
    {
        using DataNode node = await DataNode.StartAsync();

        await ExpectAsync(0, "A prefix is no pattern", "add", "changes", "--prefix", "user:*");
        await ExpectAsync(0, "There are no feeds.", "remove", "changes");
        await ExpectAsync(1, "There is no feed 'changes'.", "remove", "changes");

        async Task ExpectAsync(int exitCode, string text, params string[] words)
        {
            using TestProcess command = TestProcess.AkkaKv(["feed", .. words, "--at", $"127.0.0.1:{node.Port}"]);
            Assert.Equal(exitCode, await command.EndAsync(TimeSpan.FromMinutes(1)));
            Assert.Contains(text, command.Output, StringComparison.Ordinal);
        }
    }

    /// <summary>An entry's id is its time.</summary>
    private static Task TypeSessionAsync(int port) => GuideSession.TypeAsync("change-feed.md", port, text => Regex.Replace(text, @"\d{13}-\d+", "ID"));
}
