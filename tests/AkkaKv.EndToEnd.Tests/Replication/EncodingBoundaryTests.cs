using System.Security.Cryptography;
using System.Text;
using AkkaKv.EndToEnd.Tests.Differential;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>Values at the boundaries of their encodings travel between AkkaKv and its peers, and are then read forwards and backwards.</summary>
public sealed class EncodingBoundaryTests
{
    private static readonly string[] RaisedLimits =
        ["CONFIG", "SET", "list-max-listpack-size", "-5", "hash-max-listpack-value", "3000000", "zset-max-listpack-value", "3000000"];

    // Where a listpack's entry header or back length, an RDB length, compression or a default limit changes.
    private static readonly int[] Lengths =
        [0, 1, 20, 21, 63, 64, 65, 125, 126, 4_095, 4_096, 8_191, 8_192, 16_377, 16_378, 16_379, 16_383, 16_384, 65_536, 2_097_146];

    private static readonly string[] Integers =
    [
        .. ((int[])[0, 7, 12, 15, 23, 31, 63]).Select(bits => Int128.One << bits)
            .SelectMany(power => (Int128[])[power - 1, power, -power, -power - 1]).Select(number => $"{number}"),
    ];

    [RequiresProgramTheory(ReferenceServer.Redis70Server, ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    [InlineData(ReferenceServer.Redis70Server, "redis-7.0")]
    [InlineData(ReferenceServer.Redis88Server, "redis-8.8")]
    [InlineData(ReferenceServer.ValkeyServer, "valkey-9")]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Values_go_both_ways_by_files_snapshots_and_payloads(string server, string format)
    {
        var kind = ReferenceServer.Of(server);
        var isOld = kind == ReferenceServer.Redis70;
        using var files = new TestDirectory();
        using var peer = new ReferenceRedisServer(kind, "--dir", files.FullName);
        using var theirs = peer.Connect();
        Fill(theirs, expiresFields: !isOld);
        var expected = Read(peer.Port);

        theirs.Ask("SAVE");
        await using var node = await InProcessNode.StartWithFilesAsync(
            folder => File.Copy(Path.Combine(files.FullName, "dump.rdb"), Path.Combine(Directory.CreateDirectory(folder).FullName, "dump.rdb")),
            $"akkakv.redis-version={(isOld ? "7.0" : "8.8")}");
        Assert.Equal(expected, Read(node.Port));

        await node.FollowAsync(peer.Port);
        Assert.Equal(expected, Read(node.Port));
        await node.CallAsync("REPLICAOF", "NO", "ONE");
        using var ours = new RawConnection(node.Port);
        CopyPayloads(theirs, ours, "*");
        Assert.Equal(expected, Read(node.Port));

        ours.Ask("FLUSHALL");
        Fill(ours, expiresFields: !isOld);
        ours.Ask("SAVE");
        var saved = Path.Combine(node.Folder, $"127.0.0.1-{node.Port}", "dump.rdb");
        using var convert = TestProcess.AkkaKv("convert", "--for", format, saved, Path.Combine(files.FullName, "converted.rdb"));
        Assert.Equal(0, await convert.EndAsync());
        Assert.Contains("only into the version that --for names", convert.Output);
        File.Move(Path.Combine(files.FullName, "converted.rdb"), Path.Combine(files.FullName, "dump.rdb"), overwrite: true);
        Assert.Equal("OK", theirs.Ask("DEBUG", "RELOAD", "NOSAVE").Text);
        Assert.Equal(expected, Read(peer.Port));

        theirs.Ask("REPLICAOF", "127.0.0.1", $"{node.Port}");
        await AssertReplicatedAsync();

        // A payload in the replication stream has AkkaKv's form, so the newer servers need another snapshot.
        CopyPayloads(ours, ours, "stream:packed:16378");
        await AssertReplicatedAsync();
        Assert.Equal(isOld ? "1" : "2", await node.InfoAsync("stats", "sync_full"));
        theirs.Ask("REPLICAOF", "NO", "ONE");

        // Valkey refuses the DUMP of expiring fields.
        CopyPayloads(ours, theirs, kind == ReferenceServer.Valkey ? "[^e]*" : "*");
        Assert.Equal(expected, Read(peer.Port));

        theirs.Ask("FLUSHALL");
        Assert.Equal("OK", ours.Ask(["MIGRATE", "127.0.0.1", $"{peer.Port}", "", "0", "15000", "KEYS", .. Keys(ours, "*")]).Text);
        Assert.Equal(expected, Read(peer.Port));

        async Task AssertReplicatedAsync()
        {
            ours.Ask("PUBLISH", "channel", "advances the offset");
            await Eventually.TrueAsync("the replica", () => Task.FromResult(ours.Ask("WAIT", "1", "500").Integer == 1 && !theirs.Ask("DBSIZE").IsError));
            Assert.Equal(expected, Read(peer.Port));
        }
    }

    private static void Fill(RawConnection server, bool expiresFields)
    {
        foreach (var count in (int[])[63, 64, 100, 101, 128, 129, 512, 513])
        {
            Add($"count:{count}", [.. Enumerable.Range(0, count).Select(number => $"{number}")]);
        }

        foreach (var integer in Integers)
        {
            Add($"integer:{integer}", [integer]);
        }

        // From 65,535 entries on, a listpack's header has no count.
        Assert.False(server.Ask(["XADD", "stream:wide", "1-1", .. Enumerable.Repeat("1", 65_528)]).IsError);
        AddTexts("default", Lengths[..^1]);
        Assert.Equal("OK", server.Ask(RaisedLimits).Text);
        server.Ask("CONFIG", "SET", "set-max-listpack-value", "3000000");
        AddTexts("packed", Lengths);

        // Long enough to be saved in parts, with several elements in each node.
        Add("parts", [.. Enumerable.Range(0, 120).Select(number => $"{number}:".PadRight(number % 2 * 16_378, 'x'))]);

        void AddTexts(string name, int[] lengths)
        {
            foreach (var length in lengths)
            {
                Add($"{name}:{length}", ["first", new string('x', length), "z"]);
            }
        }

        void Add(string name, string[] elements)
        {
            string[] pairs = [.. elements.SelectMany(element => (string[])[element.Length > 65_536 ? "long" : element, element])];
            List<string[]> commands =
            [
                ["SET", $"string:{name}", elements[elements.Length / 2]], ["RPUSH", $"list:{name}", .. elements], ["SADD", $"set:{name}", .. elements],
                ["HSET", $"hash:{name}", .. pairs], ["ZADD", $"zset:{name}", .. elements.SelectMany((element, index) => (string[])[$"{index}", element])],
                .. pairs.Chunk(2).Select((pair, index) => (string[])["XADD", $"stream:{name}", $"1-{index}", .. pair]),
            ];
            if (expiresFields)
            {
                commands.Add(["HSETEX", $"expiring:{name}", "PXAT", "4102444800000", "FIELDS", $"{elements.Length}", .. pairs]);
            }

            Assert.All(commands, command => Assert.False(server.Ask(command).IsError));
        }
    }

    private static void CopyPayloads(RawConnection from, RawConnection to, string pattern) => Assert.All(
        Keys(from, pattern), key => Assert.Equal("OK", to.Ask("RESTORE", key, "0", Encoding.Latin1.GetString(from.Ask("DUMP", key).Bytes), "REPLACE").Text));

    private static IEnumerable<string> Keys(RawConnection server, string pattern) =>
        server.Ask("KEYS", pattern).Items.Select(key => key.Text).Order(StringComparer.Ordinal);

    private static List<string> Read(int port)
    {
        using var server = new RawConnection(port);
        return [.. Keys(server, "*").Select(key => $"{key} {string.Join(' ', Parts(key))}")];

        IEnumerable<string> Parts(string key) => key.Split(':')[0] switch
        {
            "string" => [Ask("GET", key)],
            "list" => [Ask("LRANGE", key, "0", "-1"), Ask("LPOS", key, "first", "RANK", "-1")],
            "set" => server.Ask("SMEMBERS", key).Items.Select(Show).Order(StringComparer.Ordinal),
            "zset" => [Ask("ZREVRANGE", key, "0", "-1", "WITHSCORES")],
            "stream" => [Ask("XRANGE", key, "-", "+"), Ask("XREVRANGE", key, "+", "-", "COUNT", "3")],
            var type => server.Ask("HGETALL", key).Items.Chunk(2).Select(pair => $"{Show(pair[0])}={Show(pair[1])}").Order(StringComparer.Ordinal)
                .Append(type == "hash" ? "" : Ask("HPEXPIRETIME", key, "FIELDS", "1", "z")),
        };

        string Ask(params string[] request) => Show(server.Ask(request));
    }

    private static string Show(RespValue value) => value switch
    {
        { Items.Count: > 0 } => string.Join(',', value.Items.Select(Show)),
        { Bytes.Length: > 64 } => Convert.ToHexString(SHA256.HashData(value.Bytes)),
        _ => value.ToString(),
    };
}
