using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Node.Health;

namespace AkkaKv.EndToEnd.Tests.Operations;

/// <summary>The operator's tools on real machines with copies of several shards.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class SharedMachineTests
{
    private const int HttpPort = 8419;
    private const int Keys = 300;

    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Metrics_and_commands_cover_a_further_copy_also_after_its_machine_has_moved()
    {
        using var cluster = await StartedCluster.StartAsync(members: 3, new() { MinShards = 1, Settings = [$"akkakv.http.port={HttpPort}"] });
        var (first, moving) = (cluster.Members[0], cluster.Members[2]);
        await first.CallAsync(["MSET", .. Enumerable.Range(0, Keys).SelectMany(number => (string[])[$"key:{number}", "1"])]);
        cluster.ExpectFaults();
        await RunAsync("cluster", "min-shards", "2");
        await cluster.AwaitStatusAsync("two shards", HasTwoWholeShards);

        using var http = new HttpClient();
        await Eventually.TrueAsync("the keys of both copies", async () => await ScrapeAsync() is var seen
            && seen["redis_db_keys{db=\"db0\"}"] + seen["redis_db_keys{db=\"db0\",copy=\"1\"}"] == Keys);
        var metrics = await ScrapeAsync();
        Assert.Equal((1, 1), (metrics["akkakv_shard_copy_up{shard=\"shard1\"}"], metrics["akkakv_shard_copy_up{shard=\"shard2\",copy=\"1\"}"]));
        Assert.Single(metrics.Keys, name => name.StartsWith("redis_memory_used_rss_bytes", StringComparison.Ordinal));
        Assert.Matches(@"SHARD +LEADS +VOTES(?s:.*) master +shard1,shard2 +shard", await RunAsync("status"));

        await moving.KillAsync();
        await moving.MoveAsync(first.Host + "01");
        string copy = $"{moving.Host}:106380";
        await cluster.AwaitStatusAsync("both copies", status => HasTwoWholeShards(status) && status.Shards[1].Nodes.Any(node => node.Address == copy));

        Assert.StartsWith(copy, await RunAsync("cluster", "drain", copy, "--dry-run"), StringComparison.Ordinal);
        Assert.Contains("tcp_port:106380", await RunAsync("cli", "-h", moving.Host, "-p", "106380", "info", "server"), StringComparison.Ordinal);

        async Task<Dictionary<string, double>> ScrapeAsync() => MetricsReader.Read(await http.GetStringAsync($"http://{first.Host}:{HttpPort}/metrics"));

        async Task<string> RunAsync(params string[] words)
        {
            string[] directory = ["--data-dir", first.Directory];
            var (exitCode, output) = await TestProcess.RunAsync(
                TestProcess.Program, words[0] == "cli" ? [words[0], .. directory, .. words[1..]] : [.. words, .. directory]);
            Assert.True(exitCode == 0, output);
            return output;
        }
    }

    private static bool HasTwoWholeShards(ClusterStatus status) => status is { Shards.Length: 2, Moves: [], Health: HealthLevel.Healthy }
        && status.Shards.All(shard => shard.Keys > 0 && shard.Nodes.Count(node => node.State == ProcessState.Ok) == 3);
}
