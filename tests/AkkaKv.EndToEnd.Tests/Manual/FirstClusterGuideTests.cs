using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Manual;

/// <summary>Types the session of docs/getting-started/first-cluster.md into a real local cluster.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class FirstClusterGuideTests
{
    [Fact]
    public async Task Each_command_prints_what_the_page_shows()
    {
        var steps = MarkdownPage.Named("first-cluster.md").ReadSessions("$ ").ToList();
        Assert.NotEmpty(steps);
        using LocalCluster cluster = await LocalCluster.StartAsync();
        foreach ((string typed, string[] lines) in steps)
        {
            if (typed == "kill -9 PID")
            {
                await LocalCluster.KillAsync(await cluster.MasterPortAsync());
                continue;
            }

            string[] words = typed.Replace("7000", $"{cluster.RouterPort}").Split(' ');
            Assert.Equal("akkakv", words[0]);

            // The page shows a terminal, which gets quotes around a value. The status needs a moment to settle after the failover.
            string shown = lines[0].Trim('"');
            await Eventually.TrueAsync($"'{shown}' from {typed}", async () =>
            {
                using TestProcess command = TestProcess.AkkaKv(words[1..]);
                await command.EndAsync();
                return command.Output.Split('\n')[0] == shown;
            });
        }
    }
}
