using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>
/// Tests replication chains of Redis and AkkaKv servers under random writes of all types, while their links are cut at random. In the end all servers must have
/// the same data. Set AKKAKV_REPLICATION_SEEDS to run more than one seed.
/// </summary>
public sealed class MixedLoadTests
{
    private const int Commands = 6000;

    private static readonly int SeedCount = int.TryParse(Environment.GetEnvironmentVariable("AKKAKV_REPLICATION_SEEDS"), out var count) ? count : 1;

    public static TheoryData<int> Seeds => new(Enumerable.Range(1, SeedCount));

    [RequiresProgramTheory("redis-server")]
    [MemberData(nameof(Seeds))]
    public async Task Writes_replicate_along_a_Redis_AkkaKv_Redis_AkkaKv_chain(int seed)
    {
        using var first = await RedisReplicationServer.StartAsync("--enable-debug-command", "yes");
        await using var second = await InProcessNode.StartAsync();
        using var third = await RedisReplicationServer.StartAsync("--enable-debug-command", "yes");
        await using var fourth = await InProcessNode.StartAsync();
        await RunAsync(seed, first, second, third, fourth);
    }

    [RequiresProgramTheory("redis-server")]
    [MemberData(nameof(Seeds))]
    public async Task Writes_replicate_along_an_AkkaKv_Redis_AkkaKv_Redis_chain(int seed)
    {
        await using var first = await InProcessNode.StartAsync();
        using var second = await RedisReplicationServer.StartAsync("--enable-debug-command", "yes");
        await using var third = await InProcessNode.StartAsync();
        using var fourth = await RedisReplicationServer.StartAsync("--enable-debug-command", "yes");
        await RunAsync(seed, first, second, third, fourth);
    }

    [RequiresProgram("redis-server")]
    public async Task A_Redis_replica_of_an_AkkaKv_node_that_is_promoted_under_load_resynchronises_partially()
    {
        await using var master = await InProcessNode.StartAsync();
        await using var promoted = await InProcessNode.StartAsync();
        using var behind = await RedisReplicationServer.StartAsync("--enable-debug-command", "yes");
        await promoted.FollowAsync(master.Port);
        await behind.FollowAsync(promoted.Port);
        using var stop = new CancellationTokenSource();
        var load = RandomWriteWorkload.RunAsync(master, 21, Commands, stop.Token);
        await Eventually.TrueAsync("the stream flows", async () =>
            long.Parse((await behind.InfoAsync("replication", "slave_repl_offset"))!, System.Globalization.CultureInfo.InvariantCulture) > 50_000);
        Assert.Equal("OK", await promoted.CallAsync("REPLICAOF", "NO", "ONE"));
        await RandomWriteWorkload.RunAsync(promoted, 22, 1000);
        await stop.CancelAsync();
        await load;
        await behind.WaitLinkAsync();
        await RandomWriteWorkload.SettleAsync(promoted, behind);
        Assert.Equal("1", await promoted.InfoAsync("stats", "sync_full"));
        Assert.Equal("1", await promoted.InfoAsync("stats", "sync_partial_ok"));
    }

    private static async Task RunAsync(int seed, params IRespTestServer[] chain)
    {
        await RandomWriteWorkload.RunAsync(chain[0], seed, 1000);
        List<CuttableLink> links = [.. chain.SkipLast(1).Select(server => new CuttableLink(server.Port))];
        for (var index = 1; index < chain.Length; index++)
        {
            Assert.StartsWith("OK", await chain[index].CallAsync("REPLICAOF", "127.0.0.1", $"{links[index - 1].Port}"));
        }

        var random = new Random(seed);
        var load = RandomWriteWorkload.RunAsync(chain[0], seed + 1000, Commands);
        while (!load.IsCompleted)
        {
            await Task.Delay(random.Next(300));
            links[random.Next(links.Count)].Cut();
        }

        await load;
        for (var index = 1; index < chain.Length; index++)
        {
            await chain[index].WaitLinkAsync();
        }

        for (var index = 1; index < chain.Length; index++)
        {
            await RandomWriteWorkload.SettleAsync(chain[0], chain[index]);
        }

        links.ForEach(link => link.Dispose());
    }
}
