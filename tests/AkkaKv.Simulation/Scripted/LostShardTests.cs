using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Moves;
using AkkaKv.Simulation.Sessions;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Tests that with automatic sharding (<c>shards = ["*"]</c>), nodes stay in their own shard when disks or masters are lost.</summary>
public sealed class LostShardTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private static readonly ClusterOptions TwoShards = new() { Layout = DataNodeLayout.FoundShards, Shards = 2 };

    [Fact]
    [Trait("Suite", "Long")]
    public void Wiped_nodes_take_the_slots_of_their_removed_shards_although_the_sentinels_have_restarted()
    {
        Start(TwoShards);
        AwaitLog(Sentinel, "shard2 8192-16383");
        SimulatedHost[] all = [.. World.DataHosts, .. World.SentinelHosts];
        Kill(all);
        foreach (var node in World.DataHosts)
        {
            node.Wipe();
        }

        Restart(all);
        World.Run(15_000);

        foreach (var sentinel in World.SentinelHosts)
        {
            Assert.Equal(("OK", "OK"), (Ask(sentinel, "SENTINEL", "REMOVE", "shard1"), Ask(sentinel, "SENTINEL", "REMOVE", "shard2")));
        }

        AwaitReply("OK", Router, "SET", "hello", "in the first shard");
        AwaitReply("OK", Router, "SET", "key", "in the second shard");
    }

    [Fact]
    public void A_wiped_master_counts_as_down_although_its_shard_only_awaits_slots()
    {
        Start(new() { Layout = DataNodeLayout.FoundShards });
        SimulatedHost[] first = [.. World.DataHosts];
        SimulatedHost[] second = [Node(4), Node(5), Node(6)];
        MoveBlockingMisconfigurations.Block(World, first, second, SimulatedClusterTopology.DataPort, PacketDeliveryOutcome.Dropped);
        new SessionFaultInjector(World).Grow();
        AwaitLog(Sentinel, "from shard1 to shard2");
        var master = MasterOf("shard2");

        Kill([.. first, .. second]);
        master.Wipe();
        Restart(master);

        AwaitLog(Sentinel, $"The master 'shard2' at {master.Plan.DataAddress} answers, but counts as down");
    }

    [Fact]
    public void A_node_that_follows_the_master_of_another_shard_is_not_watched_as_its_replica()
    {
        Start(TwoShards);
        var (stray, followed) = (ReplicaOf("shard1"), ReplicaOf("shard2"));
        var isMet = false;
        World.Logged += (_, line) => isMet |= line.StartsWith($"+slave slave {stray.Plan.DataAddress}", StringComparison.Ordinal)
            && line.Contains("@ shard2", StringComparison.Ordinal);

        // Kill the other nodes of the replica's own shard first. While that shard has no master, no sentinel points the replica back to it.
        Kill([.. World.Monitoring.ShardOf(stray).Except([stray])]);
        Assert.Equal("OK", Ask(stray, "REPLICAOF", followed.Address, $"{SimulatedClusterTopology.DataPort}"));
        Kill([.. World.Monitoring.ShardOf(followed).Except([followed, MasterOf("shard2")])]);
        World.Run(2_000);
        Assert.Equal("OK", Ask(Sentinel, "SENTINEL", "FAILOVER", "shard2"));
        Await("the followed node as a master", () => MasterOf("shard2") == followed);
        World.Run(3_000);

        Assert.False(isMet);
    }

    [Fact]
    public void A_shard_that_never_had_slots_is_forgotten_for_good_when_its_master_is_in_another()
    {
        Start(TwoShards);
        Assert.Equal("OK", Ask(Sentinel, "SENTINEL", "MONITOR", "shard3", ReplicaOf("shard1").Address, $"{SimulatedClusterTopology.DataPort}", "2"));
        AwaitLog(Sentinel, "shard3 has no slots and no nodes any more, and is forgotten");
        World.Run(200);
        var isWatchedAgain = false;
        World.Logged += (_, line) => isWatchedAgain |= line.StartsWith("+monitor master shard3", StringComparison.Ordinal);

        Kill(Sentinel);
        Restart(Sentinel);
        AwaitOrder();

        Assert.False(isWatchedAgain);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void After_an_accepted_loss_a_majority_of_the_members_serves_although_one_of_them_was_to_be_replaced()
    {
        Start(new() { Layout = DataNodeLayout.FoundShards, SentinelTuning = ["sentinel.replace-after=2s"] });
        AwaitReply("OK", Router, "SET", "key", "value");
        var (master, spare) = (MasterOf("shard1"), Node(4));
        var replicas = World.DataHosts.Except([master]).ToList();
        var (early, late) = (replicas[0], replicas[1]);
        Kill(late);
        World.Run(3_000);
        AwaitReply("OK", Router, "SET", "key", "newer");
        World.Run(3_000);
        foreach (var node in World.DataHosts)
        {
            node.CutPower();
        }

        AwaitLog(master, "ACCEPT-DATA-LOSS shard1 to continue");

        // The sentinels assign the spare to replace the dead replica, but the master cannot change its quorum's members while it is not serving.
        spare.IsWanted = true;
        spare.Start();
        AwaitLog(Sentinel, $"{spare.Plan.DataAddress} is assigned to shard1");
        World.Run(5_000);
        Kill(early, spare);
        Restart(late);
        World.Run(3_000);
        Assert.Equal("OK", Ask(Sentinel, "SENTINEL", "ACCEPT-DATA-LOSS", "shard1"));

        AwaitReply("newer", Router, "GET", "key");
    }

    private SimulatedHost ReplicaOf(string shard) => World.Monitoring.ShardOf(MasterOf(shard)).Except([MasterOf(shard)]).First();
}
