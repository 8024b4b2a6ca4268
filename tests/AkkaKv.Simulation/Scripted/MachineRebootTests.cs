using AkkaKv.Node.Health;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A machine of <c>akkakv start</c> misses several times the backlog.</summary>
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
}
