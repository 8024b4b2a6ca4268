using System.Text.RegularExpressions;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Manual;

/// <summary>Types the manual's sessions into real machines of <c>akkakv start</c>.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class MachineGuideTests
{
    [LinuxFact]
    public async Task The_failover_guide_shows_what_its_commands_print()
    {
        var steps = MarkdownPage.Named("failover.md").ReadSessions("$ ").ToList();
        Assert.NotEmpty(steps);
        using var cluster = await StartedCluster.StartAsync(members: 3);
        cluster.ExpectFaults();
        var master = await cluster.MasterAsync();
        var own = cluster.Members.First(member => member != master);
        var environment = new Dictionary<string, string> { ["REDISCLI_AUTH"] = cluster.Password };
        foreach (var (typed, lines) in steps)
        {
            if (typed == "kill -9 PID")
            {
                await master.KillAsync();
                continue;
            }

            if (typed.Contains("coordinated", StringComparison.Ordinal))
            {
                await master.RestartAsync();
                await cluster.AwaitHealthyAsync();
            }

            // The page shows a terminal, which gets quotes around a value. The status needs a moment to settle after the failover.
            string[] words = [.. typed.Split(' ')[1..].Select(word => word switch { "/var/lib/akkakv" => own.Directory, "10.0.0.12" => own.Host, _ => word })];
            await Eventually.TrueAsync($"'{lines[0]}' from {typed}", async () =>
            {
                using var command = TestProcess.AkkaKv(words.Contains("--data-dir") ? [] : environment, words);
                await command.EndAsync();
                return command.Output.Split('\n')[0] == lines[0].Trim('"');
            });
        }
    }

    [LinuxFact]
    public async Task The_example_of_a_transaction_gives_its_replies_on_two_shards()
    {
        var steps = MarkdownPage.Named("transactions.md").ReadSessions("> ").ToList();
        Assert.NotEmpty(steps);
        using var cluster = await StartedCluster.StartAsync(members: 6);
        using var client = await cluster.ConnectAsync();
        foreach (var (typed, lines) in steps)
        {
            Assert.Equal(lines, Show(await client.CallAsync(typed.Split(' '))));
        }

        var status = await cluster.AwaitStatusAsync("the keys", seen => seen.Shards.Sum(shard => shard.Keys) == 2);
        Assert.Equal(2, status.Shards.Count(shard => shard.Keys == 1));
    }

    [LinuxFact]
    public async Task The_first_session_of_each_guide_shows_what_its_commands_print()
    {
        using var cluster = await StartedCluster.StartAsync(members: 3);

        // The last session evicts the keys of the others.
        foreach (string page in new[] { "configuration.md", "commands-in-a-cluster.md", "security.md", "memory.md", "cache-beside-jobs.md" })
        {
            await TypeFirstSessionAsync(page, cluster);
        }
    }

    private static async Task TypeFirstSessionAsync(string page, StartedCluster cluster)
    {
        const string Export = "export REDISCLI_AUTH=";
        var environment = new Dictionary<string, string>();
        foreach (var (typed, lines) in MarkdownPage.Named(page).ReadFirstSession("$ "))
        {
            if (typed.StartsWith(Export, StringComparison.Ordinal))
            {
                environment["REDISCLI_AUTH"] = typed[Export.Length..];
                continue;
            }

            var words = Regex.Matches(typed, "\"[^\"]*\"|\\S+").Skip(1).Select(word => word.Value.Trim('"', '\''))
                .Select(word => word switch { "/var/lib/akkakv" => cluster.Members[0].Directory, "10.0.0.12" => cluster.Members[1].Host, _ => word }).ToList();
            if (words[0] == "cli")
            {
                // The page shows a terminal, which gets the type of a reply.
                words.Insert(1, "--no-raw");
            }

            string shown = string.Join('\n', lines);
            await Eventually.TrueAsync($"'{shown}' from {typed} in {page}", async () =>
            {
                using var command = TestProcess.AkkaKv(environment, [.. words]);
                await command.EndAsync();
                return command.Output.TrimEnd() == shown;
            });
        }
    }

    private static IEnumerable<string> Show(RespValue reply) => reply.Items.Count > 0
        ? reply.Items.Select((item, index) => $"{index + 1}) (integer) {item.Integer}")
        : [reply.Text is "OK" or "QUEUED" ? reply.Text : $"\"{reply.Text}\""];
}
