using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>INFO through a router of two shards, which have the tags <c>{b}</c> and <c>{a}</c>.</summary>
public sealed class InfoTotalTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private static readonly ClusterOptions TwoShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 };

    [Fact]
    public void A_client_that_waits_for_keys_of_both_shards_counts_once()
    {
        StartWithPatientRouter(TwoShards);
        foreach (var pop in Parse("BLPOP {b}1 {a}1 {a}2 0 | BLPOP {a}3 {b}3 50 | BLPOP {a}4 0 | BLPOP {b}4 50"))
        {
            Connect(Router).Call(pop, PatienceMs, _ => { });
        }

        World.Run(300);
        Assert.Equal(("4", "2"), (Info(Router, "clients", "blocked_clients"), Info(Router, "clients", "clients_in_timeout_table")));

        Assert.Equal("1 1 1 1", Send(Connect(Router), "RPUSH {a}1 x | RPUSH {b}3 x | RPUSH {a}4 x | RPUSH {b}4 x"));
        World.Run(100);
        Assert.Equal(("0", "0"), (Info(Router, "clients", "blocked_clients"), Info(Router, "clients", "clients_in_timeout_table")));
    }

    [Fact]
    public void A_request_that_waits_for_another_shard_is_not_a_blocked_client()
    {
        StartWithPatientRouter(TwoShards);
        Pause(Node(5), Node(6));
        Connect(Router).Call(["MSET", "{b}1", "x", "{a}1", "x"], PatienceMs, _ => { });
        World.Run(50);
        Connect(Router).Call(["INCR", "{b}1"], PatienceMs, _ => { });
        World.Run(50);

        Assert.Equal("0", Info(Router, "clients", "blocked_clients"));
    }

    [Fact]
    public void A_script_counts_the_keys_of_both_shards_with_its_own_writes()
    {
        const string Count = "redis.call('SET', '{a}new', 1) return string.match(redis.call('INFO', 'Keyspace'), 'keys=(%d+)')";
        StartWithPatientRouter(TwoShards);
        Assert.Equal("OK OK", Send(Connect(Router), "FLUSHALL | MSET {a}1 x {b}1 x"));

        Assert.Equal("3", Ask(Router, "EVAL", Count, "0"));
        Assert.Equal("3", Ask(Router, "EVAL", Count, "1", "{a}new"));
    }

    [Fact]
    public void Commands_errors_and_shard_channels_of_both_shards_are_counted()
    {
        StartWithPatientRouter(TwoShards);
        Send(Connect(Router), "SADD {a}s x | SADD {b}s x | LLEN {a}s | LLEN {b}s | HLEN {a}h | ZCARD {b}z | SSUBSCRIBE {a}c | SSUBSCRIBE {b}c");

        Assert.StartsWith("calls=2,", Info(Router, "commandstats", "cmdstat_sadd"));
        Assert.Equal("count=2", Info(Router, "errorstats", "errorstat_WRONGTYPE"));
        Assert.Equal("2", Info(Router, "stats", "pubsubshard_channels"));
        Assert.All(["hlen", "zcard"], name => Assert.StartsWith("p50=", Info(Router, "latencystats", $"latency_percentiles_usec_{name}")));
    }
}
