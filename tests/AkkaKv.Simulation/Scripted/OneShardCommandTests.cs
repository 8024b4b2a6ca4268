using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Commands that use keys which they do not name. A cluster's only shard has all keys, and serves them as one server does.</summary>
public sealed class OneShardCommandTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const string People = "SADD ids 1 2 | HSET person:1 age 40 name ann | HSET person:2 age 30 name bob";
    private const string Rule = "TS.CREATE a | TS.CREATE b | TS.CREATERULE a b AGGREGATION sum 10";

    private static readonly ClusterOptions OneShard = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 1 };

    [Fact]
    public void Sort_follows_its_patterns_and_the_result_survives_a_failover()
    {
        StartWithPatientRouter(OneShard);
        var client = Connect(Router);
        Send(client, People);
        Assert.Equal("2 bob 1 ann", Send(client, "SORT_RO ids BY person:*->age GET # GET person:*->name"));
        Assert.Equal("2 1", Send(client, "EVAL return(redis.call('SORT','ids','BY','person:*->age')) 0"));
        Assert.Equal("2", Send(client, "SORT ids BY person:*->age GET person:*->name STORE names"));

        Kill(MasterOf("shard1"));

        Assert.Equal("bob ann", Send(client, "LRANGE names 0 -1"));
    }

    [Fact]
    public void With_two_shards_sort_follows_its_patterns_too()
    {
        StartWithPatientRouter(OneShard with { Shards = 2 });
        Assert.Equal("2 2 2 2 1 ann bob 1 2", Send(Connect(Router), $"{People} | SORT ids BY person:*->age | SORT ids GET person:*->name | SORT ids GET #"));
    }

    [Fact]
    public void A_rule_between_two_slots_survives_a_failover_and_a_restart_of_all_nodes()
    {
        StartWithPatientRouter(OneShard);
        var client = Connect(Router);
        Assert.Equal("OK OK OK 1 10 OK", Send(client, $"{Rule} | TS.MADD a 1 1 a 10 2 | RENAME b c"));
        var master = MasterOf("shard1");

        Kill(master);
        Assert.Equal("20 0 1 10 2", Send(client, "TS.ADD a 20 4 | TS.RANGE c - +"));
        Rejoin(master);
        SimulatedHost[] nodes = [.. World.DataHosts];
        Kill(nodes);
        Rejoin(nodes);

        Assert.Equal("30 0 1 10 2 20 4", Send(Connect(Router), "TS.ADD a 30 8 | TS.RANGE c - +"));
    }

    [Fact]
    public void A_cluster_without_a_quorum_does_not_split_while_that_would_stop_a_rule()
    {
        Launch(new() { Layout = DataNodeLayout.FoundShards, Shards = 2, HasQuorum = false });
        SimulatedHost[] later = [.. World.DataHosts.Skip(3)];
        Kill(later);
        AwaitReply("OK", Router, "TS.CREATE", "a");
        AwaitReply("OK", Router, "TS.CREATE", "b");

        // Without a quorum a router refuses keys of two slots, so only a restore or a copy brings such a rule.
        var direct = Connect(MasterOf("shard1"));
        Ask(direct, "CLIENT", "ROUTED", "1");
        Await("the rule", () => Ask(direct, "TS.CREATERULE", "a", "b", "AGGREGATION", "sum", "10") == "OK");

        Restart(later);
        AwaitLog(MasterOf("shard1"), "the time series rule from \"a\" to \"b\" would stop");
        Assert.Equal("1 10 0 1", Send(Connect(Router), "TS.MADD a 1 1 a 10 2 | TS.RANGE b - +"));

        Assert.Equal("OK OK", Send(direct, "RENAME b {a}b | SET b x"));
        Await("a key at the second shard", () => later.Any(node => Ask(node, "DBSIZE") is "1" or "2"), timeoutMs: 5 * PatienceMs);
        Assert.Equal("20 0 1 10 2", Send(Connect(Router), "TS.ADD a 20 4 | TS.RANGE {a}b - +"));
    }

    [Fact]
    public void Pipelines_that_were_read_for_one_shard_run_once_and_in_order_when_a_second_one_takes_their_keys()
    {
        Launch(new() { Layout = DataNodeLayout.FoundShards, Shards = 2 });
        SimulatedHost[] later = [.. World.DataHosts.Skip(3)];
        Kill(later);
        AwaitReply("1", Router, "MSETNX", "a", "0", "b", "0");
        var (client, master) = (Connect(Router), MasterOf("shard1"));
        var waiting = Connect(Router);
        Ask(waiting, "PING");

        // The requests behind the pop stay in the router's queue until the slots have moved.
        waiting.Call(["BLPOP", "go", "0"], 10 * PatienceMs, _ => { });
        World.Run(50);
        List<string?> replies = [];
        foreach (var request in Parse("INCR a | INCR b | EXISTS a b | DEL a b | INCR a | INCR b"))
        {
            waiting.Call(request, 10 * PatienceMs, reply => replies.Add(reply?.Text));
        }

        Restart(later);
        Await("a key at the second shard", () => Ask(master, "DBSIZE") == "1", timeoutMs: 5 * PatienceMs);
        Ask(client, "LPUSH", "go", "now");

        Await("the replies", () => replies.Count == 6);
        Assert.Equal(["1", "1", "2", "2", "1", "1"], replies);
    }
}
