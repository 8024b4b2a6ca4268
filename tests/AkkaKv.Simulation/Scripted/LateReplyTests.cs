using AkkaKv.Simulation.Checks;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A cluster goes on serving while overload makes every round trip longer than a lease.</summary>
public sealed class LateReplyTests(ITestOutputHelper output) : GrowthTestBase(output)
{
    [Theory]
    [InlineData(900, 10)]
    [InlineData(900, 90)]
    [InlineData(1_500, 50)]
    public void The_master_stays_and_gets_longer_leases_until_the_delay_ends(long roundTripMs, int spreadPercent)
    {
        Form();
        var client = new CountingClient(World.Queue, ConnectRouter(Node(2)), "counter");
        var master = Connect(Node(1));
        Assert.Equal("PONG", Ask(master, "PING"));

        SlowDown(roundTripMs, spreadPercent);
        World.Run(60_000);
        Assert.Contains("write_lease:held", Ask(master, "INFO", "replication"), StringComparison.Ordinal);

        World.Fabric.Weather = NetworkConditions.Calm;
        World.Run(70_000);
        Assert.InRange(client.Count, 1_000, long.MaxValue);
        Assert.DoesNotContain(Operator.Machines, machine => IsInLog(machine, "+try-failover"));
        Assert.InRange(MeasureFailover(), 0, 1_500);
    }

    [Fact]
    public void A_master_with_a_quorum_stays_even_if_the_longest_lease_is_too_short()
    {
        Form();
        var master = Connect(Node(1));
        Assert.Equal("PONG", Ask(master, "PING"));

        SlowDown(roundTripMs: 5_000, spreadPercent: 2, steps: 25);
        World.Run(30_000);

        Assert.Contains("write_lease:lost", Ask(master, "INFO", "replication"), StringComparison.Ordinal);
        Assert.DoesNotContain(Operator.Machines, machine => IsInLog(machine, "+try-failover"));
    }

    [Fact]
    public void The_successor_of_a_killed_master_gets_a_lease()
    {
        Form();
        SlowDown(roundTripMs: 900, spreadPercent: 10);
        World.Run(10_000);

        Assert.InRange(MeasureFailover(), 0, 20_000);
    }

    private void Form()
    {
        Grow(megabytes: [20, 20, 20]);
        OverlappingLeaseChecker.Watch(World);

        // Sentinels that have just started allow for a master that still has to reach them.
        World.Run(25_000);
    }

    /// <summary>The delay grows as an overload does, so that no silence is as long as the time after which a master counts as down.</summary>
    private void SlowDown(long roundTripMs, int spreadPercent, int steps = 5)
    {
        for (var step = 1; step <= steps; step++)
        {
            var delayUs = roundTripMs * 500 * step / steps;
            var spreadUs = delayUs * spreadPercent / 100;
            World.Fabric.Weather = NetworkConditions.Calm with { DelayMinUs = delayUs - spreadUs, DelayMaxUs = delayUs + spreadUs };
            World.Run(3_000);
        }
    }

    /// <summary>Kills the master, and returns the milliseconds until a write succeeds.</summary>
    private long MeasureFailover()
    {
        var killedAt = World.Queue.NowMs;
        Kill(Node(1));
        Await("a write", () => Ask(ConnectRouter(Node(2)), "SET", "key", "value") == "OK");
        return World.Queue.NowMs - killedAt;
    }
}
