using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A script's calls run at their keys' owners. Keys with the tag <c>{b}</c> are on the first shard, and those with <c>{a}</c> on the second.</summary>
public sealed class RemoteCallTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private static readonly ClusterOptions TwoShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = null };

    [Theory]
    [InlineData("EVAL redis.call('ZADD',KEYS[2],1,redis.call('RPOP',KEYS[1])) 2 {b}waiting {a}active")]
    [InlineData("EVAL redis.call('RPOPLPUSH',KEYS[2],KEYS[1]) 2 {b}waiting {a}waiting")]
    [InlineData("MULTI | LPUSH {b}waiting new | LPUSH {a}waiting new | RPOPLPUSH {a}waiting {b}waiting | EXEC")]
    [Trait("Suite", "Long")]
    public void Moving_one_job_sends_no_queue(string move)
    {
        var client = StartAndConnect();
        const string Fill = "for i = 1, 10000 do local job = redis.sha1hex(i) redis.call('RPUSH', KEYS[1], job) redis.call('ZADD', KEYS[2], i, job) end";
        Array.ForEach(["{a}", "{b}"], tag => Ask(client, "EVAL", Fill, "2", tag + "waiting", tag + "active"));
        var before = CountReplicatedBytes();

        Send(client, move);

        Assert.InRange(CountReplicatedBytes() - before, 1, 3_000);
        Assert.DoesNotContain("cmdstat_dump", Ask(client, "INFO", "commandstats"));
        Assert.NotEqual("10000", Ask(client, "LLEN", "{b}waiting"));
    }

    [Fact]
    public void Each_call_causes_its_own_event_once()
    {
        var client = StartAndConnect();
        Assert.Equal("1 OK", Send(client, "SADD {a}set x | CONFIG SET notify-keyspace-events KA"));
        var (listener, events) = (Connect(Router), new List<string>());
        Ask(listener, "PSUBSCRIBE", "__keyspace@0__:{a}*");
        listener.Pushed += message => events.Add(message[3].Text);

        Assert.Equal("1", Ask(client, "EVAL", """
            local n = redis.call('HINCRBY', '{a}hash', redis.call('SPOP', '{a}set'), 1)
            redis.call('LPUSH', '{a}list', n + 1)
            return redis.call('EXPIRE', '{a}list', 100)
            """, "1", "{b}n"));

        World.Run(500);
        Assert.Equal(["spop", "del", "hincrby", "lpush", "expire"], events);
        Assert.Equal("1 2", Send(client, "HGET {a}hash x | LINDEX {a}list 0"));
    }

    [Theory]
    [InlineData("RENAME {b}set {a}set", "rename_to")]
    [InlineData("RENAME {b}set {a}new | RENAME {a}new {b}set", "rename_to rename_from")]
    [InlineData("SUNIONSTORE {b}set {a}set {b}set | SDIFFSTORE {a}set {b}set {b}set", "del")]
    [InlineData("EVAL redis.call('SADD',KEYS[2],'z');redis.call('RENAME',KEYS[2],KEYS[1]) 2 {b}set {a}set", "sadd rename_from")]
    public void A_copied_key_has_the_events_of_its_commands(string pipeline, string expected)
    {
        var client = StartAndConnect();
        Assert.Equal("1 1 OK", Send(client, "SADD {a}set x | SADD {b}set y | CONFIG SET notify-keyspace-events KA"));
        var (listener, events) = (Connect(Router), new List<string>());
        Ask(listener, "PSUBSCRIBE", "__keyspace@0__:{a}*");
        listener.Pushed += message => events.Add(message[3].Text);

        Send(client, pipeline);

        World.Run(500);
        Assert.Equal(expected, string.Join(' ', events));
    }

    [Fact]
    public void A_command_that_another_master_has_passed_on_has_a_client_with_a_port()
    {
        var client = StartAndConnect();
        Assert.Equal("OK", Ask(MasterOf("shard2"), "CONFIG", "SET", "slowlog-log-slower-than", "0"));

        Assert.Equal("OK QUEUED QUEUED 1 1", Send(client, "MULTI | INCR {b}n | INCR {a}n | EXEC"));

        Assert.Contains("INCR {a}n cross-shard:0", Show([Call(MasterOf("shard2"), "SLOWLOG", "GET", "128")]));
    }

    [Fact]
    public void A_move_beside_a_copied_key_leaves_the_copy_alone()
    {
        var client = StartAndConnect();
        Assert.Equal("2 1", Send(client, "RPUSH {a}list x y | RPUSH {b}from z"));

        Send(client, "EVAL redis.call('RPOPLPUSH','{b}from','{a}to');redis.call('RENAME','{a}list','{b}list') 1 {b}n");

        Assert.Equal("x y z", Send(client, "LRANGE {b}list 0 -1 | LRANGE {a}to 0 -1"));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_script_sums_ten_thousand_undeclared_keys_in_a_few_runs()
    {
        var client = StartAndConnect();
        string[] items = [.. Enumerable.Range(1, 10_000).Select(number => $"item:{number}")];
        Assert.Equal("OK", Ask(client, ["MSET", .. items.SelectMany(item => new[] { item, item[5..] })]));
        Ask(client, ["SADD", "{b}cart", .. items]);
        const string Sum = "local sum = 0 for _, item in ipairs(redis.call('SMEMBERS', KEYS[1])) do sum = sum + redis.call('GET', item) end return sum";

        Assert.Equal(("50005000", "50005000"), (Ask(client, "EVAL", Sum, "1", "{b}cart"), Ask(client, "EVAL_RO", Sum, "1", "{b}cart")));

        Assert.InRange(long.Parse(Info(MasterOf("shard1"), "replication", "cross_shard_retries"), provider: null), 2, 24);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_script_gets_copies_only_after_many_dependent_calls_for_the_same_keys()
    {
        var client = StartAndConnect();
        Assert.Equal("OK", Ask(client, ["MSET", .. Enumerable.Range(0, 300).SelectMany(link => new[] { $"{{a}}{link}", $"{{a}}{link + 1}" })]));
        const string Follow = "local key = '{a}0' for i = 1, 300 do key = redis.call('GET', key) end return key";
        const string Count = "for i = 1, 2000 do redis.call('SET', KEYS[2], (redis.call('GET', KEYS[2]) or 0) + 1) end return redis.call('GET', KEYS[2])";

        Assert.Equal("{a}300", Ask(client, "EVAL_RO", Follow, "1", "{b}n"));
        Assert.DoesNotContain("cmdstat_dump", Ask(client, "INFO", "commandstats"));
        Assert.Equal("2000", Ask(client, "EVAL", Count, "2", "{b}n", "{a}n"));
        Assert.Contains("cmdstat_dump", Ask(client, "INFO", "commandstats"));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_script_gets_copies_when_its_replies_take_too_much_memory()
    {
        var client = StartAndConnect();
        Assert.Equal("1000000", Send(client, "SETRANGE {a}large 999999 x"));
        const string Measure = "local sum = 0 for i = 1, 400 do sum = sum + #(redis.call('GET', KEYS[2]) or '') end return sum";

        Assert.Equal("400000000", Ask(client, "EVAL", Measure, "2", "{b}n", "{a}large"));

        Assert.Contains("cmdstat_dump", Ask(client, "INFO", "commandstats"));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_script_whose_locks_would_take_too_much_memory_has_no_effect()
    {
        var client = StartAndConnect();
        const string Reach = "redis.call('INCR', KEYS[1]) for i = 1, 140 do redis.call('GET', '{b}' .. i .. ARGV[1]) end return redis.call('INCR', KEYS[2])";

        Assert.Contains("CROSSSLOT The locks", Ask(client, "EVAL", Reach, "2", "{b}n", "{a}n", new string('x', 1_000_000)));

        Assert.Equal("0", Send(client, "EXISTS {b}n {a}n"));
    }

    [Theory]
    [InlineData("redis.call('TIME')[2]")]
    [InlineData("os.clock()")]
    [InlineData("math.random(1000000)")]
    public void A_script_names_its_keys_by_time_or_chance(string suffix)
    {
        var client = StartAndConnect();
        var script = $"for i = 1, 8 do redis.call('INCR', '{{a}}' .. i .. ':' .. {suffix}) end return 1";

        Assert.All(Enumerable.Range(0, 5), _ => Assert.Equal("1", Ask(client, "EVAL", script, "1", "{b}n")));

        Assert.Equal(40, Call(Router, "KEYS", "{a}*:*").Items.Count);
    }

    [Fact]
    public void A_call_after_a_wrong_guess_has_no_effect_and_a_read_sees_the_writes_before_it()
    {
        var client = StartAndConnect();
        Assert.Equal("OK", Send(client, "MSET {a}flag 1 {a}n 5"));

        Assert.Equal("5 6 8", Show([Call(Router, "EVAL", """
            local first = redis.call('GET', '{a}n')
            if redis.call('GET', '{a}flag') then redis.call('INCR', '{a}n') else redis.call('SET', '{a}n', 100) redis.call('SET', '{a}wrong', 1) end
            return {first, redis.call('GET', '{a}n'), redis.call('INCRBY', '{a}n', 2)}
            """, "1", "{b}n")]));

        Assert.Equal("8 0", Send(client, "GET {a}n | EXISTS {a}wrong"));
    }

    [Fact]
    public void Scripts_list_the_keys_of_all_shards_with_their_own_writes()
    {
        var client = StartAndConnect();
        Assert.Equal("OK", Ask(client, ["MSET", .. Enumerable.Range(0, 2_500).SelectMany(number => new[] { $"site:{number}", "1" })]));
        const string Page = "local page = redis.call('SCAN', ARGV[1], 'MATCH', 'site:*') redis.call('DEL', unpack(page[2])) return page[1]";

        Assert.Equal("2500 2501 2501", Show([Call(Router, "EVAL", """
            local before, size = #redis.call('KEYS', 'site:*'), redis.call('DBSIZE')
            redis.call('MSET', 'site:{a}', 1, 'site:{b}', 1) redis.call('DEL', 'site:0')
            return {before, #redis.call('KEYS', 'site:*'), redis.call('DBSIZE') - size + 2500}
            """, "0")]));

        var (cursor, pages) = ("0", 0);
        do
        {
            (cursor, pages) = (Ask(client, "EVAL", Page, "0", cursor), pages + 1);
        }
        while (cursor != "0" && pages < 10);
        Assert.Equal((3, 0), (pages, Call(Router, "KEYS", "site:*").Items.Count));
    }

    [Fact]
    public void No_write_gets_between_the_lists_of_a_script()
    {
        var client = StartAndConnect();
        Assert.Equal("OK", Send(client, "MSET {b}n 1 {a}n 1"));
        var masters = (MasterOf("shard2").Address, MasterOf("shard1").Address);
        Assert.All(World.Fabric.OpenEnds.Where(end => (end.Host, end.Peer.Host) == masters), end => end.ExtraDelayUs = 30_000);
        var (writer, next, isStopped) = (Connect(Router), 0, false);
        Write();

        // Each pair is written in its order, so no moment has more keys of the second kind than of the first, or two fewer.
        for (var round = 0; round < 20; round++)
        {
            Assert.Matches("^[01]$", Ask(client, "EVAL", "return #redis.call('KEYS', '{b}:*') - #redis.call('KEYS', '{a}:*')", "1", "{b}n"));
            World.Run(50);
        }

        isStopped = true;
        Assert.True(next > 20, $"{next} writes");

        void Write() => writer.Call(["SET", $"{(next++ % 2 == 0 ? "{b}" : "{a}")}:{next}", "1"], PatienceMs, _ => (isStopped ? null : (Action)Write)?.Invoke());
    }

    [Fact]
    public void A_script_that_waits_for_another_shard_delays_no_script_with_other_keys()
    {
        var client = StartAndConnect();
        const string Increment = "EVAL return(redis.call('INCR',ARGV[1])) 0";
        var (first, waited) = (MasterOf("shard1"), (string?)null);
        SimulatedHost[] replicas = [.. World.DataHosts.Skip(3).Where(node => node != MasterOf("shard2"))];
        Pause(replicas);
        const string Both = "EVAL redis.call('INCR',KEYS[2]);return(redis.call('INCR',KEYS[1])) 2 {b}n {a}n";
        client.Send(Parse(Both), PatienceMs, (replies, _) => waited = Show(replies));
        World.Run(50);

        var sentMs = World.Queue.NowMs;
        Assert.Equal("1", Send(Connect(first), Increment + " {b}other"));
        Assert.InRange(World.Queue.NowMs - sentMs, 0, 100);

        Assert.Equal("2", Send(Connect(first), Increment + " {b}n", () => Resume(replicas)));
        Await("the first script", () => waited == "1");
    }

    [Fact]
    public void One_SCAN_returns_a_small_database_whole()
    {
        var client = StartAndConnect();
        Assert.Equal("OK OK", Send(client, "FLUSHALL | MSET {b}1 1 {a}2 1 {a}3 1"));

        var page = Call(Router, "SCAN", "0");

        Assert.Equal("0", page[0].Text);
        Assert.Equal(["{a}2", "{a}3", "{b}1"], page[1].Items.Select(key => key.Text).Order(StringComparer.Ordinal));
    }

    private SimulatedRespClient StartAndConnect()
    {
        StartWithPatientRouter(TwoShards);
        return Connect(Router);
    }

    private long CountReplicatedBytes() =>
        ((string[])["shard1", "shard2"]).Sum(shard => long.Parse(Info(MasterOf(shard), "replication", "master_repl_offset"), provider: null));
}
