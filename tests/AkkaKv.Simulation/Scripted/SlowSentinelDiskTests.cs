using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Tests failover elections when the sentinels' disks take longer to save a vote than the configured election timing allows for.</summary>
public sealed class SlowSentinelDiskTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private const long FailoverMaxMs = 25_000;

    [Theory]
    [InlineData(false, 100)]
    [InlineData(false, 300)]
    [InlineData(false, 700)]
    [InlineData(true, 100)]
    [InlineData(true, 300)]
    [InlineData(true, 700)]
    public void A_dead_master_is_replaced(bool areVotersDiscovered, long saveMs)
    {
        Launch(new() { HasQuorum = !areVotersDiscovered, AreVotersDiscovered = areVotersDiscovered, Routers = 0 });
        World.Run(15_000);
        foreach (var sentinel in World.SentinelHosts)
        {
            AwaitReply("slaves=2,sentinels=3", sentinel, "INFO", "sentinel");
        }

        var master = Master;
        SlowDownSentinelDisks(saveMs);

        Kill(master);

        Await("a new master", () => Master != master, FailoverMaxMs);
        AwaitReply("OK", Master, "SET", "key", "value");
    }

    [Fact]
    public void A_new_cluster_forms_its_shards_and_takes_writes()
    {
        Launch(new() { Layout = DataNodeLayout.FoundShards, Shards = 2 });
        SlowDownSentinelDisks(saveMs: 200);
        World.Run(15_000);

        AwaitReply("OK", Router, "SET", "a", "value");
        AwaitReply("OK", Router, "SET", "b", "value");
    }

    [Fact]
    public void A_repeated_planned_failover_succeeds()
    {
        Start(new());
        var master = Master;
        SlowDownSentinelDisks(saveMs: 300);

        for (var attempt = 0; attempt < 2 && Master == master; attempt++)
        {
            Assert.Equal("OK", Ask(Sentinel, "SENTINEL", "FAILOVER", SimulatedClusterTopology.SingleMasterName, "COORDINATED"));
            World.Run(5_000);
        }

        Assert.NotSame(master, Master);
    }

    private void SlowDownSentinelDisks(long saveMs)
    {
        foreach (var host in World.SentinelHosts)
        {
            host.Hardware.PoolWorkMs = saveMs;
        }
    }
}
