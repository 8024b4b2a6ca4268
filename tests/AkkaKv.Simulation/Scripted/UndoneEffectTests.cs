using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Who hears of a script that is undone. Keys with the tag <c>{b}</c> are on the first shard, and those with <c>{a}</c> on the second.</summary>
public sealed class UndoneEffectTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const string Script = """
        redis.call('HSET', KEYS[1], 'state', 'new')
        redis.call('RPUSH', '{b}queue', 'job')
        redis.call('PUBLISH', 'news', 'sent')
        redis.call('SPUBLISH', '{b}news', 'sent')
        return redis.call('INCR', ARGV[1])
        """;

    private readonly List<string> _heard = [];

    [Fact]
    [Trait("Suite", "Long")]
    public void A_script_runs_whole_in_the_first_seconds_of_a_cluster()
    {
        const int Clients = 300;
        const string Increments = "redis.call('INCR', KEYS[1]) return redis.call('INCR', ARGV[1])";
        Launch(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, NodesPerShard = 3, HasQuorum = true });
        AwaitReply("OK", Router, "SET", "{b}count", "0");
        for (var index = 0; index < Clients; index++)
        {
            Connect(Router).Call(["EVAL", Increments, "1", "{b}count", "{a}count"], PatienceMs, reply => _heard.Add(Show([reply])));
            World.Run(10);
        }

        Await("all replies", () => _heard.Count == Clients);
        Assert.DoesNotContain(_heard, reply => !reply.All(char.IsAsciiDigit));
        Assert.Equal($"{Clients} {Clients}", Send(Connect(Router), "GET {a}count | GET {b}count"));
    }

    [Theory]
    [InlineData("{b}count")]
    [InlineData("{a}count")]
    public void An_undone_run_reaches_nobody_and_a_committed_one_everybody_once(string counter)
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        AwaitRegistration();
        var (client, master, other) = (Connect(Router), MasterOf("shard1"), MasterOf("shard2"));
        Assert.Equal("OK OK 1", Send(client, "FT.CREATE idx SCHEMA state TAG | CONFIG SET notify-keyspace-events Khl | HSET {b}doc state old"));
        Listen(master, "SUBSCRIBE news");
        Listen(other, "SUBSCRIBE news");
        Listen(master, "SSUBSCRIBE {b}news");
        Listen(master, "SUBSCRIBE __keyspace@0__:{b}doc");
        Listen(master, "HELLO 3 | CLIENT TRACKING ON | HGET {b}doc state");
        Connect(master).Call(["BLPOP", "{b}queue", "0"], PatienceMs, job => _heard.Add(Show([job])));
        var (early, late) = (Listen(master, "WATCH {b}doc"), Listen(master, "WATCH {b}doc"));

        // The other shard takes no lock, so each run is undone until the router gives up.
        Ask(other, "CLIENT", "PAUSE", "60000", "WRITE");
        Assert.StartsWith("TRYAGAIN", Ask(client, "EVAL", Script, "1", "{b}doc", "{a}count"));
        Ask(other, "CLIENT", "UNPAUSE");
        World.Run(2_000);

        Assert.Empty(_heard);
        Assert.Equal("OK QUEUED old", Send(early, "MULTI | HGET {b}doc state | EXEC"));
        Assert.Equal("1 {b}doc", Send(client, "FT.SEARCH idx @state:{old} NOCONTENT"));
        AssertReplicasAreEqual(master);

        Assert.Equal("1", Ask(client, "EVAL", Script, "1", "{b}doc", counter));
        World.Run(1_000);

        string[] expected = ["__keyspace@0__:{b}doc hset", "invalidate {b}doc", "news sent", "news sent", "{b}news sent", "{b}queue job"];
        Assert.Equal(expected, _heard.Order(StringComparer.Ordinal));
        Assert.DoesNotContain("PONG", Send(late, "MULTI | PING | EXEC"));
        Assert.Equal("1 {b}doc 0", Send(client, "FT.SEARCH idx @state:{new} NOCONTENT | LLEN {b}queue"));
        AssertReplicasAreEqual(master);
    }

    [Fact]
    public void An_undone_write_stays_out_of_the_index()
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        var client = Connect(Router);
        Assert.Equal("OK 1", Send(client, "FT.CREATE idx SCHEMA state TAG | HSET {b}doc state old"));
        Assert.Equal("ERR", Send(client, "EVAL redis.call('HSET',KEYS[1],'state','new');redis.call('SWAPDB',0,1) 1 {b}doc"));
        Assert.Equal("1 {b}doc 0", Send(client, "FT.SEARCH idx @state:{old} NOCONTENT | FT.SEARCH idx @state:{new} NOCONTENT"));
    }

    [Fact]
    public void The_replicas_stay_in_the_right_database()
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        const string Other = "EVAL redis.call('INCR',KEYS[1]);return(redis.call('INCR','{a}n')) 1 {b}n";
        Assert.Equal("1 OK 1 2", Send(Connect(Router), $"INCR {{b}}n | SELECT 3 | {Other} | INCR {{b}}n"));
        AssertReplicasAreEqual(MasterOf("shard1"));
    }

    [Fact]
    public void A_round_does_not_copy_the_large_values_of_its_own_shard()
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        Assert.Equal("1", Ask(Router, "EVAL", Script, "1", "{b}doc", "{a}count"));
        Assert.DoesNotContain("cmdstat_copy", Ask(MasterOf("shard1"), "INFO", "commandstats"));
    }

    private SimulatedRespClient Listen(SimulatedHost node, string pipeline)
    {
        var listener = Connect(node);
        Send(listener, pipeline);
        listener.Pushed += message => _heard.Add(Show(message.Items.TakeLast(2)));
        return listener;
    }

    private void AssertReplicasAreEqual(SimulatedHost master)
    {
        World.Run(500);
        Assert.All(World.DataHosts.Take(3), node => Assert.Equal(Ask(master, "DEBUG", "DIGEST"), Ask(node, "DEBUG", "DIGEST")));
    }
}
