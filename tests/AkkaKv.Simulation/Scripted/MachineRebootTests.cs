using AkkaKv.Node.Health;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A machine of <c>akkakv start</c> is away for a while.</summary>
public sealed class MachineRebootTests(ITestOutputHelper output) : GrowthTestBase(output)
{
    [Fact]
    public void A_master_that_is_stopped_while_clients_write_needs_no_full_copy()
    {
        Grow(megabytes: [40, 40, 40]);
        Assert.Null(Load(megabytes: 6));
        var former = Assert.Single(World.Monitoring.Masters);
        var others = Operator.Machines.Except([former]).ToList();
        var link = ConnectRouter(others[0]);
        var client = new CountingClient(World.Queue, ConnectRouter(others[1]), "counter") { PauseMs = 2 };

        Stop(former);
        for (var key = 0; key < 150; key++)
        {
            Assert.Equal("OK", Ask(link, "SET", $"missed:{key}", new string('x', 20_000)));
        }

        Restart(former);
        Await("the machine", () => former.Process is { IsReady: true } && Status.Health == HealthLevel.Healthy);

        Assert.InRange(client.Count, 100, long.MaxValue);
        Assert.Equal("0", Info(Assert.Single(World.Monitoring.Masters), "stats", "sync_full"));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void No_slots_move_to_a_machine_while_it_is_away()
    {
        Grow(megabytes: [16, 16, 16, 16]);
        Assert.Null(Load(megabytes: 16));
        AssertSettled();
        var slots = CountSlots();

        Kill(Node(2));
        World.Run(25_000);

        Assert.Equal(slots, CountSlots());
        int[] CountSlots() => [.. Status.Shards.OrderBy(shard => shard.Name).Select(shard => shard.Slots.Sum(range => range[1] - range[0] + 1))];
    }
}
