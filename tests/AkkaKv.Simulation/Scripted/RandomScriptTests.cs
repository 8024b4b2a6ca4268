using System.Text.Json;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using AkkaKv.Simulation.Workloads.Reference;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Compares pipelines of random scripts with a single server. Each client has keys of its own, so that its replies are predictable.</summary>
public sealed class RandomScriptTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const int Clients = 3;
    private const int CallsMax = 20;
    private const int KeysOfEachType = 6;

    private const string Script = """
        local replies = {}
        for i, call in ipairs(ARGV) do replies[i] = redis.call(unpack(cjson.decode(call))) end
        return replies
        """;

    // In these, @ stands for a client's prefix and a key's number, and # for a small number.
    private static readonly string[] Reads =
        ["GET @text", "LRANGE @list 0 -1", "HMGET @hash 0 1 2 3", "SMISMEMBER @set 0 1 2 3", "ZRANGE @scores 0 -1 WITHSCORES", "XRANGE @log - +"];

    private static readonly string[] Calls =
    [
        .. Reads, "INCRBY @text #", "SET @text #", "GETDEL @text", "RPUSH @list #", "LPOP @list", "RPOPLPUSH @list @list", "HINCRBY @hash # #", "HDEL @hash #",
        "SADD @set #", "SMOVE @set @set #", "ZINCRBY @scores # #", "ZPOPMIN @scores", "XADD @log MAXLEN 3 1-* field #", "DEL @hash @list",
        "COPY @scores @scores REPLACE",
    ];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Suite", "Long")]
    public void Scripts_with_undeclared_keys_answer_as_one_server_through_kills_and_moves(int seed)
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        using var reference = new ReferenceEngine(unixTimeMs: 1);
        var (random, answered, running, isStopped) = (new Random(seed), 0, Clients, false);
        List<(string Expected, string Actual)> replies = [];
        Assert.All(Enumerable.Range(0, Clients), owner => SendNext(Connect(Router), owner));

        foreach (var (from, to) in new[] { ("shard1", "shard2"), ("shard2", "shard1") })
        {
            AwaitMoreReplies();
            var (source, target) = (MasterOf(from), MasterOf(to));
            AwaitReply("OK", source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "2000", "6000", "NODE", Ask(target, "CLUSTER", "MYID"));
            Await("the move", () => Ask(target, "EXISTS", "{b}") == "0");
            AwaitMoreReplies();
            Kill(source);
            AwaitMoreReplies();
            Rejoin(source);
        }

        isStopped = true;
        Await("the last replies", () => running == 0);
        replies.ForEach(reply => Assert.Equal(reply.Expected, reply.Actual));
        var prefixes = Enumerable.Range(0, Clients).SelectMany(owner => Enumerable.Range(0, KeysOfEachType).Select(number => $"{owner}:{number}:"));
        var readAll = string.Join(" | ", prefixes.SelectMany(prefix => Reads.Select(read => read.Replace("@", prefix, StringComparison.Ordinal))));
        Assert.Equal(Show(Parse(readAll).Select(read => reference.Run(read))), Send(Connect(Router), readAll));

        void AwaitMoreReplies()
        {
            var wanted = answered + 20;
            Await("more replies", () => answered >= wanted);
        }

        void SendNext(SimulatedRespClient client, int owner)
        {
            if (isStopped)
            {
                running--;
                return;
            }

            // A new version now and then keeps the router from knowing that every script leaves its shard.
            string[][] pipeline = [.. Enumerable.Range(0, random.Next(1, 5)).Select(_ => DrawRequest(random, owner, version: answered / 2))];
            var expected = Show(pipeline.Select(request => reference.Run(request)));
            client.Send(pipeline, PatienceMs, (actual, _) =>
            {
                replies.Add((expected, Show(actual)));
                answered++;
                World.Queue.AfterMs(random.Next(100), () => SendNext(client, owner));
            });
        }
    }

    private static string[] DrawRequest(Random random, int owner, int version)
    {
        var count = random.Next(2) == 0 ? 1 : random.Next(1, CallsMax + 1);
        List<string[]> calls = [.. Enumerable.Range(0, count).Select(_ => DrawCall(random, owner))];
        return random.Next(4) == 0 ? calls[0] : ["EVAL", $"{Script} -- {version}", "1", calls[0][1], .. calls.Select(call => JsonSerializer.Serialize(call))];
    }

    private static string[] DrawCall(Random random, int owner) => Array.ConvertAll(Calls[random.Next(Calls.Length)].Split(' '), word => word switch
    {
        "#" => $"{random.Next(4)}",
        ['@', .. var type] => $"{owner}:{random.Next(KeysOfEachType)}:{type}",
        _ => word,
    });
}
