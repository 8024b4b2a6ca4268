using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>
/// The commands of Redis 8.10 and 8.12 through a router of three shards. Keys with the tag <c>{b}</c> are on the first, and those with <c>{a}</c> on the last.
/// </summary>
public sealed class Redis810CommandTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private static readonly ClusterOptions ThreeShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 3 };

    /// <summary>Each runs on fresh keys. Those that begin with <c>S:</c> are sources, and those with <c>D:</c> destinations.</summary>
    private static readonly string[] Requests =
    [
        .. from ends in (string[])["LEFT LEFT", "LEFT RIGHT", "RIGHT LEFT", "RIGHT RIGHT"]
           from count in (string[])["", " COUNT 2 OBO", " EXACTLY 2 BULK", " COUNT 9223372036854775807 BULK", " EXACTLY 4 OBO"]
           select $"LMOVEM S:l D:l {ends}{count}",
        "LMOVEM S:l D:z LEFT LEFT", "LMOVEM S:z D:l LEFT LEFT", "LMOVEM S:none D:z LEFT LEFT", "LMOVEM S:l D:l LEFT UP", "LMOVEM S:l D:l LEFT LEFT COUNT 0 OBO",
        "BLMOVEM S:l D:l LEFT LEFT 0 COUNT 2 OBO", "BLMOVEM S:l D:l LEFT LEFT 0.1 EXACTLY 4 OBO", "BLMOVEM S:l D:l LEFT LEFT x", "BLMOVEM S:z D:l LEFT LEFT 0",
        "ZMOVE S:z D:z MIN", "ZMOVE S:z D:z MAX COUNT 2", "ZMOVE S:z D:z BYSCORE -inf +inf", "ZMOVE S:z D:z BYSCORE (0.1 inf COUNT 1",
        "ZMOVE S:z D:z BYSCORE 5 6", "ZMOVE S:z D:z BYSCORE x 6", "ZMOVE S:z D:l MIN", "ZMOVE S:none D:l MIN", "ZMOVE S:l D:z MIN", "ZMOVE S:z D:z UP",
        "BZMOVE S:z D:z MAX 0 COUNT 9", "BZMOVE S:none D:z MAX 0.1", "BZMOVE S:none D:l MAX 0",
        "ZMOVEMEMBER S:z D:z MEMBERS 4 c x c b", "ZMOVEMEMBER S:z D:z NX MEMBERS 2 a b", "ZMOVEMEMBER S:z D:z MEMBERS 2 a b XX",
        "ZMOVEMEMBER S:z D:l MEMBERS 1 a", "ZMOVEMEMBER S:z D:z MEMBERS 1 x", "ZMOVEMEMBER S:z D:z MEMBERS 2 a",
        "SUNIONCARD 2 S:s D:s", "SUNIONCARD 2 S:s D:s APPROX LIMIT 2", "SDIFFCARD 2 S:s D:s", "SDIFFCARD 2 S:s D:l",
        "MULTI | INCR D:n | LMOVEM S:l D:l LEFT LEFT COUNT 2 OBO | BZMOVE S:z D:z MIN 0 | BZMOVE S:none D:z MIN 0 | EXEC",
        "MULTI | RPUSH D:l y | LMOVEM D:l S:l LEFT LEFT COUNT 2 BULK | ZMOVE D:z S:z MIN | EXEC",
    ];

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Suite", "Long")]
    public void Keys_on_different_shards_give_the_replies_and_data_of_keys_on_one(int protocol)
    {
        StartWithPatientRouter(ThreeShards);
        var client = Connect(Router);
        Send(client, $"HELLO {protocol}");
        Assert.All(Requests, request => Assert.Equal(Run(request, "{b}d"), Run(request, "{a}d")));
        Assert.StartsWith("[\"2\", \"1\"] [\"3\"] [\"2\", \"1\", \"x\"]", Run("LMOVEM S:l D:l LEFT LEFT COUNT 2 OBO", "{a}d"));

        string Run(string request, string destination)
        {
            string Named(string requests) => requests.Replace("S:", "{b}s").Replace("D:", destination);
            Send(client, Named("DEL S:l S:z D:l D:z D:n | RPUSH S:l 1 2 3 | RPUSH D:l x | ZADD S:z 0.1 a 2.5 b inf c | ZADD D:z 7 b"));
            Send(client, Named("SADD S:s 1 2 | SADD D:s 2 3"));
            string? shown = null;
            var requests = Parse(Named($"{request} | LRANGE S:l 0 -1 | LRANGE D:l 0 -1 | ZRANGE S:z 0 -1 WITHSCORES | ZRANGE D:z 0 -1 WITHSCORES"));
            client.Send(requests, PatienceMs, (replies, _) => shown = string.Join(' ', replies.Select(reply => reply!.ToString())));
            Await("the replies", () => shown is not null);
            return shown!;
        }
    }

    [Theory]
    [InlineData("{b}")]
    [InlineData("{a}")]
    public void A_blocked_move_waits_without_polling_and_resumes_at_the_next_master(string destination)
    {
        StartWithPatientRouter(ThreeShards);
        List<string> moved = [];
        foreach (var request in (string[])[$"BLMOVEM {{b}}l {destination}m LEFT RIGHT 600 EXACTLY 3 BULK", $"BZMOVE {{b}}z {destination}y MIN 600 COUNT 2"])
        {
            Connect(Router).Send(Parse(request), PatienceMs, (replies, _) => moved.Add(Show(replies)));
        }

        Assert.Equal("2", Ask(Router, "RPUSH", "{b}l", "1", "2"));
        World.Run(500);
        var probes = Info(MasterOf("shard1"), "commandstats", "cmdstat_blmovem");
        Assert.StartsWith("calls=", probes);
        World.Run(1_500);
        Assert.Equal(probes, Info(MasterOf("shard1"), "commandstats", "cmdstat_blmovem"));

        Kill(MasterOf("shard1"));
        Assert.Equal("4 3", Send(Connect(Router), "RPUSH {b}l 3 4 | ZADD {b}z 1 a 2 b 3 c"));
        Await("both moves", () => moved.Count == 2);
        Assert.Equal(["1 2 3", "a 1 b 2"], moved.Order());
        Assert.Equal("4 1 2 3 c a b",
            Send(Connect(Router), $"LRANGE {{b}}l 0 -1 | LRANGE {destination}m 0 -1 | ZRANGE {{b}}z 0 -1 | ZRANGE {destination}y 0 -1"));
    }

    [Fact]
    public void A_fieldset_follows_its_client_to_every_shard_and_master_and_into_transactions()
    {
        StartWithPatientRouter(ThreeShards);
        var client = Connect(Router);
        Assert.Equal("OK OK OK x 1 y 2 x 3 y 4",
            Send(client, "HIMPORT PREPARE f x y | HIMPORT SET {b}h f 1 2 | HIMPORT SET {a}h f 3 4 | HGETALL {b}h | HGETALL {a}h"));
        Assert.Equal("ERR ERR", Send(Connect(Router), "HIMPORT SET {b}h f 1 2 | HIMPORT SET {a}h f 1 2"));
        Assert.Equal("OK QUEUED QUEUED QUEUED OK OK OK 5 z 7", Send(client,
            "MULTI | HIMPORT SET {b}h f 5 6 | HIMPORT PREPARE g z | HIMPORT SET {a}h g 7 | EXEC | HGET {b}h x | HGETALL {a}h"));

        Kill(MasterOf("shard3"));
        Assert.Equal("OK OK 8 9", Send(client, "HIMPORT SET {a}h f 8 0 | HIMPORT SET {a}i g 9 | HGET {a}h x | HGET {a}i z"));
        Assert.Equal("1 ERR ERR OK", Send(client, "HIMPORT DISCARD f | HIMPORT SET {a}h f 1 2 | HIMPORT SET {b}h f 1 2 | HIMPORT SET {c}h g 1"));
        Assert.Equal("1 ERR ERR", Send(client, "HIMPORT DISCARDALL | HIMPORT SET {a}h g 1 | HIMPORT SET {c}h g 1"));
        Assert.Equal("OK RESET ERR", Send(client, "HIMPORT PREPARE f x | RESET | HIMPORT SET {a}h f 1"));
    }
}
