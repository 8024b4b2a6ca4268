using System.Globalization;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Backups;

/// <summary>The manual's recipe for an accidental FLUSHALL, with real clusters and a real S3 server.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class PointInTimeTests
{
    private const string Archive = $"s3://{S3Server.Bucket}/shop";

    private readonly int _metricsPort = FreePorts.One();

    [RequiresProgram(S3Server.Program)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_backup_of_two_shards_through_failovers_and_moves_restores_the_state_before_a_FLUSHALL_into_one()
    {
        using var store = await S3Server.StartAsync();
        var clients = await FollowUntilFlushAsync(store);

        var flush = Assert.Single((await BackupCommandRunner.ResultAsync(store.Variables, "backup", "list", Archive))["flushes"]!.AsArray())!;
        Assert.Contains("careless", (string)flush["client"]!, StringComparison.Ordinal);
        await BackupCommandRunner.ResultAsync(store.Variables, "backup", "verify", Archive);

        var time = DateTimeOffset.Parse((string)flush["time"]!, CultureInfo.InvariantCulture).AddSeconds(-1);
        using var target = await StartedCluster.StartAsync();
        using var balancer = new LoadBalancer(target);
        var report = await BackupCommandRunner.ResultAsync(
            store.Variables, ["restore", Archive, .. target.Members[0].ToolOptions("--to"), "--at", $"{time:O}"]);
        foreach (var client in clients)
        {
            await client.AssertRestoredAsync(balancer.Port, time, (bool)report["is_ordered"]!);
        }

        Assert.Empty((await RespConnection.OnceAsync(balancer.Port, "KEYS", "akkakv:*")).Items);
    }

    private async Task<AppendingClient[]> FollowUntilFlushAsync(S3Server store)
    {
        using var source = await StartedCluster.StartAsync(members: 6);
        ClusterMember[] victims = [await source.MasterAsync(0), await source.MasterAsync(1)];
        ClusterMember[] survivors = [.. source.Members.Except(victims)];
        using var balancer = new LoadBalancer(survivors, source.LoginRequest);
        using AppendingClient first = new(balancer.Port, "first"), second = new(balancer.Port, "second");
        using var follower = TestProcess.AkkaKv(
            store.Variables, ["backup", "follow", Archive, .. survivors[0].ToolOptions("--from"), "--metrics", $"127.0.0.1:{_metricsPort}"]);
        await ArchivedAsync(follower, DateTimeOffset.UtcNow);

        var shards = (await source.StatusAsync()).Shards;
        for (var shard = 0; shard < victims.Length; shard++)
        {
            await victims[shard].KillAsync();
            await first.ProgressAsync();
            var range = shards[shard].Slots[0];
            var receiver = await source.MasterAsync(1 - shard);
            await BackupCommandRunner.RunAsync(
                0, ["cluster", "move", receiver.DataAddress, $"{range[0]}-{(range[0] + range[1]) / 2}", .. receiver.CertificateOptions()]);
        }

        await second.ProgressAsync();
        await ArchivedAsync(follower, DateTimeOffset.UtcNow);
        await ArchivedAsync(follower, DateTimeOffset.UtcNow.AddSeconds(1));
        using var careless = await RespConnection.OpenAsync(balancer.Port);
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
