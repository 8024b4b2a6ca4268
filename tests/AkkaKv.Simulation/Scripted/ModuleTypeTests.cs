using AkkaKv.Simulation.Checks;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>
/// Checks the replies that clients get for JSON documents, filters and sketches while those keys go through every kind of transfer between processes, such as a
/// failover, a slot move and a restart.
/// </summary>
public sealed class ModuleTypeTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private const long WorkMs = 1_500;
    private const int WritesMin = 3;

    [Fact]
    public void Documents_filters_and_sketches_survive_a_failover_a_slot_move_and_a_restart()
    {
        Start(new()
        {
            Layout = DataNodeLayout.DeclaredShards,
            Shards = 2,
            AppendFsync = "always",
            Workload = new() { Kinds = [], ModuleKinds = Enum.GetValues<ModuleWorkloadKind>() },
        });
        World.Workload.Start();
        AwaitWritesOfEveryKind();

        var failed = MasterOf("shard1");
        Kill(failed);
        Await("another master", () => MasterOf("shard1") != failed);
        Restart(failed);
        AwaitOrder();
        AwaitWritesOfEveryKind();

        var (source, target) = (MasterOf("shard1"), MasterOf("shard2"));
        Assert.NotEqual("0", Ask(source, "DBSIZE"));
        AwaitReply("OK", source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "0", "8190", "NODE", Ask(target, "CLUSTER", "MYID"));
        Await("the end of the move", () => Ask(source, "DBSIZE") == "0");
        AwaitReply("started", target, "BGREWRITEAOF");
        AwaitWritesOfEveryKind();

        SimulatedHost[] nodes = [.. World.DataHosts];
        Kill(nodes);
        Restart(nodes);
        AwaitOrder();
        AwaitWritesOfEveryKind();

        var isVerified = false;
        World.Workload.Verify(() => isVerified = true);
        Await("the final check", () => isVerified);
        new ConvergenceChecker(World).CompareReplicas();
        Assert.Equal(0, World.Workload.UncheckedGroups);
    }

    private void AwaitWritesOfEveryKind()
    {
        var before = World.Workload.ModuleWrites.ToDictionary();
        World.Run(WorkMs);
        foreach (var kind in Enum.GetValues<ModuleWorkloadKind>())
        {
            Await($"writes of {kind}", () => World.Workload.ModuleWrites[kind] >= before[kind] + WritesMin);
        }
    }
}
