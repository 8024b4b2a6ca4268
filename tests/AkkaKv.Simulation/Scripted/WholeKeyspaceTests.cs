using System.Text.Json;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Moves;
using AkkaKv.Simulation.Workloads;
using AkkaKv.Simulation.Workloads.Reference;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>
/// Commands that use keys which they do not name, on two shards. Keys with the tag <c>{b}</c> are on the first, and those with <c>{a}</c> on the second.
/// </summary>
public sealed class WholeKeyspaceTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const string Script = """
        local replies = {}
        for i, call in ipairs(ARGV) do replies[i] = redis.pcall(unpack(cjson.decode(call))) end
        return replies
        """;

    // In these, % stands for a small number.
    private static readonly string[] Writes =
    [
        "SET weight% %", "MSET weight% % weight% %", "DEL weight% doc%", "HSET doc% rank % title word%", "HSET doc% title word%,word%", "RPUSH list% % % %",
        "RENAME weight% weight%", "RENAME doc% doc%", "RPOPLPUSH list% list%", "GET weight%", "DBSIZE", "KEYS *",
    ];

    [Theory]
    [InlineData("FLUSHDB | FLUSHALL ASYNC | FLUSHDB wrong | SCAN 0 MATCH w* COUNT 999 | SCAN 0 TYPE hash COUNT 999 | EXISTS doc% list%")]
    [InlineData("SORT list% BY weight* | SORT_RO list% BY doc*->rank GET # GET doc*->title LIMIT 1 3 | SORT list% GET weight* GET doc* LIMIT 0 2 STORE list%")]
    [InlineData("FT.SEARCH docs word% WITHSCORES | FT.SEARCH docs * SORTBY rank | FT.AGGREGATE docs * GROUPBY 0 REDUCE SUM 1 @rank | FT.SEARCH none *")]
    [InlineData("TS.ADD heat% %% % LABELS room % | DEL heat% | TS.MRANGE - + FILTER room=(0,1,2) | TS.MGET FILTER room=% | TS.QUERYINDEX room=(1,2,3)")]
    public void Transactions_and_scripts_answer_as_one_server(string commands)
    {
        var (client, random) = (StartAndConnect(), new Random(1));
        using var reference = new ReferenceEngine(unixTimeMs: 1);
        string[] choices = [.. Writes, .. commands.Split(" | ")];
        Compare(["FT.CREATE docs SCHEMA rank NUMERIC SORTABLE title TEXT".Split(' ')], calls: null);
        for (var step = 0; step < 300; step++)
        {
            string[][] calls = [.. Enumerable.Range(0, random.Next(1, 8)).Select(_ => Draw(choices[random.Next(choices.Length)]).Split(' '))];
            string[] script = ["EVAL", Script, "1", Draw("weight%"), .. calls.Select(call => JsonSerializer.Serialize(call))];
            Compare(step % 3 == 0 ? calls : step % 3 == 1 ? [script] : [["MULTI"], .. calls, ["EXEC"]], step % 3 == 0 ? null : calls);
        }

        AwaitEqualReplicas();

        string Draw(string pattern) => string.Concat(pattern.Select(character => character == '%' ? (char)('0' + random.Next(6)) : character));

        void Compare(string[][] pipeline, string[][]? calls)
        {
            (RespValue?[] expected, RespValue?[]? actual) = ([.. pipeline.Select(request => reference.Run(request))], null);
            client.Send(pipeline, PatienceMs, (replies, _) => actual = replies);
            Await("the replies", () => actual is not null);
            Assert.True(Describe(expected) == Describe(actual!), $"{pipeline[0][0]}\n{Describe(expected)}\nbut got\n{Describe(actual!)}\n{actual![^1]?.Text}");

            string Describe(RespValue?[] replies) => string.Join('\n', (calls ?? pipeline).Zip(calls is null ? replies : [.. replies[^1]!.Items], ShowCall));
        }
    }

    [Fact]
    public void A_random_key_comes_from_any_shard_and_is_no_copy()
    {
        var client = StartAndConnect();
        Assert.Equal("OK 1", Send(client, "FLUSHALL | EVAL return(not(redis.call('RANDOMKEY'))) 0"));
        Assert.Equal("OK", Send(client, "MSET {a} 1 {b} 1"));
        foreach (var request in new[] { "MULTI | RANDOMKEY | EXEC", "EVAL return(redis.call('RANDOMKEY')) 0", "MULTI | COPY {b} {a} | RANDOMKEY | EXEC" })
        {
            Assert.Equal(["{a}", "{b}"], Enumerable.Range(0, 20).Select(_ => Send(client, request).Split(' ')[^1]).Distinct().Order());
        }
    }

    [Fact]
    public void A_sort_reads_thousands_of_keys()
    {
        var client = StartAndConnect();
        Ask(client, "EVAL", "for n = 1, 5000 do redis.call('SADD', 'ids', n) redis.call('HSET', 'item' .. n, 'price', -n, 'name', 'n' .. n) end", "0");
        Assert.Equal("n5000 n4999 n4998", Send(client, "SORT_RO ids BY item*->price GET item*->name LIMIT 0 3"));
    }

    [Fact]
    public void A_scan_that_has_begun_outside_ends_in_a_transaction()
    {
        var client = StartAndConnect();
        Ask(client, "EVAL", "for n = 1, 1500 do redis.call('SET', 'key' .. n, n) end", "0");
        Assert.Equal("OK QUEUED", Send(client, $"MULTI | SCAN {Call(Router, "SCAN", "0")[0].Text} MATCH key*"));
        var page = Send(client, "EXEC").Split(' ');
        Assert.Equal(("0", 1500), (page[0], page.Length - 1));
    }

    [Theory]
    [InlineData("2")]
    [InlineData("3")]
    public void Info_in_a_transaction_has_the_totals(string protocol)
    {
        var client = StartAndConnect();
        Ask(client, "HELLO", protocol);
        Assert.Contains("OK # Keyspace\r\ndb0:keys=2,", Send(client, "MULTI | MSET {a} 1 {b} 1 | INFO keyspace | EXEC"));
        Assert.Contains("redis_mode:standalone", Send(client, "MULTI | INFO | EXEC"));
    }

    [Fact]
    public void A_transaction_loads_a_script_and_calls_it()
    {
        var client = StartAndConnect();
        var digest = Ask(client, "EVAL", "return redis.sha1hex('return(7)')", "0");
        Assert.EndsWith($"{digest} 7 1", Send(client, $"MULTI | SCRIPT LOAD return(7) | EVALSHA {digest} 2 {{a}} {{b}} | SCRIPT EXISTS {digest} | EXEC"));
        Assert.Equal("7 7", Send(client, $"EVALSHA {digest} 1 {{a}} | EVALSHA {digest} 1 {{b}}"));
    }

    [Theory]
    [InlineData("MULTI | FLUSHALL | EXEC")]
    [InlineData("EVAL return(redis.call('FLUSHDB')) 0")]
    public void A_flush_ends_watches_and_drops_the_indexes_of_all_shards(string flush)
    {
        const string Create = "FT.CREATE docs SCHEMA f TAG | HSET {a} f x | HSET {b} f x";
        var client = StartAndConnect();
        var (first, second) = (Connect(Router), Connect(Router));
        Assert.Equal(("OK 1 1", "OK", "OK"), (Send(client, Create), Send(first, "WATCH {b}"), Send(second, "WATCH {a}")));

        Assert.EndsWith("OK", Send(client, flush));

        Assert.All([first, second], watcher => Assert.EndsWith(" 0", Send(watcher, "MULTI | SET n 1 | EXEC | DBSIZE")));
        World.Run(3_000);
        Assert.Equal("OK 1 1", Send(client, Create));
        Assert.EndsWith("OK OK 1 1", Send(client, $"{flush} | {Create}"));
        World.Run(3_000);
        Assert.Equal("2", Send(client, "FT.SEARCH docs * LIMIT 0 0"));
    }

    [Theory]
    [InlineData("redis.call('FLUSHALL')")]
    [InlineData("redis.call('DEL', '{a}', '{b}') redis.call('HSET', '{a}new', 'f', 'x')")]
    public void An_undone_run_leaves_keys_and_indexes_as_they_were(string writes)
    {
        var client = StartAndConnect();
        Assert.Equal("OK 1 1", Send(client, "FT.CREATE docs SCHEMA f TAG | HSET {a} f x | HSET {b} f x"));

        Assert.EndsWith("Nothing was executed", Ask(client, "EVAL", $"{writes} redis.pcall('FT.SEARCH', 'docs', '*') redis.call('SWAPDB', 0, 1)", "0"));

        Assert.Equal("2 {a} f x {b} f x", Send(client, "FT.SEARCH docs @f:{x}"));
        AwaitEqualReplicas();
    }

    [Theory]
    [InlineData("MULTI | FLUSHALL | SET {b}new 1 | EXEC", "shard1")]
    [InlineData("MULTI | FLUSHALL | SET {b}new 1 | EXEC", "shard2")]
    [InlineData("EVAL redis.call('FLUSHALL');return(redis.call('SET',KEYS[1],1)) 1 {b}new", "shard1")]
    public void Nobody_sees_half_of_a_flush_although_a_master_dies(string flush, string dying)
    {
        var (client, reply) = (StartAndConnect(), (string?)null);
        var (reader, victim) = (Connect(Router), MasterOf(dying));
        var cut = CommitExceptAt("shard2", client, flush, replies => reply = replies);
        Assert.Equal("0", Ask(reader, "EXISTS", "{b}"));

        Assert.Equal("0", Send(reader, "EXISTS {a}", () =>
        {
            Kill(victim);
            World.Fabric.Remove(cut);
        }));

        Await("the reply", () => reply is not null);
        Assert.EndsWith("OK", reply);
        Assert.Equal("{b}new", Send(reader, "KEYS *"));
    }

    [Theory]
    [InlineData("MULTI | FLUSHDB | MSET {a} 1 {b} 1 | EXEC")]
    [InlineData("MULTI | FLUSHDB | MSET {a} 1 {b} 1 | DBSIZE | EXEC")]
    [InlineData("EVAL redis.call('FLUSHDB');redis.call('MSET','{a}',1,'{b}',1) 1 {b}")]
    public void No_flushed_key_comes_back_with_a_moving_slot(string flush)
    {
        var client = StartAndConnect();
        World.MoveChecker.ExpectsFlushes = true;
        Ask(client, "EVAL", "for n = 1, 2000 do redis.call('SET', '{b}' .. n, n) end", "1", "{b}");
        var (source, target) = (MasterOf("shard1"), MasterOf("shard2"));
        AwaitReply("OK", source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "2000", "6000", "NODE", Ask(target, "CLUSTER", "MYID"));

        for (var round = 0; round < 5; round++)
        {
            Assert.EndsWith("QUEUED 2", Send(client, $"{flush} | MULTI | DBSIZE | EXEC"));
        }

        Await("the move", () => Ask(target, "EXISTS", "{b}") == "1");
        Assert.Equal("OK QUEUED 2", Send(client, "MULTI | DBSIZE | EXEC"));
    }

    [Fact]
    public void A_late_part_of_a_flush_removes_no_key_that_was_written_after_it()
    {
        // Of three shards, {b} is on the first, {c} on the second and {a} on the third.
        var client = StartAndConnect(shards: 3);
        World.MoveChecker.ExpectsFlushes = true;
        var (writer, source, target) = (Connect(Router), MasterOf("shard2"), MasterOf("shard3"));
        var cut = CommitExceptAt("shard3", client, "MULTI | GET {b} | FLUSHALL | EXEC", _ => { });
        Assert.Equal(("0", "1"), (Ask(source, "DBSIZE"), Ask(target, "DBSIZE")));
        Pause([.. World.DataHosts.Take(3)]);

        Assert.Equal("OK", Send(writer, "SET {c} new"));
        AwaitReply("OK", source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "7000", "8000", "NODE", Ask(target, "CLUSTER", "MYID"));
        World.Run(3_000);
        World.Fabric.Remove(cut);
        Resume([.. World.DataHosts.Take(3)]);

        Await("the flush of the target", () => Ask(target, "EXISTS", "{a}") == "0");
        AwaitReply("new", target, "GET", "{c}");
    }

    [Theory]
    [InlineData("KEYS *", "{a} {b}")]
    [InlineData("DBSIZE", "2")]
    [InlineData("SCAN 0", "0 {a} {b}")]
    public void A_listing_has_each_key_while_its_slot_changes_its_owner(string listing, string expected)
    {
        var client = StartAndConnect();
        Assert.Equal("OK", Send(client, "MSET {a} 1 {b} 1"));
        var (source, target) = (MasterOf("shard1"), MasterOf("shard2"));
        foreach (var late in new[] { target, target, source, source, Router, Router })
        {
            AwaitReply("OK", source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "3300", "3300", "NODE", Ask(target, "CLUSTER", "MYID"));
            List<string> replies = [];
            for (var step = 0; step < 10; step++)
            {
                // One process hears from the sentinels later than the others do.
                var cut = MoveBlockingMisconfigurations.Block(
                    World, [late], [.. World.SentinelHosts], SimulatedClusterTopology.ClusterPort, PacketDeliveryOutcome.Dropped);
                World.Run(100);
                client.Send(Parse(listing), PatienceMs, (answers, _) => replies.Add(Show(answers)));
                World.Run(50);
                World.Fabric.Remove(cut);
                Await("the listing", () => replies.Count > step);
                World.Run(30);
            }

            Assert.All(replies, reply => Assert.Equal(expected, string.Join(' ', reply.Split(' ').Order(StringComparer.Ordinal))));
            AwaitReply("1", target, "GET", "{b}");
            (source, target) = (target, source);
        }
    }

    [Fact]
    public void A_user_reads_no_forbidden_key_of_another_shard()
    {
        var client = StartAndConnect();
        Assert.Equal("1 1 OK OK", Send(client, "TS.ADD {a} 1 1 LABELS room 1 | RPUSH {b} a | ACL SETUSER app on >secret +@all ~{b}* | AUTH app secret"));
        Assert.Equal("OK QUEUED QUEUED ERR ERR", Send(client, "MULTI | SORT {b} ALPHA GET {*} | TS.MGET FILTER room=1 | EXEC"));
    }

    /// <summary>Keys are listed in any order.</summary>
    private static string ShowCall(string[] call, RespValue? reply) =>
        $"{string.Join(' ', call)}: {(call[0] is "KEYS" or "SCAN" ? string.Join(' ', Show([reply]).Split(' ').Order()) : Show([reply]))}";

    /// <summary>Lets the first shard commit a flush, and cuts it off from another one before that gets its part.</summary>
    private FirewallRule[] CommitExceptAt(string shard, SimulatedRespClient client, string flush, Action<string> onAnswered)
    {
        var (coordinator, other) = (MasterOf("shard1"), MasterOf(shard));
        SimulatedHost[] replicas = [.. World.DataHosts.Take(3).Where(node => node != coordinator)];

        // The router learns that a script needs other shards, and the masters connect.
        Send(client, flush);
        Assert.Equal("OK", Send(client, "MSET {b} old {c} old {a} old"));
        Pause(replicas);
        client.Send(Parse(flush), PatienceMs, (replies, _) => onAnswered(Show(replies)));
        World.Run(50);
        var cut = Cut(coordinator, other);
        World.Fabric.Add(cut);
        Resume(replicas);
        World.Run(20);
        return cut;
    }

    private void AwaitEqualReplicas()
    {
        foreach (var shard in World.DataHosts.Chunk(World.Options.NodesPerShard))
        {
            Await("equal replicas", () => shard.Select(node => Ask(node, "DEBUG", "DIGEST")).Distinct().Count() == 1);
        }
    }

    private SimulatedRespClient StartAndConnect(int shards = 2)
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = shards, AppendFsync = null });
        var client = Connect(Router);
        Assert.Equal("OK", Ask(client, "FLUSHALL"));
        return client;
    }
}
