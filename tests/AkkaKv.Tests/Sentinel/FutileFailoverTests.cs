using AkkaKv.Cluster.Consensus;
using AkkaKv.Protocol;
using AkkaKv.Sentinel;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Sentinel;

/// <summary>Failovers that cannot succeed, among three sentinels with Redis's default failover-timeout of three minutes.</summary>
public class FutileFailoverTests
{
    [Fact]
    public void Elections_for_a_dead_master_without_replicas_back_off()
    {
        var world = World();
        world.Run(3_000);
        world.Kill(7002);
        world.Kill(7001);
        world.Run(60_000);
        var first = Elections(world);
        world.Run(300_000);
        Assert.InRange(first, 1, 3);
        Assert.InRange(Elections(world) - first, 1, 4);
    }

    [Fact]
    public void A_replica_that_comes_back_is_promoted_at_once_even_after_repeated_failed_failovers()
    {
        var world = World();
        world.Run(3_000);
        world.Kill(7002);
        world.Kill(7001);
        world.Run(300_000);
        world.Instance(7002)!.Start(7001);
        world.RunUntil(() => world.Instance(7002)!.MasterPort == 0, 3_000);
        Assert.Equal(0, world.Instance(7002)!.MasterPort);
    }

    [Fact]
    public void Failovers_back_off_if_the_replica_ignores_its_promotion()
    {
        var world = World();
        world.Run(3_000);
        world.Instance(7002)!.Disobeys = true;
        world.Kill(7001);
        world.Run(60_000);
        var first = Elections(world);
        world.Run(300_000);
        Assert.InRange(first, 2, 10);
        Assert.InRange(Elections(world) - first, 1, 5);
    }

    private static long Elections(SentinelGroupSimulation world) => world.Sentinels.Max(sentinel => sentinel.Monitor!.CurrentEpoch);

    private static SentinelGroupSimulation World()
    {
        var world = new SentinelGroupSimulation();
        world.AddInstance(7001, 0);
        world.AddInstance(7002, 7001);
        foreach (var id in new[] { "s1", "s2", "s3" })
        {
            world.AddSentinel(
                id,
                new MasterSettings { Name = "mymaster", Address = new HostPort("127.0.0.1", 7001), Quorum = 2, DownAfterMs = 1_000 },
                DeclaredVoters.Of("s1", "s2", "s3"));
        }

        return world;
    }
}
