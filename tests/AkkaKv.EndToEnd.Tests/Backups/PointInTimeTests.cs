using System.Globalization;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Backups;

/// <summary>The manual's recipe for an accidental FLUSHALL, with real clusters and a real S3 server.</summary>
public sealed class PointInTimeTests
{
    private const string Archive = $"s3://{S3Server.Bucket}/shop";

    private readonly int _metricsPort = FreePorts.One();

    [RequiresProgram(S3Server.Program)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_backup_of_three_shards_through_failovers_and_moves_restores_the_state_before_a_FLUSHALL_into_two()
    {
        using var store = await S3Server.StartAsync();
        var clients = await FollowUntilFlushAsync(store);

        var flush = Assert.Single((await BackupCommandRunner.ResultAsync(store.Variables, "backup", "list", Archive))["flushes"]!.AsArray())!;
        Assert.Contains("careless", (string)flush["client"]!, StringComparison.Ordinal);
        await BackupCommandRunner.ResultAsync(store.Variables, "backup", "verify", Archive);

        var time = DateTimeOffset.Parse((string)flush["time"]!, CultureInfo.InvariantCulture).AddSeconds(-1);
        using var target = await LocalCluster.StartShardsAsync(2, replicas: 0);
        var report = await BackupCommandRunner.ResultAsync(store.Variables, "restore", Archive, "--to", $"127.0.0.1:{target.RouterPort}", "--at", $"{time:O}");
        foreach (var client in clients)
        {
            await client.AssertRestoredAsync(target.RouterPort, time, (bool)report["is_ordered"]!);
        }

        Assert.Empty((await RespConnection.OnceAsync(target.RouterPort, "KEYS", "akkakv:*")).Items);
    }

    private async Task<AppendingClient[]> FollowUntilFlushAsync(S3Server store)
    {
        using var source = await LocalCluster.StartShardsAsync(3, replicas: 2);
        using AppendingClient first = new(source.RouterPort, "first"), second = new(source.RouterPort, "second");
        using var follower = TestProcess.AkkaKv(
            store.Variables, "backup", "follow", Archive, "--from", $"127.0.0.1:{source.RouterPort}", "--metrics", $"127.0.0.1:{_metricsPort}");
        int NodeOf(int shard, int index) => source.DataPorts[index] + (shard * LocalCluster.ShardOffset);
        await ArchivedAsync(follower, DateTimeOffset.UtcNow);

        foreach (var (shard, slots) in new[] { (0, "0-2999"), (1, "6000-8999") })
        {
            await LocalCluster.KillAsync(NodeOf(shard, 0));
            await first.ProgressAsync();
            await BackupCommandRunner.RunAsync(0, "cluster", "move", $"127.0.0.1:{NodeOf(2, 1)}", slots);
        }

        await second.ProgressAsync();
        await ArchivedAsync(follower, DateTimeOffset.UtcNow);
        await ArchivedAsync(follower, DateTimeOffset.UtcNow.AddSeconds(1));
        using var careless = await RespConnection.OpenAsync(source.RouterPort);
        await careless.CallAsync("CLIENT", "SETNAME", "careless");
        Assert.Equal("OK", (await careless.CallAsync("FLUSHALL")).Text);
        await ArchivedAsync(follower, DateTimeOffset.UtcNow);
        await Task.WhenAll(first.StopAsync(), second.StopAsync());
        follower.Signal("TERM");
        await BackupCommandRunner.EndAsync(follower, exitCode: 0);
        return [first, second];
    }

    private async Task ArchivedAsync(TestProcess follower, DateTimeOffset time)
    {
        const string metric = "akkakv_backup_last_point_timestamp_seconds ";
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await Eventually.TrueAsync($"a stored point after {time:O}", deadline: TimeSpan.FromSeconds(60), condition: async () =>
        {
            Assert.False(follower.HasEnded, follower.Output);
            var line = (await http.GetStringAsync($"http://127.0.0.1:{_metricsPort}/metrics")).Split('\n')
                .Single(line => line.StartsWith(metric, StringComparison.Ordinal));
            return decimal.Parse(line[metric.Length..], CultureInfo.InvariantCulture) * 1000 > time.ToUnixTimeMilliseconds();
        });
    }
}
