using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>
/// Tests which cluster state survives when disks are lost. The cluster has a single sentinel, so it cannot recover state from a peer. The key <c>hello</c> is
/// in hash slot 866.
/// </summary>
public sealed class LostClusterStateTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    /// <summary>The time for a change of the cluster's state to reach every node.</summary>
    private const long NewsMs = 2_000;

    private static readonly ClusterOptions TwoShards = new()
    {
        Layout = DataNodeLayout.DeclaredShards,
        Shards = 2,
        Sentinels = 1,
        HasQuorum = false,
        DownAfterMs = 30_000,
    };

    [Fact]
    public void A_sentinel_that_lost_its_disk_learns_the_slot_map_and_the_id_from_the_data_nodes_also_with_a_new_secret()
    {
        List<string> settings = ["sentinel.balance=off"];
        Start(TwoShards with { NodesPerShard = 1, DataTuning = settings, SentinelTuning = settings });
        var (first, second) = (Node(1), Node(2));
        AwaitReply("OK", first, "SET", "hello", "kept");
        var id = Info(first, "all", "cluster_id");
        AwaitReply("OK", first, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "0", "999", "NODE", Ask(second, "CLUSTER", "MYID"));
        AwaitReply("kept", second, "GET", "hello");
        Await("the deletion of the old copy", () => Ask(first, "CLUSTER", "COUNTKEYSINSLOT", "866") == "0");
        Stop(Router, Sentinel, first, second);
        Sentinel.Wipe();

        settings.Add("cluster.secret=a-secret-that-is-new");
        Restart(Sentinel, first);
        AwaitLog(Sentinel, "too few data nodes of shard2 have confirmed");
        Restart(second);

        AwaitReply("kept", second, "GET", "hello");
        AwaitRedirection(first, second);
        Await("the same id at the sentinel", () => Info(Sentinel, "all", "cluster_id") == id);
    }

    [Fact]
    public void A_failover_after_the_sentinel_lost_its_disk_reaches_nodes_that_remember_earlier_ones()
    {
        Start(TwoShards with { NodesPerShard = 2 });
        var (first, second, bystander) = (Node(1), Node(2), Node(3));
        AwaitReply("OK", first, "SET", "hello", "kept");
        HandOver(first, second, bystander);
        HandOver(second, first, bystander);
        HandOver(first, second, bystander);

        Stop(Sentinel);
        Sentinel.Wipe();
        Restart(Sentinel);
        AwaitOrder();
        Await("the sentinel names the master", () => MasterOf("shard1") == second);

        HandOver(second, first, bystander);
        AwaitReply("kept", first, "GET", "hello");
    }

    [Fact]
    public void Nodes_forget_a_failover_when_both_the_sentinel_state_and_the_promoted_master_are_lost()
    {
        Start(TwoShards with { NodesPerShard = 2 });
        var (first, second, bystander) = (Node(1), Node(2), Node(3));
        AwaitReply("OK", first, "SET", "hello", "kept");
        HandOver(first, second, bystander);

        Kill(Sentinel, second);
        Sentinel.Wipe();
        Assert.Equal("OK", Ask(first, "REPLICAOF", "NO", "ONE"));
        Restart(Sentinel);

        AwaitRedirection(bystander, first);
        AwaitReply("kept", Router, "GET", "hello");
    }

    [Fact]
    public void A_master_that_was_away_while_the_sentinel_lost_its_disk_becomes_a_replica()
    {
        Start(new() { Sentinels = 1 });
        var first = Master;
        AwaitReply("OK", Sentinel, "SENTINEL", "FAILOVER", "mymaster", "COORDINATED");
        Await("another master", () => Master != first);
        AwaitOrder();
        var (second, third) = (Master, Replicas.Single(node => node != first));

        Pause(second);
        Kill(Sentinel, first, third);
        Sentinel.Wipe();
        Restart(Sentinel, first, third);
        AwaitReply("OK", first, "SET", "hello", "again");
        Resume(second);

        Await("the former master as a replica", () => Info(second, "replication", "master_link_status") == "up");
    }

    [Fact]
    public void A_recreated_shard_is_not_mistaken_for_the_lost_one_that_had_failovers()
    {
        string[] settings = ["nodes-per-shard=2"];
        Launch(TwoShards with { Layout = DataNodeLayout.FoundShards, Shards = 1, NodesPerShard = 2, DataTuning = settings, SentinelTuning = settings });
        var (first, second) = (Node(1), Node(2));
        AwaitReply("OK", first, "SET", "hello", "lost");
        AwaitClusterId();
        HandOver(first, second, bystander: first);
        Kill(first, second);
        first.Wipe();
        second.Wipe();

        AwaitReply("OK", Sentinel, "SENTINEL", "REMOVE", "shard1");
        Restart(first, second);

        AwaitReply("OK", first, "SET", "hello", "anew");
        AwaitRedirection(second, first);

        // The new master must get epoch 2, because the router still remembers epoch 1 from the master of the shard that was wiped.
        AwaitLog(Router, $"to the master {first.Plan.DataAddress}, epoch 2");
    }

    [Fact]
    public void A_sentinel_that_lost_its_disk_finds_a_shard_whose_master_lost_its_disk_too()
    {
        Start(new() { Layout = DataNodeLayout.FoundShards, Sentinels = 1 });
        Assert.Equal("OK", Ask(Router, "SET", "hello", "kept"));
        var master = MasterOf("shard1");
        SimulatedHost[] all = [Sentinel, .. World.DataHosts];
        Kill(all);
        master.Wipe();
        Sentinel.Wipe();

        Restart(all);

        Await("the key at a new master", () => World.DataHosts.Except([master]).Any(node => Ask(node, "GET", "hello") == "kept"));
    }

    [Fact]
    public void An_empty_node_without_a_quorum_that_answers_at_the_masters_address_is_replaced()
    {
        List<string> settings = [];
        Start(new() { Sentinels = 1, DownAfterMs = 5_000, DataTuning = settings });
        Assert.Equal("OK", Ask(Router, "SET", "hello", "kept"));
        var master = Master;

        // Pause the sentinel, so that it does not notice the master's port being closed during the restart.
        Pause(Sentinel);
        Kill(master);
        master.Wipe();
        settings.Add("replication.quorum.nodes=[]");
        Restart(master);
        World.Run(100);
        Resume(Sentinel);

        AwaitLog(Sentinel, "it belongs to no quorum");
        AwaitReply("kept", Router, "GET", "hello");
    }

    private void HandOver(SimulatedHost master, SimulatedHost successor, SimulatedHost bystander)
    {
        AwaitReply($"ip={successor.Address},port={SimulatedClusterTopology.DataPort},state=online", master, "INFO", "replication");
        AwaitReply("OK", Sentinel, "SENTINEL", "FAILOVER", "shard1", "COORDINATED");
        Await("the new master at the sentinel", () => MasterOf("shard1") == successor);
        World.Run(NewsMs);
        AwaitRedirection(bystander, successor);
    }

    private void AwaitRedirection(SimulatedHost from, SimulatedHost to) => AwaitReply($"MOVED 866 {to.Plan.DataAddress}", from, "GET", "hello");
}
