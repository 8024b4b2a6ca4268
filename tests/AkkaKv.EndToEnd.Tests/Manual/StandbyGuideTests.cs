using AkkaKv.EndToEnd.Tests.Backups;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Node.Health;

namespace AkkaKv.EndToEnd.Tests.Manual;

/// <summary>Types the commands of docs/guides/standby.md into two real clusters.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class StandbyGuideTests
{
    private const int HttpPort = 6420;

    [Fact]
    public async Task The_session_switches_roles_and_a_forced_promotion_is_followed_by_the_old_primary()
    {
        using var east = await StartedCluster.StartAsync(members: 1, new() { Settings = [$"akkakv.http.port={HttpPort}"] });
        using var west = await StartedCluster.StartAsync();

        // The standby warns when its primary ends before it.
        east.ExpectFaults();
        var page = MarkdownPage.Named("standby.md");
        foreach (var (typed, shown) in page.ReadSessions("$ "))
        {
            // A read at the standby may come before the write.
            await Eventually.TrueAsync($"'{shown[0]}' from {typed}", async () =>
            {
                using TestProcess command = TestProcess.AkkaKv(WordsOf(typed, east, west));
                await command.EndAsync();
                string last = command.Output.TrimEnd().Split('\n')[^1];
                Assert.True(last == shown[0] || typed.Contains(" GET ", StringComparison.Ordinal), $"{typed}: {command.Output}");
                return last == shown[0];
            });
        }

        await east.AwaitStatusAsync("a small lag", status => status.Standby is { Role: "standby", Generation: 2, LagMs: < 5_000 });
        Assert.Matches("Role +primary in generation 2", await BackupCommandRunner.RunAsync(0, "status", "--data-dir", west.Members[0].Directory));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        Assert.Matches(
            @"\nakkakv_cluster_standby_lag_seconds [\d.]+\n", await http.GetStringAsync(new Uri($"http://{east.Members[0].Host}:{HttpPort}/metrics")));

        await BackupCommandRunner.RunAsync(0, "standby", "switch", "--data-dir", east.Members[0].Directory);
        await AssertAnotherMachineResumesAsync(east, west);

        await east.Members[0].KillAsync();
        string[] recovery = [.. page.Blocks.Where(block => block.StartsWith("akkakv standby", StringComparison.Ordinal)).Select(block => block.Trim())];
        Assert.Matches("(?s)took after 2.* may be lost.*Stop the old primary", await BackupCommandRunner.RunAsync(0, WordsOf(recovery[0], east, west)));
        Assert.Equal("OK", (await west.Members[0].CallAsync("SET", "greeting", "promoted")).Text);
        await east.Members[0].RestartAsync();
        await east.AwaitStatusAsync("the old primary", status => status is { Health: not HealthLevel.Down, Standby.IsPrimary: true });
        Assert.Contains("former-primary", await BackupCommandRunner.RunAsync(0, WordsOf(recovery[1], east, west)));
        await AwaitGreetingAsync(east, "promoted");
        await BackupCommandRunner.RunAsync(0, "backup", "verify", east.Members[0].PathOf("former-primary"));

        Assert.DoesNotContain(east.Members.Concat(west.Members).SelectMany(member => member.Log.Where(line => line.Contains("Standby"))),
            line => line.Contains(east.Password) || line.Contains(west.Password));
        await BackupCommandRunner.RunAsync(0, "standby", "remove", "--data-dir", west.Members[0].Directory);
        Assert.All(west.Members, member => Assert.False(File.Exists(member.PathOf("standby-credentials"))));
    }

    private static async Task AssertAnotherMachineResumesAsync(StartedCluster primary, StartedCluster standby)
    {
        string? host = (await standby.AwaitStatusAsync("a follower", status => status.Standby is { Role: "standby", LagMs: < 5_000 })).Standby!.Machine;
        ClusterMember runner = standby.Members.Single(member => member.Host == host);
        int snapshots = CountSnapshots();

        await runner.KillAsync();
        Assert.Equal("OK", (await primary.Members[0].CallAsync("SET", "greeting", "again")).Text);

        await AwaitGreetingAsync(standby, "again");
        Assert.Equal(snapshots, CountSnapshots());
        await runner.RestartAsync();
        await standby.AwaitHealthyAsync();

        int CountSnapshots() => standby.Members.SelectMany(member => member.Log).Count(line => line.Contains("Standby: Taking a snapshot"));
    }

    private static Task AwaitGreetingAsync(StartedCluster standby, string greeting) => Eventually.TrueAsync(
        $"'{greeting}' at the standby", async () => (await standby.Running[0].CallAsync("GET", "greeting")).Text == greeting, StartedCluster.Patience);

    private static string[] WordsOf(string line, StartedCluster east, StartedCluster west) =>
    [
        .. line.Split(' ')[1..].Select(word => word switch
        {
            "10.0.0.11" => east.Members[0].Host,
            "10.1.0.11" => west.Members[0].Host,
            "east" => east.Members[0].Directory,
            "west" => west.Members[0].Directory,
            "east-password" => east.Members[0].PathOf("password"),
            "west-password" => west.Members[0].PathOf("password"),
            _ => word,
        }),
    ];
}
