using System.Text.Json;
using System.Text.RegularExpressions;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using AkkaKv.Simulation.Workloads.Reference;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Rules of time series between any keys. Of two shards, the first has <c>b</c> and <c>c</c>, and the second <c>a</c> and <c>d</c>.</summary>
public sealed partial class RuleAcrossShardsTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const int Clients = 3;
    private const string Rule = "TS.CREATE a | TS.CREATE b LABELS k v | TS.CREATERULE a b AGGREGATION sum 10";

    private const string Script = """
        local replies = {}
        for i, call in ipairs(ARGV) do replies[i] = redis.pcall(unpack(cjson.decode(call))) end
        return replies
        """;

    private static readonly ClusterOptions TwoShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 };
    private static readonly string[] Keys = ["{a}x", "{a}y", "{b}x", "{b}y", "{c}x", "{d}x"];

    // In these, @ stands for a key, # for a small number, > for a new time, < for a recent one, and % for the client.
    private static readonly string[] Calls =
    [
        "TS.ADD @ > # LABELS owner %", "TS.ADD @ > # LABELS owner %", "TS.ADD @ < # ON_DUPLICATE SUM LABELS owner %", "TS.MADD @ > # @ > # @ < #",
        "TS.MADD @ > # @ > #", "TS.INCRBY @ # TIMESTAMP > LABELS owner %", "TS.DEL @ < <", "TS.CREATERULE @ @ AGGREGATION sum 10",
        "TS.CREATERULE @ @ AGGREGATION twa 20", "TS.CREATERULE @ @ AGGREGATION max 7", "TS.DELETERULE @ @", "TS.GET @ LATEST", "TS.RANGE @ - + LATEST",
        "TS.INFO @", "TS.MGET LATEST FILTER owner=%", "TS.MRANGE - + LATEST FILTER owner=%", "RENAMENX @ @",
    ];

    private static readonly string[] RareCalls = ["RENAME @ @", "DEL @", "COPY @ @"];

    private int _time = 100;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Suite", "Long")]
    public void Random_commands_answer_as_one_server_through_kills_and_moves(int seed)
    {
        StartWithPatientRouter(TwoShards);
        CompareWithOneServer(seed, awaitReplies =>
        {
            foreach (var (from, to) in new[] { ("shard1", "shard2"), ("shard2", "shard1") })
            {
                var (source, target) = (MasterOf(from), MasterOf(to));
                AwaitReply("OK", source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "2000", "6000", "NODE", Ask(target, "CLUSTER", "MYID"));
                Await("the move", () => Ask(target, "EXISTS", "{b}") == "0");
                awaitReplies();
                Kill(source);
                awaitReplies();
                Rejoin(source);
            }
        });
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Random_commands_answer_as_one_server_through_a_split(int seed)
    {
        Launch(new() { Layout = DataNodeLayout.FoundShards, Shards = 2 });
        Router.Tuning = ["router.park-timeout=2m"];
        SimulatedHost[] later = [.. World.DataHosts.Skip(3)];
        Kill(later);
        AwaitReply("OK", Router, "TS.CREATE", "a");
        AwaitReply("OK", Router, "TS.CREATE", "b");
        AwaitReply("OK", Router, "TS.CREATERULE", "a", "b", "AGGREGATION", "sum", "10");
        CompareWithOneServer(seed, awaitReplies =>
        {
            Restart(later);
            Await("a key at the second shard", () => later.Any(node => Ask(node, "EXISTS", "a") == "1" || Ask(node, "EXISTS", "b") == "1"), 5 * PatienceMs);
            awaitReplies();
        });

        Assert.Equal("1 10 0 1", Send(Connect(Router), "TS.MADD a 1 1 a 10 2 | TS.RANGE b - +"));
    }

    [Fact]
    public void A_rule_survives_a_restart_of_all_nodes_and_ends_when_its_destination_expires()
    {
        StartWithPatientRouter(TwoShards);
        Assert.Equal("OK OK OK 1 10 OK", Send(Connect(Router), $"{Rule} | TS.MADD a 1 1 a 10 2 | RENAME b c"));
        SimulatedHost[] nodes = [.. World.DataHosts];
        Kill(nodes);
        Rejoin(nodes);

        var client = Connect(Router);
        Assert.Equal("20 0 1 10 2 20 4 1", Send(client, "TS.ADD a 20 4 | TS.RANGE c - + LATEST | PEXPIRE c 10"));
        World.Run(100);
        Assert.Equal("5 30 5 5", Send(client, "TS.ADD c 5 5 | TS.ADD a 30 1 | TS.RANGE c - + LATEST"));
    }

    [Fact]
    public void A_late_sample_corrects_a_bucket_that_retention_has_trimmed()
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Send(client, "TS.CREATE a RETENTION 10 ENCODING UNCOMPRESSED CHUNK_SIZE 48 | TS.CREATE b | TS.CREATERULE a b AGGREGATION sum 50");
        Send(client, $"TS.MADD {string.Join(' ', Enumerable.Range(0, 52).Select(time => $"a {time} 1"))}");

        Assert.Equal("48 ERR 0 54 48 5", Send(client, "TS.ADD a 48 5 ON_DUPLICATE LAST | TS.DEL a 48 48 | TS.RANGE b - + | TS.RANGE a 48 48"));
    }

    [Fact]
    public void A_cluster_client_cannot_write_past_a_rule()
    {
        StartWithPatientRouter(TwoShards);
        Assert.Equal("OK OK OK 1", Send(Connect(Router), $"{Rule} | TS.ADD a 1 1"));

        Assert.Equal("CROSSSLOT CROSSSLOT 1 1", Send(Connect(MasterOf("shard2")), "TS.ADD a 10 1 | RENAME a {a}x | TS.RANGE a - +"));
    }

    [Fact]
    public void Clients_that_write_to_one_series_together_lose_no_sample()
    {
        StartWithPatientRouter(TwoShards);
        Send(Connect(Router), $"{Rule} | TS.ALTER a DUPLICATE_POLICY SUM | TS.CREATE c DUPLICATE_POLICY SUM | TS.CREATE d");
        Send(Connect(Router), "TS.CREATERULE c d AGGREGATION sum 10");
        var running = 0;
        foreach (var form in (string[])["TS.ADD a > 1 | TS.ADD c > 1", "TS.MADD c > 1 a > 1", "MULTI | TS.ADD a > 1 | TS.ADD c > 1 | EXEC"])
        {
            var pipeline = string.Join(" | ", Enumerable.Range(0, 30).Select(time => form.Replace(">", $"{time}", StringComparison.Ordinal)));
            running++;
            Connect(Router).Send(Parse(pipeline), PatienceMs, (_, _) => running--);
        }

        World.Run(50);
        Kill(MasterOf("shard1"));
        Await("the replies", () => running == 0);
        Assert.Equal("0 30 10 30 20 30 0 30 10 30 20 30", Send(Connect(Router), "TS.RANGE b - + LATEST | TS.RANGE d - + LATEST"));
    }

    [Fact]
    public void No_series_travels_for_a_sample()
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Send(client, $"{Rule} | TS.CREATE c");
        var before = CountCopies();

        Assert.Equal("1 10 1 20 30", Send(client, "TS.ADD a 1 1 | TS.ADD a 10 2 | TS.MADD c 1 1 a 20 4 | EVAL return(redis.call('TS.ADD','a',30,8)) 1 c"));

        Assert.Equal("0 1 10 2 20 4 30 8", Send(client, "TS.RANGE b - + LATEST"));
        Assert.Contains(before, count => count.Length > 0);
        Assert.Equal(before, CountCopies());

        string[] CountCopies()
        {
            World.Run(500);
            return [.. World.DataHosts.Select(node => Info(node, "commandstats", "cmdstat_restore"))];
        }
    }

    [Fact]
    public void A_copy_that_is_written_back_loses_no_bucket_of_a_rule_within_one_slot()
    {
        const int Samples = 200;
        const string Rewrite = "EVAL redis.call('COPY','{a}d','b','REPLACE')redis.call('TS.ALTER','{a}d') 1 b";
        StartWithPatientRouter(TwoShards);
        var (writer, isRewritten) = (Connect(Router), false);
        Send(writer, "TS.CREATE a | TS.CREATE {a}d | TS.CREATERULE a {a}d AGGREGATION sum 1");

        Connect(Router).Send(Parse(string.Join(" | ", Enumerable.Repeat(Rewrite, 50))), PatienceMs, (_, _) => isRewritten = true);
        Assert.All(Enumerable.Range(0, Samples + 1), time => Assert.Equal($"{time}", Ask(writer, "TS.ADD", "a", $"{time}", "1")));

        Await("the scripts", () => isRewritten);
        Assert.Equal($"0 {Samples}", Send(writer, "TS.RANGE {a}d - + AGGREGATION count 1000"));
    }

    [GeneratedRegex(@"(memoryUsage|chunkCount) \d+")]
    private static partial Regex Sizes();

    private static string ShowWithoutSizes(IEnumerable<RespValue?> replies) => Sizes().Replace(Show(replies), "");

    /// <summary>Runs clients, each with keys of its own, during some faults. Those get an action that waits for further replies.</summary>
    private void CompareWithOneServer(int seed, Action<Action> causeFaults)
    {
        using var reference = new ReferenceEngine(unixTimeMs: 1);
        var (random, answered, running, isStopped) = (new Random(seed), 0, Clients, false);
        List<string> differences = [];
        Assert.All(Enumerable.Range(0, Clients), owner => SendNext(Connect(Router), owner));
        AwaitReplies();
        causeFaults(AwaitReplies);
        isStopped = true;
        Await("the last replies", () => running == 0);

        Assert.True(differences.Count == 0, differences.FirstOrDefault());
        var names = Enumerable.Range(0, Clients).SelectMany(owner => Keys.Select(key => key + owner));
        var readAll = string.Join(" | ", names.Select(name => $"TS.RANGE {name} - + LATEST"));
        Assert.Equal(Show(Parse(readAll).Select(read => reference.Run(read))), Send(Connect(Router), readAll));

        void AwaitReplies()
        {
            var wanted = answered + 60;
            Await("more replies", () => answered >= wanted);
        }

        void SendNext(SimulatedRespClient client, int owner)
        {
            if (isStopped)
            {
                running--;
                return;
            }

            var pipeline = DrawPipeline(random, owner);
            var expected = ShowWithoutSizes(pipeline.Select(request => reference.Run(request)));
            client.Send(pipeline, PatienceMs, (replies, _) =>
            {
                if (ShowWithoutSizes(replies) is var actual && actual != expected)
                {
                    differences.Add($"{string.Join(" | ", pipeline.Select(request => string.Join(' ', request)))}\nexpected {expected}\nbut got  {actual}");
                }

                answered++;
                World.Queue.AfterMs(random.Next(100), () => SendNext(client, owner));
            });
        }
    }

    private string[][] DrawPipeline(Random random, int owner)
    {
        string[][] calls = [.. Enumerable.Range(0, random.Next(1, 6)).Select(_ => DrawCall(random, owner))];
        return random.Next(4) switch
        {
            0 => [["MULTI"], .. calls, ["EXEC"]],
            1 => [["EVAL", Script, "1", calls[0][1], .. calls.Select(call => JsonSerializer.Serialize(call))]],
            _ => calls,
        };
    }

    private string[] DrawCall(Random random, int owner)
    {
        var forms = random.Next(15) == 0 ? RareCalls : Calls;
        return Array.ConvertAll(forms[random.Next(forms.Length)].Split(' '), word => word switch
        {
            "@" => Keys[random.Next(Keys.Length)] + owner,
            "#" => $"{random.Next(9)}",
            ">" => $"{++_time}",
            "<" => $"{_time - random.Next(60)}",
            _ => word.Replace("%", $"{owner}", StringComparison.Ordinal),
        });
    }
}
