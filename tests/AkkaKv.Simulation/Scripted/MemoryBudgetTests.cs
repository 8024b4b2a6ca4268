using System.Text;
using AkkaKv.Platform;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Operators;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>The roles of a machine of <c>akkakv start</c> share the memory of its control group.</summary>
public sealed class MemoryBudgetTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private const int Megabyte = 1024 * 1024;

    /// <summary>The router's part is 66 MB without the data, and 64 MB with them. A joining machine replaces its data node while its router goes on.</summary>
    [Fact]
    public void The_router_gets_only_what_the_data_leave()
    {
        Start(RosterWorld.Plain);
        var machines = new MachineOperator(World);
        machines.Join(Node(2));
        LimitMemory(Node(2), (192 + 132) * Megabyte);
        Assert.Null(machines.Await(PatienceMs));
        var client = World.Cli.Connect(Node(2), SimulatedClusterTopology.RouterPort);
        Ask(client, "SETRANGE", "data", $"{4 * Megabyte}", "x");
        World.Run(1_000);

        Assert.Equal(NoAnswer, Ask(client, "EXISTS", new string('x', 65 * Megabyte)));

        AwaitLog(Node(2), "the memory that is left");
        Assert.Equal("1", Ask(World.Cli.Connect(Node(2), SimulatedClusterTopology.RouterPort), "EXISTS", "data"));
    }

    private static void LimitMemory(SimulatedHost host, long bytes)
    {
        var disk = host.Disk.Mount();
        disk.CreateDirectory("/proc/self");
        disk.CreateDirectory("/cg");
        disk.WriteAllBytes("/proc/self/mountinfo", "35 24 0:30 / /cg rw - cgroup2 cgroup2 rw"u8);
        disk.WriteAllBytes("/proc/self/cgroup", "0::/"u8);
        disk.WriteAllBytes("/cg/memory.high", Encoding.ASCII.GetBytes($"{bytes}"));
    }
}
