using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Tests slot moves when a restarted master cannot rejoin the cluster's membership, because the link between two other nodes is broken.</summary>
public sealed class MoveWithoutMembershipTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Fact]
    public void A_master_outside_the_membership_has_its_interrupted_move_cancelled_and_serves_the_slots()
    {
        Start(new()
        {
            Layout = DataNodeLayout.DeclaredShards,
            Shards = 2,
            NodesPerShard = 1,
            HasQuorum = false,
            DownAfterMs = 10_000,
            JoiningNeedsConvergence = true,
        });
        var (source, target) = (Node(1), Node(2));
        AwaitReply("OK", source, "SET", "hello", "1");
        var targetId = Ask(target, "CLUSTER", "MYID");
        World.Fabric.Add([new FirewallRule(target.Address, Router.Address, SimulatedClusterTopology.ClusterPort, PacketDeliveryOutcome.Dropped)]);
        Pause(target);
        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "866", "866", "NODE", targetId));
        AwaitLog(Sentinel, "moving 866");

        Kill(source);
        Resume(target);
        Restart(source);

        Await("a write to the slot", () => Ask(source, "SET", "hello", "2") == "OK", timeoutMs: 20_000);
    }
}
