using System.Globalization;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Pipelines over two shards. Keys with the tag <c>{b}</c> or <c>{c}</c> are on the first, and those with <c>{a}</c> on the second.</summary>
public sealed class PipelineOrderTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const string Increments = "INCR {b}n | INCR {a}n | INCR {b}n | INCR {a}n";

    private static readonly ClusterOptions TwoShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 };

    private long Rounds => World.DataHosts.Sum(node => long.Parse(Info(node, "replication", "cross_shard_rounds"), CultureInfo.InvariantCulture));

    [Theory]
    [InlineData("SET {a}job 1 | RPUSH {b}queue 1", "OK 1")]
    [InlineData("EXISTS {a}job | RPUSH {b}queue 1", "0 1")]
    [InlineData("SET {a}job 1 | MULTI | RPUSH {b}queue 1 | EXEC", "OK OK QUEUED 1")]
    [InlineData("SET {a}job 1 | RPUSH {b}queue 1 | SET {a}job 2 | RPUSH {b}queue 2", "OK 1 OK 2")]
    public void A_request_does_not_overtake_one_for_a_slow_shard(string pipeline, string expected)
    {
        var client = StartWithClient();
        var slow = MasterOf("shard2");
        Pause(slow);

        Assert.Equal(expected, Send(client, pipeline, () =>
        {
            Assert.Equal("0", Ask(MasterOf("shard1"), "LLEN", "{b}queue"));
            Resume(slow);
        }));
    }

    [Theory]
    [InlineData("GET {a}flag | GET {b}data", "new new")]
    [InlineData("GET {a}flag | GET {b}data | GET {a}flag | GET {b}data", "new new new new")]
    [InlineData("GET {a}flag | MGET {b}data {a}other", "new new old")]
    public void A_read_sees_nothing_older_than_the_read_before_it(string pipeline, string expected)
    {
        var client = StartWithClient();
        var (first, second) = (MasterOf("shard1"), MasterOf("shard2"));
        Assert.Equal("OK old old", Send(client, "MSET {a}flag old {a}other old {b}data old | MGET {a}flag {b}data"));
        World.Run(2_000);
        Array.ForEach(LinksOf(second), end => end.Peer.Stall(durationUs: 300_000));

        Assert.Equal(expected, Send(client, pipeline, () =>
            Assert.Equal(("OK", "OK"), (Ask(first, "SET", "{b}data", "new"), Ask(second, "SET", "{a}flag", "new")))));
    }

    [Theory]
    [InlineData("MSET {a}# 1 {b}# 1", "OK", 1, 3)]
    [InlineData("SET {a}# 1 | SET {b}# 1", "OK OK", 1, 3)]
    [InlineData("INCR {a}# | GET {a}# | DEL {b}# {a}#", "1 1 1", 1, 5)]
    [InlineData("EVAL return(redis.call('INCR',KEYS[1])) 1 key#", "1", 1, 40)]
    [InlineData("STRLEN {a}# | STRLEN {b}#", "0 0", 0, 0)]
    [InlineData("INCR {b}# | INCR {c}#", "1 1", 0, 0)]
    public void A_hundred_repetitions_take_few_rounds(string requests, string replies, int roundsMin, int roundsMax)
    {
        var client = StartWithClient();
        Assert.Equal(replies, Send(client, requests));
        var before = Rounds;

        var pipeline = Enumerable.Range(0, 100).Select(number => requests.Replace("#", $"{number}", StringComparison.Ordinal));
        Assert.Equal(string.Join(' ', Enumerable.Repeat(replies, 100)), Send(client, string.Join(" | ", pipeline)));

        Assert.InRange(Rounds - before, roundsMin, roundsMax);
    }

    [Theory]
    [InlineData("SET {b}s x | INCR {a}n | INCR {b}s | LPOP {a}n | INCR {b}n", "OK 1 ERR WRONGTYPE 1")]
    [InlineData("SELECT 2 | " + Increments + " | DBSIZE", "OK 1 1 2 2 2")]
    [InlineData("WATCH {a}n | " + Increments + " | MULTI | INCR {b}n | EXEC | GET {b}n", "OK 1 1 2 2 OK QUEUED  2")]
    [InlineData("WATCH {b}w | " + Increments + " | MULTI | INCR {b}n | EXEC", "OK 1 1 2 2 OK QUEUED 3")]
    [InlineData(Increments + " | WAIT 2 0", "1 1 2 2 2")]
    [InlineData("ACL SETUSER ann on nopass ~*n +incr | AUTH ann x | " + Increments + " | INCR {a}x | GET {a}n | INCR {b}n", "OK OK 1 1 2 2 NOPERM NOPERM 3")]
    public void Each_request_of_a_pipeline_has_its_own_reply(string pipeline, string expected) => Assert.Equal(expected, Send(StartWithClient(), pipeline));

    [Theory]
    [InlineData("shard1", "OOM 1 OOM 2")]
    [InlineData("shard2", "1 OOM 2 OOM")]
    public void A_full_shard_fails_only_its_own_requests(string shard, string expected)
    {
        var client = StartWithClient();
        Assert.Equal("OK", Ask(MasterOf(shard), "CONFIG", "SET", "maxmemory", "1"));

        Assert.Equal(expected, Send(client, Increments));
    }

    [Theory]
    [InlineData("SETRANGE {a}# 1000000 x")]
    [InlineData("COPY {a}large {a}#")]
    [InlineData("EVAL return(redis.call('SETBIT',KEYS[1],8000000,1)) 1 key#")]
    public void Short_requests_that_take_much_memory_stop_at_maxmemory(string request)
    {
        var client = StartWithClient();
        Send(client, $"SETRANGE {{a}}large 1000000 x | {request}");
        Assert.All(["shard1", "shard2"], shard => Assert.Equal("OK", Ask(MasterOf(shard), "CONFIG", "SET", "maxmemory", "6mb")));

        var pipeline = Enumerable.Range(0, 30).Select(number => request.Replace("#", $"{number}", StringComparison.Ordinal) + " | DEL {b}none");

        Assert.InRange(Send(client, string.Join(" | ", pipeline)).Split(' ').Count(reply => reply == "OOM"), 18, 29);
    }

    [Theory]
    [InlineData("SET {b}k 1 | RPUSH {a}q first | SET {b}k 2 | LPUSH {a}q second | LLEN {a}q", "OK 1 OK 1 1")]
    [InlineData("RPUSH {a}q first | SET {b}k 1 | DEL {a}q | SET {b}k 2", "1 OK 0 OK")]
    public void A_blocked_pop_is_served_before_another_command_uses_its_key(string pipeline, string expected)
    {
        var (client, popped) = (StartWithClient(), (string?)null);
        Connect(Router).Send(Parse("BLPOP {a}q 0"), PatienceMs, (replies, _) => popped = Show(replies));
        AwaitReply("blocked_clients:1", MasterOf("shard2"), "INFO", "clients");

        Assert.Equal(expected, Send(client, pipeline));
        Assert.Equal("{a}q first", popped);
    }

    [Theory]
    [InlineData(0, "TRYAGAIN 1 TRYAGAIN 2")]
    [InlineData(1, "1 TRYAGAIN 2 TRYAGAIN")]
    public void A_dead_shard_fails_only_its_own_requests(int shard, string expected)
    {
        Start(TwoShards);
        AwaitRegistration();
        var client = Connect(Router);
        Assert.Equal("OK OK", Send(client, "SET {a}probe 1 | SET {b}probe 1"));
        Kill(World.DataHosts.Chunk(World.Options.NodesPerShard).ElementAt(shard));
        World.Run(50);

        Assert.Equal(expected, Send(client, Increments));
    }

    [Theory]
    [InlineData(10, false)]
    [InlineData(1_500_000, false)]
    [InlineData(2_500_000, true)]
    public void The_next_master_has_the_replies_to_a_round_of_pipelined_requests(int valueBytes, bool isTooLarge)
    {
        var client = StartWithClient();
        var (coordinator, value) = (MasterOf("shard1"), new string('v', valueBytes));
        Assert.Equal("OK", Ask(client, "SET", "{a}large", value));
        Array.ForEach(LinksOf(coordinator), end => end.Stall(durationUs: 3_000_000));

        var replies = Send(client, Increments + " | GET {a}large | GET {a}large | INCR {b}n", () =>
        {
            AwaitReply("2", MasterOf("shard2"), "GET", "{a}n");
            BreakLinks(coordinator);
            Kill(coordinator);
        });

        Assert.Equal(isTooLarge ? "1 1 2 2 TRYAGAIN TRYAGAIN 3" : $"1 1 2 2 {value} {value} 3", replies);
    }

    [Fact]
    public void Writes_whose_outcome_no_master_tells_are_not_repeated()
    {
        Start(TwoShards);
        AwaitRegistration();
        var (client, coordinator) = (Connect(Router), MasterOf("shard1"));
        Assert.Equal("OK OK", Send(client, "SET {a}probe 1 | SET {b}probe 1"));
        Array.ForEach(LinksOf(coordinator), end => end.Stall(durationUs: 3_000_000));

        var replies = Send(client, Increments + " | GET {a}n", () =>
        {
            BreakLinks(coordinator);
            Kill(World.DataHosts.Chunk(World.Options.NodesPerShard).First());
        });

        Assert.Equal("UNKNOWNOUTCOME UNKNOWNOUTCOME UNKNOWNOUTCOME UNKNOWNOUTCOME TRYAGAIN", replies);
        Assert.Equal("2", Send(client, "GET {a}n"));
    }

    [Fact]
    public void Reads_of_large_values_arrive_whole()
    {
        var (client, value) = (StartWithClient(), new string('v', 3_000_000));
        Assert.Equal("OK OK", Send(client, $"SET {{a}}v {value} | SET {{b}}v {value}"));
        RespValue?[]? replies = null;

        client.Send(Parse(string.Join(" | ", Enumerable.Repeat("GET {a}v | GET {b}v", 4))), PatienceMs, (answers, _) => replies = answers);

        Await("the replies", () => replies is not null);
        Assert.All(replies!, reply => Assert.Equal(value, reply?.Text));
    }

    [Fact]
    public void A_request_does_not_overtake_one_whose_slot_has_moved()
    {
        var client = StartWithClient();
        var (source, target) = (MasterOf("shard1"), MasterOf("shard2"));
        var slot = Ask(source, "CLUSTER", "KEYSLOT", "{c}");
        Array.ForEach(LinksOf(source), end => end.Peer.Stall(durationUs: 2_000_000));

        Assert.Equal("OK 1", Send(client, "SET {c}job 1 | RPUSH {b}queue 1", () =>
        {
            Pause(Router);
            Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", Ask(target, "CLUSTER", "MYID")));
            World.Run(3_000);
            Assert.Equal(("0", "0"), (Ask(target, "EXISTS", "{c}job"), Ask(source, "LLEN", "{b}queue")));
            Resume(Router);
        }));
    }

    [Fact]
    public void A_router_for_a_cache_gives_the_order_up()
    {
        StartWithPatientRouter(TwoShards, "router.split-multi-key=on");

        Assert.Equal("1 1 2 2", Send(Connect(Router), Increments));
        Assert.Equal(0, Rounds);
    }

    private SimulatedRespClient StartWithClient()
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Assert.Equal("OK OK", Send(client, "SET {a}probe 1 | SET {b}probe 1"));
        return client;
    }
}
