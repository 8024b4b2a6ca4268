using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Scripts with undeclared keys. Keys with the tag <c>{b}</c> are on the first shard, and those with <c>{a}</c> on the last.</summary>
public sealed class UndeclaredKeyTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const string Increment = "EVAL return(redis.call('INCR',ARGV[1])) 1 {b}n";

    /// <summary>Takes the next number from an undeclared key, and writes a key that is named after it, as job queues do.</summary>
    private const string AddJob = "local id = redis.call('INCR', ARGV[1]); redis.call('RPUSH', KEYS[1], id); redis.call('INCR', 'job:' .. id); return id";

    private static readonly ClusterOptions TwoShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 };

    [Fact]
    public void Scripts_and_functions_use_undeclared_keys_of_any_shard()
    {
        StartWithPatientRouter(TwoShards with { Shards = 3 });
        var client = Connect(Router);
        Assert.Equal("1 2 2", Send(client, Increment + " {a}n | EVAL return(redis.call('INCR','{a}n')) 0 | EVAL_RO return(redis.call('GET','{a}n')) 1 {c}n"));
        Assert.Equal("lib", Ask(client, "FUNCTION", "LOAD",
            "#!lua name=lib\nredis.register_function('sum', function() return redis.call('INCRBY', '{c}n', redis.call('GET', '{a}n')) end)"));
        Assert.Equal("2 4", Send(client, "FCALL sum 1 {b}n | FCALL sum 1 {a}n"));
        Assert.Equal("2", Ask(client, "EVAL", "local ok, value = pcall(redis.call, 'GET', '{a}n'); while not ok do end; return value", "1", "{b}n"));
        Assert.Equal("2", Ask(client, "EVAL", "redis.call('GET', '{c}n'); local n = redis.call('GET', '{a}n'); while not n do end; return n", "0"));
        Assert.Equal("500", Ask(client, "EVAL", "redis.call('GET', '{a}n'); for i = 1, 500 do redis.call('SET', 'key' .. i, i) end; return 500", "1", "{b}n"));
        Assert.Equal("2 1 500 504", Send(client, "EXISTS probe {a}n | MGET key1 key500 | DBSIZE"));
    }

    [Fact]
    public void A_discarded_run_writes_nothing_and_publishes_nothing()
    {
        StartWithPatientRouter(TwoShards);
        var heard = new List<string>();
        foreach (var subscription in Parse("PSUBSCRIBE n* | SSUBSCRIBE {a}news"))
        {
            var subscriber = Connect(Router);
            Ask(subscriber, subscription);
            subscriber.Pushed += message => heard.Add(Show(message.Items.TakeLast(2)));
        }

        Assert.Equal("2", Ask(Router, "EVAL", """
            redis.set_repl(redis.REPL_NONE)
            local own = redis.call('INCR', KEYS[1]); redis.call('INCR', KEYS[2]); redis.call('RPUSH', '{b}list', own)
            local receivers = redis.call('PUBLISH', 'news', own) + redis.call('SPUBLISH', '{a}news', own)
            redis.call('INCR', '{a}first'); redis.call('INCR', '{a}after' .. redis.call('GET', '{a}first'))
            return receivers
            """, "2", "{b}n", "{a}n"));
        Assert.Equal("1 1 1 1 1 7", Send(Connect(Router), "MGET {b}n {a}n {a}first {a}after1 | LRANGE {b}list 0 -1 | DBSIZE"));
        Assert.Equal(["news 1", "{a}news 1"], heard.Order(StringComparer.Ordinal));
        Assert.All(NodesOfFirstShard(), node => AwaitReply(Ask(MasterOf("shard1"), "DEBUG", "DIGEST"), node, "DEBUG", "DIGEST"));
    }

    [Theory]
    [InlineData("EVAL redis.call('INCR',KEYS[1]);return(redis.call('INCR','{a}n')) 1 {b}n", "1")]
    [InlineData("EVAL redis.call('INCR',KEYS[1]);redis.call('INCR','{a}n');error('own') 1 {b}n", "ERR")]
    [InlineData("MULTI | INCR {b}n | CLIENT SETNAME app | " + Increment + " {a}n | EXEC", "OK QUEUED QUEUED QUEUED 1 OK 1")]
    [InlineData("MULTI | " + Increment + " {b}n | " + Increment + " {a}n | EXEC", "OK QUEUED QUEUED 1 1")]
    [InlineData("MULTI | INCR {b}n | CONFIG GET databases | " + Increment + " {a}n | EXEC", "OK QUEUED QUEUED QUEUED 1 databases 16 1")]
    [InlineData("MULTI | INCR {b}n | AUTH default any | " + Increment + " {a}n | EXEC", "OK QUEUED QUEUED QUEUED 1 OK 1")]
    [InlineData("MULTI | INCR {b}n | UNSUBSCRIBE news | " + Increment + " {a}n | EXEC", "OK QUEUED QUEUED QUEUED 1 unsubscribe news 0 1")]
    [InlineData("INCR {a}n | MULTI | UNSUBSCRIBE news | " + Increment + " {b}n | EXEC", "1 OK QUEUED QUEUED unsubscribe news 0 1")]
    public void A_script_that_has_written_in_place_runs_once_and_whole(string pipeline, string replies)
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Assert.Equal(replies, Send(client, pipeline));
        Assert.Equal("1 1", Send(client, "MGET {b}n {a}n"));
        Assert.All(NodesOfFirstShard(), node => AwaitReply(Ask(MasterOf("shard1"), "DEBUG", "DIGEST"), node, "DEBUG", "DIGEST"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("redis.call('INCR', '{a}n')")]
    public void A_call_that_needs_one_shard_undoes_the_whole_request(string atOtherShard)
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Assert.Equal("OK", Send(client, "FT.CREATE index SCHEMA name TAG"));
        string[] calls = ["'SWAPDB', 0, 1", "'FT.DROPINDEX', 'index'"];
        foreach (var call in calls)
        {
            string[] request = ["EVAL", $"redis.call('INCR', KEYS[1]) {atOtherShard} redis.pcall({call})", "1", "{b}n"];
            Assert.EndsWith(". Nothing was executed", Ask(client, request), StringComparison.Ordinal);
            Assert.Equal(("OK QUEUED", "QUEUED"), (Send(client, "MULTI | INCR {b}n"), Ask(client, request)));
            Assert.EndsWith(". Nothing was executed", Ask(client, "EXEC"), StringComparison.Ordinal);
            Assert.Equal("0", Send(client, "EXISTS {b}n {a}n"));
        }
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_script_names_its_keys_after_random_members()
    {
        const string Take = "for _, id in ipairs(redis.call('SPOP', ARGV[1], 19)) do redis.call('INCR', id) end return 1";
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        foreach (var set in (string[])["{a}ids", "{b}ids"])
        {
            string[] ids = [.. Enumerable.Range(0, 5_000).Select(id => $"task:{set[1]}:{id}")];
            Ask(client, ["SADD", set, .. ids]);
            Assert.All(Enumerable.Range(0, 20), _ => Assert.Equal("1", Ask(client, "EVAL", Take, "1", "{b}n", set)));
            Assert.Equal(("380", "4620"), (Ask(client, ["EXISTS", .. ids]), Ask(client, "SCARD", set)));
            Assert.Equal("0", Ask(client, ["EXISTS", .. Call(Router, "SMEMBERS", set).Items.Select(id => id.Text)]));
        }
    }

    [Fact]
    public void A_login_in_a_transaction_that_begins_again_applies_only_to_the_commands_after_it()
    {
        StartWithPatientRouter(TwoShards);
        AwaitReply("OK", Router, "ACL", "SETUSER", "app", "on", "nopass", "~*n", "+@all");
        Assert.EndsWith("QUEUED 1 OK 1 1 ERR", Send(Connect(Router),
            $"MULTI | {Increment} {{b}}secret | AUTH app any | {Increment} {{a}}n | {Increment} {{a}}again | {Increment} {{a}}secret | EXEC"));
    }

    [Fact]
    public void A_transaction_begins_again_as_a_whole()
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Assert.EndsWith("QUEUED 0 OK 1 1 0 1 OK 0", Send(client,
            $"MULTI | EXISTS {{b}}n | SELECT 2 | {Increment} {{a}}n | INCR {{b}}n | PUBLISH news 1 | EXEC | GET {{a}}n | SELECT 0 | EXISTS {{a}}n {{b}}n"));
        Assert.EndsWith("QUEUED 1 0 1 1 1 1", Send(client,
            "MULTI | INCR {b}n | EXISTS {a}n | EVAL redis.call('INCR','{a}n');return(redis.call('INCR','{a}m')) 0 | EXEC | MGET {b}n {a}n {a}m"));
        Assert.EndsWith("QUEUED 2 3", Send(client, "MULTI | INCR {b}n | EVAL return(redis.call('INCR','{b}n')) 1 {a}n | EXEC"));
    }

    [Fact]
    public void A_transaction_that_begins_again_keeps_its_WATCH()
    {
        StartWithPatientRouter(TwoShards);
        var (client, coordinator, other) = (Connect(Router), MasterOf("shard1"), MasterOf("shard2"));
        Assert.Equal("OK OK QUEUED 1", Send(client, $"WATCH {{b}}n | MULTI | {Increment} {{a}}n | EXEC"));
        Assert.Equal("OK OK QUEUED", Send(client, $"WATCH {{b}}n | MULTI | {Increment} {{a}}n"));
        Assert.Equal("OK", Ask(other, "CLIENT", "PAUSE", "300", "WRITE"));
        Send(client, "EXEC", () => Ask(coordinator, "SET", "{b}n", "changed"));
        Assert.Equal("changed 1", Send(client, "MGET {b}n {a}n"));
    }

    [Fact]
    public void Undeclared_keys_need_their_users_permission()
    {
        StartWithPatientRouter(TwoShards);
        AwaitReply("OK", Router, "ACL", "SETUSER", "app", "on", "nopass", "~*n", "+@all");
        Assert.Equal("OK 1 ERR", Send(Connect(Router), $"AUTH app any | {Increment} {{a}}n | {Increment} {{a}}secret"));
        Assert.Equal("0", Ask(Router, "EXISTS", "{a}secret"));
    }

    [Theory]
    [InlineData("runs = runs + 1 redis.call('INCR', '{a}' .. runs)")]
    [InlineData("for _ = 1, 20 do runs = runs + 1 redis.call('SET', 'g' .. runs, 1) end")]
    [Trait("Suite", "Long")]
    public void A_script_that_always_needs_another_key_ends_without_an_effect(string calls)
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Assert.Equal("lib", Ask(client, "FUNCTION", "LOAD", $"""
            #!lua name=lib
            local runs = 0
            redis.register_function('invent', function(keys) redis.call('INCR', keys[1]) {calls} end)
            """));
        Assert.Contains("is on another shard. Declare the key", Ask(client, "FCALL", "invent", "1", "{b}n"));
        Assert.Equal("0", Send(client, "EXISTS {b}n"));
        Assert.InRange(int.Parse(Info(MasterOf("shard1"), "replication", "cross_shard_retries"), provider: null), 1, 100);
        World.Run(1_000);
        Assert.All(World.DataHosts, node => Assert.Equal("0", Info(node, "replication", "cross_shard_open_rounds")));
    }

    [Fact]
    public void A_pipeline_keeps_its_order_around_a_script_that_reaches_another_shard()
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        const string Around = "SET {a}n 5 | " + Increment + " {a}n | INCRBY {a}n 10 | " + Increment + " {a}n | GET {a}n";
        Assert.Equal(("OK 6 16 17 17", "OK 6 16 17 17"), (Send(client, Around), Send(client, Around)));

        // These scripts have stayed at their shard so far, so the router does not send them alone.
        const string BeforeRead = "EVAL return(redis.call('INCRBY',ARGV[1],2)) 1 {b}n", BeforeWrite = "EVAL return(redis.call('INCRBY',ARGV[1],3)) 1 {b}n";
        Assert.Equal("2 5", Send(client, $"{BeforeRead} {{b}}n | {BeforeWrite} {{b}}n"));
        Assert.Equal("OK 3 3", Send(client, $"SET {{a}}n 1 | {BeforeRead} {{a}}n | GET {{a}}n"));
        Assert.Equal("6 OK 0", Send(client, $"{BeforeWrite} {{a}}n | SET {{a}}n 0 | GET {{a}}n"));
        Assert.Equal("3 OK 0", Send(client, $"{BeforeWrite} {{a}}n | SET {{a}}n 0 | GET {{a}}n"));
    }

    [Theory]
    [InlineData(1, "")]
    [InlineData(2, "shard1")]
    [InlineData(3, "shard2")]
    [Trait("Suite", "Long")]
    public void No_request_of_a_pipeline_is_refused_or_overtakes_a_script_that_leaves_its_shard_for_the_first_time(int seed, string victim)
    {
        StartWithPatientRouter(TwoShards);
        var (client, random, counts) = (Connect(Router), new Random(seed), new Dictionary<string, int> { ["{a}n"] = 0, ["{b}n"] = 0 });
        Assert.Equal("OK", Send(client, "MSET {a}n 0 {b}n 0"));
        for (var round = 0; round < 30; round++)
        {
            string[] scripts = [.. Enumerable.Range(0, 4).Select(version => $"EVAL return(redis.call('INCR',ARGV[1]))--{round}.{version} 1")];
            Send(client, string.Join(" | ", scripts.Select(script => script + " {b}other {b}other")));
            List<(string Request, string Reply)> steps = [.. Enumerable.Range(0, 25).Select(_ => Draw(scripts[random.Next(scripts.Length)]))];
            if (round == 15 && victim.Length > 0)
            {
                var master = MasterOf(victim);
                World.Queue.AfterMs(5, () => Kill(master));
            }

            Assert.Equal(string.Join(' ', steps.Select(step => step.Reply)), Send(client, string.Join(" | ", steps.Select(step => step.Request))));
        }

        string DrawKey() => random.Next(4) == 0 ? "{a}n" : "{b}n";

        (string, string) Draw(string script)
        {
            var key = DrawKey();
            return random.Next(7) switch
            {
                0 => ($"GET {key}", $"{counts[key]}"),
                1 => ($"INCR {key}", $"{++counts[key]}"),
                2 => ($"MULTI | INCR {key} | EXEC", $"OK QUEUED {++counts[key]}"),
                3 => ($"MULTI | {script} {DrawKey()} {key} | EXEC", $"OK QUEUED {++counts[key]}"),
                4 => ($"EVAL return(redis.call('INCR',KEYS[1])) 1 {key} | PUBLISH news 1", $"{++counts[key]} 0"),
                _ => ($"{script} {DrawKey()} {key}", $"{++counts[key]}"),
            };
        }
    }

    [Theory]
    [InlineData("KEYS[1]", "2")]
    [InlineData("KEYS[1]..''", "1")]
    public void Only_a_script_that_could_use_undeclared_keys_holds_back_a_caches_write_to_another_shard(string key, string meanwhile)
    {
        StartWithPatientRouter(TwoShards, "router.split-multi-key=on");
        var (client, first, second) = (Connect(Router), MasterOf("shard1"), MasterOf("shard2"));
        var pipeline = $"EVAL return(redis.call('INCR',{key})) 1 {{b}}n | INCR {{a}}n";
        Assert.Equal("1 1", Send(client, pipeline));
        Assert.Equal("OK", Ask(first, "CLIENT", "PAUSE", "500", "WRITE"));
        Assert.Equal("2 2", Send(client, pipeline, () => Assert.Equal(meanwhile, Ask(second, "GET", "{a}n"))));
    }

    [Theory]
    [InlineData(40, "")]
    [InlineData(3, "shard1 shard2 shard2 shard1")]
    [Trait("Suite", "Long")]
    public void Scripts_that_name_keys_after_a_counter_run_once_and_whole(int clients, string victims)
    {
        StartWithPatientRouter(TwoShards);
        var (ids, isStopped) = (new List<string>(), false);
        Assert.All(Enumerable.Range(0, clients), _ => Add(Connect(Router)));
        Await("the first jobs", () => ids.Count >= 100);
        foreach (var shard in victims.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var (master, count) = (MasterOf(shard), ids.Count);
            Kill(master);
            Await("more jobs", () => ids.Count >= count + 20);
            Rejoin(master);
        }

        isStopped = true;
        World.Run(3_000);
        string[] expected = [.. Enumerable.Range(1, ids.Count).Select(id => $"{id}")];
        Assert.Equal(expected.Order(), ids.Order());
        Assert.Equal(expected, Call(Router, "LRANGE", "{b}jobs", "0", "-1").Items.Select(id => id.Text));
        Assert.All(Call(Router, ["MGET", .. expected.Select(id => "job:" + id)]).Items, job => Assert.Equal("1", job.Text));
        Assert.Equal($"{ids.Count + 4}", Ask(Router, "DBSIZE"));

        void Add(SimulatedRespClient client) => client.Call(["EVAL", AddJob, "1", "{b}jobs", "{a}next"], PatienceMs, id =>
        {
            ids.Add(id?.Text ?? NoAnswer);
            World.Queue.AfterMs(40, () => (isStopped ? null : client)?.Call(["PING"], PatienceMs, _ => Add(client)));
        });
    }

    private IEnumerable<SimulatedHost> NodesOfFirstShard() => World.DataHosts.Take(World.Options.NodesPerShard);
}
