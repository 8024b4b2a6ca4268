using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Time series in a cluster with a quorum. Keys with the tag <c>{b}</c> are on the first shard, and those with <c>{a}</c> on the last.</summary>
public sealed class TimeSeriesTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const string Rule = "TS.CREATE {a}s LABELS k v | TS.CREATE {a}d | TS.CREATERULE {a}s {a}d AGGREGATION sum 10";

    [Fact]
    public void Without_a_quorum_the_refusal_of_a_rule_between_slots_names_the_remedy()
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, HasQuorum = false });
        AwaitReply("OK", Router, "TS.CREATE", "a");
        AwaitReply("OK", Router, "TS.CREATE", "b");

        AwaitReply("common hash tag", Router, "TS.CREATERULE", "a", "b", "AGGREGATION", "sum", "10");
    }

    [Fact]
    public void Requests_across_shards_keep_a_rule_right()
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        var client = Connect(Router);
        Assert.Equal("OK OK OK OK", Send(client, $"{Rule} | TS.CREATE {{b}}s LABELS k v"));

        Assert.Equal("1 2 ERR 3 ERR", Send(client, "TS.MADD {b}s 1 1 {a}s 2 2 {b}none 1 1 {a}s 3 4 | TS.MADD {b}s 5 5 {a}s 5"));
        Assert.Equal("OK QUEUED QUEUED 10 10", Send(client, "MULTI | TS.ADD {b}s 10 1 | TS.ADD {a}s 10 8 | EXEC"));
        Assert.Equal("OK", Send(client, "RENAME {a}d {b}d"));
        Assert.Equal("20", Send(client, "EVAL return(redis.call('TS.ADD',KEYS[2],20,1)) 2 {b}s {a}s"));
        Assert.Equal("1", Send(client, "EVAL return(redis.call('EXPIRE',KEYS[2],9000)) 2 {b}s {a}s"));

        Assert.Equal("0 6 10 8", Send(client, "TS.RANGE {b}d - +"));
        Assert.Equal("OK {a}s {a}t", Send(client, "RENAME {b}s {a}t | TS.QUERYINDEX k=v"));
    }

    [Theory]
    [InlineData("{a}s {b}n")]
    [InlineData("{b}n {a}s")]
    public void A_script_across_shards_changes_the_key_of_a_series_with_a_rule(string keys)
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        var client = Connect(Router);
        Assert.Equal("OK OK OK 1 1", Send(client, $"{Rule} | TS.ADD {{a}}s 1 1 | EXPIRE {{a}}s 9000"));

        Assert.Equal("1 -1", Send(client, $"EVAL redis.call('INCR','{{b}}n')return(redis.call('PERSIST','{{a}}s')) 2 {keys} | TTL {{a}}s"));
        Assert.Equal("10 0 1", Send(client, "TS.ADD {a}s 10 2 | TS.RANGE {a}d - +"));
        Assert.Equal("10 2", Send(client, $"EVAL redis.call('GET','{{b}}n')return(redis.call('TS.GET','{{a}}d','LATEST')) 2 {keys.Replace('s', 'd')}"));
        Assert.Equal("1 0", Send(client, $"EVAL redis.call('INCR','{{b}}n')return(redis.call('MOVE','{{a}}s',1)) 2 {keys} | EXISTS {{a}}s"));
        Assert.Equal("OK 10 2", Send(client, "SELECT 1 | TS.GET {a}s"));
    }

    [Fact]
    public void A_promoted_replica_continues_the_open_bucket()
    {
        StartWithPatientRouter(new());
        var client = Connect(Router);
        Assert.Equal("OK OK OK 1 10 11", Send(client, $"{Rule} | TS.MADD {{a}}s 1 1 {{a}}s 10 2 {{a}}s 11 4"));

        Kill(Master);

        Assert.Equal("20 0 1 10 6 {a}s", Send(client, "TS.ADD {a}s 20 8 | TS.RANGE {a}d - + | TS.QUERYINDEX k=v"));
    }
}
