using AkkaKv.Commands;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>
/// Tests the CLUSTER commands at a data node in a three-shard cluster. The node owns hash slots 0 to 5460, which include the keys hello (866) and bar (5061),
/// but not foo (12182).
/// </summary>
public sealed class ClusterCommandTests : IDisposable
{
    private static readonly ShardNode Self = new("10.0.0.1", 7001);
    private static readonly ShardNode Other = new("10.0.0.1", 7004);

    private readonly TestNode _node = new();

    public ClusterCommandTests()
    {
        _node.Engine.Cluster = new ClusterState("a", Self);
        Learn(new Shard("a", 0, Self, [Other]));
    }

    public void Dispose() => _node.Dispose();

    private void Learn(Shard own) => _node.Engine.Cluster!.Learn(ClusterView.Unknown
        .With(SlotMap.Even(["a", "b", "c"])).With(own)
        .With(new Shard("b", 5, new ShardNode("10.0.0.2", 7002), []))
        .With(new Shard("c", 2, new ShardNode("10.0.0.3", 7003), [new ShardNode("10.0.0.3", 7006) { IsDown = true }])));

    [Fact]
    public void The_node_describes_itself_without_a_client()
    {
        Assert.Contains("redis_mode:cluster", _node.Engine.Describe(0), StringComparison.Ordinal);
        Assert.Contains("cluster_enabled:1", _node.Line("INFO cluster"), StringComparison.Ordinal);
        _node.Engine.Cluster = null;
        Assert.Contains("redis_mode:standalone", _node.Engine.Describe(0), StringComparison.Ordinal);
    }

    [Fact]
    public void Keys_of_this_shard_are_served_and_others_are_redirected()
    {
        Assert.Equal("OK", _node.Line("SET hello 1"));
        Assert.Equal("(error) MOVED 12182 10.0.0.3:7003", _node.Line("GET foo"));
        Assert.Equal("(error) MOVED 12182 10.0.0.3:7003", _node.Line("SET foo 1"));
        Assert.Equal("(error) CROSSSLOT Keys in request don't hash to the same slot", _node.Line("MGET hello bar"));
        Assert.Equal("(integer) 1", _node.Line("EXISTS {hello}a hello"));
        Assert.Equal("PONG", _node.Line("PING"));
        Assert.Equal("(error) MOVED 12182 10.0.0.3:7003", _node.Line("SPUBLISH foo x"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_former_master_keeps_its_clients_and_redirects_them_when_its_successor_is_named_or_on_timeout(bool isNamed)
    {
        Assert.Equal("OK", _node.Line("SET hello 1"));
        _node.Replication.IsReplica = true;
        _node.Replication.Facts = _node.Replication.Facts with { Master = new MasterLinkInfo { Host = Other.Host, Port = Other.Port, State = "connect" } };
        _node.Engine.Events.RoleChanged(_node.NowMs);
        Assert.Empty(_node.Client.DoMany("SET", "hello", "2"));

        if (isNamed)
        {
            _node.Engine.Slots.Learn(_node.Engine.Cluster!.View.With(new Shard("a", 1, Other, [Self])), _node.NowMs);
        }
        else
        {
            _node.Advance(2_000);
        }

        Assert.Equal(["(error) MOVED 866 10.0.0.1:7004"], _node.Client.ReceivedText());
        Assert.Null(_node.Client.CloseReason);

        _node.Advance(5_000);
        Assert.NotNull(_node.Client.CloseReason);
    }

    [Fact]
    public void A_request_to_a_node_that_has_just_started_waits_for_the_map()
    {
        ClusterView view = _node.Engine.Cluster!.View;
        _node.Engine.Cluster = new ClusterState("a", Self);
        _node.Advance(100);
        Assert.Empty(_node.Client.DoMany("GET", "foo"));
        _node.Engine.Slots.Learn(view, _node.NowMs);
        Assert.Equal(["(error) MOVED 12182 10.0.0.3:7003"], _node.Client.ReceivedText());
    }

    [Fact]
    public void A_shard_without_a_master_stops_the_others_only_if_full_coverage_is_required()
    {
        _node.Engine.Settings.RequiresFullCoverage = false;
        _node.Engine.Cluster!.Learn(_node.Engine.Cluster.View.With(new Shard("b", 6, new ShardNode("10.0.0.2", 7002) { IsDown = true }, [])));
        Assert.Equal("OK", _node.Line("SET hello 1"));
        Assert.Contains("cluster_state:ok", _node.Line("CLUSTER INFO"), StringComparison.Ordinal);

        _node.Line("CONFIG SET cluster-require-full-coverage yes");
        Assert.Equal("(error) CLUSTERDOWN The cluster is down", _node.Line("GET hello"));
        Assert.Equal("(integer) 0", _node.Line("SPUBLISH hello x"));
        Assert.Contains("cluster_state:fail", _node.Line("CLUSTER INFO"), StringComparison.Ordinal);

        _node.Line("CONFIG SET cluster-allow-reads-when-down yes");
        Assert.Equal("\"1\"", _node.Line("GET hello"));
        Assert.Equal("(error) CLUSTERDOWN The cluster is down and only accepts read commands", _node.Line("SET hello 2"));
    }

    [Fact]
    public void Unreachable_hosts_are_not_reported_to_clients()
    {
        Assert.Equal("OK", _node.Line("CONFIG SET cluster-preferred-endpoint-type unknown-endpoint"));
        Assert.Equal("(error) MOVED 12182 :7003", _node.Line("GET foo"));
        string slots = _node.Line("CLUSTER SLOTS");
        Assert.Contains("[(nil), (integer) 7003, ", slots, StringComparison.Ordinal);
        Assert.Contains("10.0.0.3", slots, StringComparison.Ordinal);

        Assert.Equal("OK", _node.Line("CONFIG SET cluster-preferred-endpoint-type ip"));
        Assert.Equal("(error) MOVED 12182 10.0.0.3:7003", _node.Line("GET foo"));
    }

    [Fact]
    public void A_host_name_is_reported_beside_or_instead_of_the_address()
    {
        ClusterState cluster = _node.Engine.Cluster!;
        cluster.Learn(cluster.View.With(cluster.View.Find("c")! with { Hostnames = ["c.example", ""] }));
        string id = cluster.View.Find("c")!.Master.Id;
        Assert.Equal("(error) MOVED 12182 10.0.0.3:7003", _node.Line("GET foo"));
        Assert.Contains($"[\"10.0.0.3\", (integer) 7003, \"{id}\", [\"hostname\", \"c.example\"]]", _node.Line("CLUSTER SLOTS"), StringComparison.Ordinal);
        Assert.Contains("10.0.0.3:7003@0,c.example master", _node.Line("CLUSTER NODES"), StringComparison.Ordinal);

        Assert.Equal("OK", _node.Line("CONFIG SET cluster-preferred-endpoint-type hostname"));
        Assert.Equal("(error) MOVED 12182 c.example:7003", _node.Line("GET foo"));
        Assert.Equal("(error) MOVED 7365 10.0.0.2:7002", _node.Line("GET c"));
        Assert.Contains($"[\"c.example\", (integer) 7003, \"{id}\", [\"ip\", \"10.0.0.3\"]]", _node.Line("CLUSTER SLOTS"), StringComparison.Ordinal);
        Assert.Contains(
            "\"ip\", \"10.0.0.3\", \"endpoint\", \"c.example\", \"hostname\", \"c.example\"", _node.Line("CLUSTER SHARDS"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_master_chooses_the_slots_to_move_by_memory_or_command_load()
    {
        // The keys "hello", "b" and "bar" are in the hash slots 866, 3300 and 5061.
        _node.Do("SET", "hello", new string('x', 400_000));
        _node.Do("SET", "b", new string('x', 300_000));
        _node.Do("SET", "bar", "1");
        Assert.True(_node.Engine.Slots.TryBeginLoadScan());
        Assert.Null(_node.Engine.Slots.Choose(0.4, new ShardLoadWeights(0, 1, 0)));
        foreach (string key in (string[])["bar", "bar", "hello", "hello", "hello"])
        {
            _node.Do("STRLEN", key);
        }

        _node.Advance(100);

        Assert.Equal([new SlotRange(3300, 5460)], _node.Engine.Slots.Choose(0.4, new ShardLoadWeights(0, 1, 0)));
        Assert.Equal([new SlotRange(5061, 5460)], _node.Engine.Slots.Choose(0.4, new ShardLoadWeights(0, 0, 1)));
        Assert.Equal([], _node.Engine.Slots.Choose(0.2, new ShardLoadWeights(0, 0, 1)));
    }

    [Fact]
    public void A_replica_with_no_failover_set_reports_priority_zero()
    {
        _node.Replication.IsReplica = true;
        _node.Replication.Facts = _node.Replication.Facts with { Master = new MasterLinkInfo { Host = "10.0.0.9", Port = 7009, State = "connected" } };
        Assert.Contains("slave_priority:100", _node.Line("INFO replication"), StringComparison.Ordinal);
        Assert.Equal("OK", _node.Line("CONFIG SET cluster-replica-no-failover yes"));
        Assert.Contains("slave_priority:0", _node.Line("INFO replication"), StringComparison.Ordinal);
        Assert.Contains("\"100\"", _node.Line("CONFIG GET replica-priority"), StringComparison.Ordinal);

        _node.Engine.Cluster = null;
        Assert.Contains("slave_priority:100", _node.Line("INFO replication"), StringComparison.Ordinal);
    }

    [Fact]
    public void Only_a_replica_can_ask_for_the_role_of_its_master()
    {
        Assert.Equal("(error) ERR You should send CLUSTER FAILOVER to a replica", _node.Line("CLUSTER FAILOVER"));
        Assert.Equal("(error) ERR syntax error", _node.Line("CLUSTER FAILOVER NOW"));
        _node.Replication.IsReplica = true;
        _node.Replication.Facts = _node.Replication.Facts with { Master = new MasterLinkInfo { Host = "10.0.0.9", Port = 7009, State = "connect" } };
        Assert.StartsWith("(error) ERR The master is down or failed", _node.Line("CLUSTER FAILOVER FORCE"), StringComparison.Ordinal);
    }

    [Fact]
    public void The_slot_check_of_a_transaction_covers_all_its_keys()
    {
        _node.Line("MULTI");
        Assert.Equal("(error) MOVED 12182 10.0.0.3:7003", _node.Line("SET foo 1"));
        Assert.Equal("(error) EXECABORT Transaction discarded because of previous errors.", _node.Line("EXEC"));
        _node.Line("MULTI");
        Assert.Equal("QUEUED", _node.Line("SET hello 1"));
        Assert.Equal("QUEUED", _node.Line("SET bar 1"));
        Assert.Equal("(error) CROSSSLOT Keys in request don't hash to the same slot", _node.Line("EXEC"));
        Assert.Equal("(error) ERR EXEC without MULTI", _node.Line("EXEC"));
    }

    [Fact]
    public void A_script_is_restricted_to_the_slot_of_its_keys()
    {
        Assert.Equal("(integer) 1", _node.Ask("EVAL", "return redis.call('INCR', KEYS[1])", "1", "hello"));
        Assert.Equal("(error) MOVED 12182 10.0.0.3:7003", _node.Ask("EVAL", "return 1", "1", "foo"));
        Assert.StartsWith(
            "(error) ERR Script attempted to access a non local key in a cluster node", _node.Ask("EVAL", "return redis.call('GET', 'foo')", "1", "hello"));
        Assert.StartsWith("(error) ERR Script attempted to access keys that do not hash to the same slot",
            _node.Ask("EVAL", "#!lua\nreturn redis.call('GET', 'bar')", "1", "hello"));
    }

    [Fact]
    public void A_replica_serves_clients_that_opt_in_and_redirects_all_others_to_its_master()
    {
        _node.Line("SET hello 1");
        _node.Replication.IsReplica = true;
        _node.Replication.Facts = _node.Replication.Facts with { Master = new MasterLinkInfo { Host = "10.0.0.9", Port = 7009, State = "connected" } };
        Assert.Equal("(error) MOVED 866 10.0.0.9:7009", _node.Line("GET hello"));
        Assert.Equal("OK", _node.Line("READONLY"));
        Assert.Equal("\"1\"", _node.Line("GET hello"));
        Assert.Equal("(error) MOVED 866 10.0.0.9:7009", _node.Line("SET hello 2"));
        Assert.Equal("OK", _node.Line("READWRITE"));
        Assert.Equal("(error) MOVED 866 10.0.0.9:7009", _node.Line("GET hello"));
    }

    [Fact]
    public void The_client_of_a_router_sees_a_single_server()
    {
        Assert.Equal("OK", _node.Line("CLIENT ROUTED 77"));
        Assert.Equal("(error) ERR This instance has cluster support disabled", _node.Line("CLUSTER NODES"));
        Assert.Contains("cluster_enabled:0", _node.Line("INFO cluster"), StringComparison.Ordinal);
        Assert.Equal("OK", _node.Line("MSET hello 1 bar 2"));
        Assert.Equal("(error) MOVED 12182 10.0.0.3:7003", _node.Line("MSET hello 1 foo 2"));
    }

    [Fact]
    public void A_router_client_is_treated_as_routed_even_while_its_broken_connection_still_has_its_id()
    {
        _node.Line("CLIENT ROUTED 77");
        TestClient again = _node.Connect();

        Assert.StartsWith("(error) ERR another connection", again.Line("CLIENT ROUTED 77"));

        Assert.Equal("OK", again.Line("MSET hello 1 bar 2"));
    }

    [Fact]
    public void Slots_are_listed_with_their_nodes_except_those_that_are_down()
    {
        string own = $"\"10.0.0.1\", 7001, \"{Self.Id}\"";
        string slots = _node.Line("CLUSTER SLOTS").Replace("(integer) ", "", StringComparison.Ordinal);
        Assert.Contains(own, slots, StringComparison.Ordinal);
        Assert.Contains("7004", slots, StringComparison.Ordinal);
        Assert.DoesNotContain("7006", slots, StringComparison.Ordinal);
        Assert.Contains("16383", slots, StringComparison.Ordinal);
        Assert.Equal(3, _node.Do("CLUSTER", "SLOTS").Items.Count);
    }

    [Fact]
    public void Nodes_are_listed_one_per_line()
    {
        string[] lines = _node.Do("CLUSTER", "NODES").Text.TrimEnd().Split('\n');
        Assert.Equal(5, lines.Length);
        Assert.Equal($"{Self.Id} 10.0.0.1:7001@0 myself,master - 0 0 1 connected 0-5460", lines[0]);
        Assert.Equal($"{Other.Id} 10.0.0.1:7004@0 slave {Self.Id} 0 0 1 connected", lines[1]);
        Assert.EndsWith("slave,fail " + new ShardNode("10.0.0.3", 7003).Id + " 0 0 2 disconnected", lines[4], StringComparison.Ordinal);
        Assert.Equal($"\"{Self.Id}\"", _node.Line("CLUSTER MYID"));
        Assert.Equal($"\"{lines[1]}\"", _node.Do("CLUSTER", "REPLICAS", Self.Id).Items[0].ToString());
        Assert.Equal("(error) ERR The specified node is not a master", _node.Line($"CLUSTER REPLICAS {Other.Id}"));
        Assert.Equal("(error) ERR Unknown node x", _node.Line("CLUSTER REPLICAS x"));
        Assert.Contains("cluster_state:ok\r\ncluster_slots_assigned:16384", _node.Do("CLUSTER", "INFO").Text, StringComparison.Ordinal);
        Assert.Equal(3, _node.Do("CLUSTER", "SHARDS").Items.Count);
    }

    [Fact]
    public void Keys_are_found_by_their_slot()
    {
        Assert.Equal("(integer) 12182", _node.Line("CLUSTER KEYSLOT foo"));
        _node.Line("SET hello 1");
        _node.Line("SET {hello}a 1");
        _node.Line("SET bar 1");
        Assert.Equal("(integer) 2", _node.Line("CLUSTER COUNTKEYSINSLOT 866"));
        Assert.Equal(2, _node.Do("CLUSTER", "GETKEYSINSLOT", "866", "10").Items.Count);
        Assert.Single(_node.Do("CLUSTER", "GETKEYSINSLOT", "866", "1").Items);
        Assert.Equal("(error) ERR Invalid slot", _node.Line("CLUSTER COUNTKEYSINSLOT 16384"));
        Assert.Equal("(error) ERR Invalid slot or number of keys", _node.Line("CLUSTER GETKEYSINSLOT 1 -1"));
    }

    [Fact]
    public void No_partial_topology_is_reported_before_all_of_it_is_known()
    {
        _node.Engine.Cluster!.Learn(ClusterView.Unknown.With(SlotMap.Even(["a", "b"])).With(new Shard("a", 0, Self, [])));
        Assert.StartsWith("(error) CLUSTERDOWN", _node.Line("CLUSTER SLOTS"), StringComparison.Ordinal);
        Assert.Equal("(error) CLUSTERDOWN The cluster is down", _node.Line("GET hello"));
        Assert.Equal("OK", _node.Line("CLIENT ROUTED 77"));
        Assert.StartsWith("(error) TRYAGAIN This node has not heard yet", _node.Line("GET hello"), StringComparison.Ordinal);
        Assert.Equal("PONG", _node.Line("PING"));
    }

    [Fact]
    public void A_node_without_a_shard_follows_no_master()
    {
        _node.Engine.Cluster = new ClusterState("", Self) { IsAssignedBySentinels = true };
        Assert.StartsWith("(error) ERR This node belongs to no shard", _node.Line("REPLICAOF 10.0.0.2 7002"), StringComparison.Ordinal);
        Assert.Null(_node.Replication.ReplicaOfRequested);
    }

    [Theory]
    [InlineData(true, true, "")]
    [InlineData(true, false, null)]
    [InlineData(false, true, null)]
    public void REPLICATE_NO_ONE_works_only_on_a_replica_whose_shard_is_assigned_by_the_sentinels(bool isArranged, bool isReplica, string? chosen)
    {
        _node.Engine.Cluster = new ClusterState("a", Self) { IsAssignedBySentinels = isArranged };
        _node.Engine.Cluster.Learn(ClusterView.Unknown.With(SlotMap.Even(["a"])).With(new Shard("a", 0, Self, [])));
        _node.Replication.IsReplica = isReplica;
        Assert.Equal(isArranged, _node.Line("CLUSTER REPLICATE NO ONE") == "OK");
        Assert.Equal(chosen, _node.Server.ChosenShard);
    }

    [Fact]
    public void Without_shards_there_is_no_cluster()
    {
        _node.Engine.Cluster = null;
        Assert.Equal("(error) ERR This instance has cluster support disabled", _node.Line("CLUSTER INFO"));
        Assert.Equal("(error) ERR This instance has cluster support disabled", _node.Line("READONLY"));
        Assert.Equal("OK", _node.Line("MSET foo 1 bar 2"));
    }
}
