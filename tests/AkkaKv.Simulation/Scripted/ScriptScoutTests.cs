using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Scripts follow a chain of keys. The tag <c>{b}</c> is on the first shard, which coordinates, and <c>{a}</c> on the second.</summary>
public sealed class ScriptScoutTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const string Count = "redis.call('INCR', '{a}count') redis.call('INCR', '{b}count')";

    [Fact]
    [Trait("Suite", "Long")]
    public void A_chain_of_ten_thousand_keys_takes_few_runs_and_records_although_the_script_writes()
    {
        var client = StartWithChain(10_000);
        var before = Total("master_repl_offset");

        Assert.Equal("10000", Begin(client, "EVAL", Follow("redis.call('RPUSH', '{a}seen', key) redis.call('DEL', key)"), "1", "{b}n")());

        Assert.InRange(Total("cross_shard_retries"), 1, 40);
        Assert.InRange(Total("master_repl_offset") - before, 1, 300 * 10_000);
        Assert.Equal("10000 link:9999 0", Send(client, "LLEN {a}seen | LINDEX {a}seen -1 | EXISTS link:0 link:5000 link:9999"));
    }

    [Theory]
    [InlineData("redis.call('SET', 'copy:' .. redis.call('INCR', '{a}id') + redis.call('INCR', '{b}id'), key)", "GET copy:800", "link:399")]
    [InlineData("assert(redis.call('SADD', '{a}seen', key) == 1)", "SCARD {a}seen", "400")]
    [InlineData("redis.call('MSET', '{a}x', key, '{b}x', next) next = redis.call('MGET', '{a}x', '{b}x')[2]", "GET {a}x", "link:399")]
    [InlineData("redis.call('LPUSH', '{a}from', next) next = redis.call('RPOPLPUSH', '{a}from', '{b}to')", "LLEN {b}to", "400")]
    [InlineData("redis.call('RENAME', key, 'old:' .. key)", "GET old:link:399", "link:400")]
    [InlineData("redis.call('SELECT', 1) redis.call('SET', key, 1) redis.call('SELECT', 0)", "SELECT 1 | DBSIZE", "OK 400")]
    [InlineData("redis.call('SET', key .. math.random(1000) .. redis.call('TIME')[2], 1)", "DBSIZE", "800")]
    [InlineData("assert(not pcall(redis.call, 'LPOP', key)) redis.pcall('GET', {})", "DBSIZE", "400")]
    public void A_scout_follows_a_script_that_depends_on_its_own_calls(string step, string check, string expected)
    {
        var client = StartWithChain(400);

        Assert.Equal("400", Begin(client, "EVAL", Follow(step), "1", "{b}n")());

        Assert.Equal(expected, Send(client, check));
        Assert.InRange(Total("cross_shard_retries"), 1, 80);
    }

    [Fact]
    public void Functions_and_the_scripts_of_a_transaction_have_scouts()
    {
        var client = StartWithChain(400);
        Assert.Equal("lib", Ask(client, "FUNCTION", "LOAD", $"#!lua name=lib\nredis.register_function('follow', function() {Follow(Count)} end)"));
        var digest = Ask(client, "SCRIPT", "LOAD", Follow(""));

        Assert.Equal("400 400", Send(client, $"FCALL follow 1 {{b}}n | EVALSHA_RO {digest} 1 {{b}}n"));
        Assert.EndsWith("OK 301", Send(client, $"MULTI | SET link:100 link:200 | EVALSHA {digest} 1 {{b}}n | EXEC"));

        Assert.InRange(Total("cross_shard_retries"), 1, 100);
    }

    [Fact]
    public void A_script_that_cannot_be_suspended_gets_a_run_for_each_link()
    {
        var client = StartWithChain(100);

        Assert.Equal("100", Begin(client, "EVAL", $"return coroutine.wrap(function() {Follow(Count)} end)()", "1", "{b}n")());

        Assert.Equal("100 100", Send(client, "MGET {a}count {b}count"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_script_sees_a_write_to_a_key_that_its_scout_has_passed(bool losesLocks)
    {
        var client = StartWithChain(400);
        var reply = BeginSlowly(client);
        if (losesLocks)
        {
            Assert.Equal("OK", Ask(MasterOf("shard1"), "CLIENT", "PAUSE", "200", "WRITE"));
            World.Run(600);
        }

        Assert.Equal("OK", Ask(MasterOf("shard2"), "SET", "link:82", "link:302"));

        Assert.Equal("181", reply());
        Assert.Equal("181 181", Send(client, "MGET {a}count {b}count"));
    }

    [Fact]
    public void Other_clients_wait_for_the_keys_of_a_long_scout_without_an_error()
    {
        var reply = BeginSlowly(StartWithChain(400));

        var (first, second) = (Begin(Connect(MasterOf("shard1")), "GET", "{b}count"), Begin(Connect(MasterOf("shard2")), "GET", "{a}count"));

        Assert.Equal(("400", "400", "400"), (reply(), first(), second()));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_queue_of_requests_outlasts_all_timeouts_behind_a_healthy_script()
    {
        var script = BeginSlowly(StartWithChain(800));
        var startMs = World.Queue.NowMs;

        // The write waits for the script at the last shard, and meanwhile holds its key at the first.
        var write = Begin(Connect(Router), "BITOP", "OR", "{b}held", "{a}count");
        World.Run(4_000);
        var read = Begin(Connect(MasterOf("shard1")), "GET", "{b}held");

        Assert.Equal(("800", "3", "800"), (script(), write(), read()));
        Assert.InRange(World.Queue.NowMs - startMs, 7_000, PatienceMs);
        Assert.Equal(0, Total("lost_links_master"));
    }

    [Theory]
    [InlineData("shard1")]
    [InlineData("shard2")]
    [Trait("Suite", "Long")]
    public void A_script_runs_once_if_a_master_dies_during_its_scout(string shard)
    {
        var client = StartWithChain(400);
        var reply = BeginSlowly(client);

        Kill(MasterOf(shard));

        Assert.Equal("400", reply());
        Assert.Equal("400 400", Send(client, "MGET {a}count {b}count"));
    }

    private static string Follow(string step) => $"""
        local key, length = 'link:0', 0
        while true do
            local next = redis.call('GET', key)
            if not next then return length end
            {step}
            key, length = next, length + 1
        end
        """;

    private SimulatedRespClient StartWithChain(int length)
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = null });
        var client = Connect(Router);
        Assert.Equal("OK", Ask(client, "FLUSHALL"));
        Assert.Equal("OK", Ask(client, ["MSET", .. Enumerable.Range(0, length).SelectMany(link => new[] { $"link:{link}", $"link:{link + 1}" })]));
        return client;
    }

    /// <summary>Starts a script whose round trips take 30 ms, and returns when its scout has passed about a third of 400 links.</summary>
    private Func<string> BeginSlowly(SimulatedRespClient client)
    {
        var masters = (MasterOf("shard2").Address, MasterOf("shard1").Address);
        var reply = Begin(client, "EVAL", Follow(Count), "1", "{b}n");
        for (var elapsedMs = 0; elapsedMs < 2_500; elapsedMs += 5)
        {
            Assert.All(World.Fabric.OpenEnds.Where(end => (end.Host, end.Peer.Host) == masters), end => end.ExtraDelayUs = 30_000);
            World.Run(5);
        }

        return reply;
    }

    /// <summary>Sends a command. Returns a function that waits for its reply.</summary>
    private Func<string> Begin(SimulatedRespClient client, params string[] words)
    {
        string? shown = null;
        client.Send([words], PatienceMs, (replies, _) => shown = Show(replies));
        return () =>
        {
            Await("the reply", () => shown is not null);
            return shown!;
        };
    }

    private long Total(string field) => ((string[])["shard1", "shard2"]).Sum(shard => long.Parse(Info(MasterOf(shard), "replication", field), provider: null));
}
