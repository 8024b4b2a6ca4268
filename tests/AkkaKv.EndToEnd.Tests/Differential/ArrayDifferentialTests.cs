using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Runs random array commands here and in Redis 8.8, and then has each server restore the other's dump.</summary>
public sealed class ArrayDifferentialTests
{
    private const int Steps = 3000;

    private static readonly string[] Values =
    [
        "", "a", "Abc", "seven77", "eight888", "a longer value, in a block", "0", "-7", "12", "007", "4611686018427387904", "9223372036854775807", "2.0",
        "0.5", "0.1", "0.3", "-0.0", "123456.789", "1.50", "1e3", "0.00001", "1e30", "inf", "-inf", "nan",
    ];

    private static readonly string[] Predicates =
    [
        "EXACT abc", "EXACT 12", "MATCH e", "MATCH B", "GLOB *[0-5]", "GLOB a*", "RE ^[a-c]+$", "RE \\d\\.[[:digit:]]", "RE (in|7{2})", "AND", "OR", "NOCASE",
        "WITHVALUES", "LIMIT 2",
    ];

    [RequiresProgramTheory(ReferenceServer.Redis88Server)]
    [InlineData(1, 2)]
    [InlineData(2, 3)]
    [InlineData(3, 2)]
    public void Replies_and_dumps_are_those_of_redis_8(int seed, int protocol)
    {
        using TestNode node = new(new() { RedisVersion = ReferenceServer.Redis88.Version });
        using ReferenceRedisServer redis = new(ReferenceServer.Redis88);
        using RawConnection theirs = redis.Connect();
        var random = new Random(seed);
        Array.ForEach<string[]>([["HELLO", $"{protocol}"], ["SET", "text", "1"]], request => _ = (node.Do(request), theirs.Ask(request)));
        List<string> differences = [];
        for (int step = 0; step < Steps && differences.Count < 8; step++)
        {
            string[] request = Draw(random);
            (string expected, string actual) = (theirs.Ask(request).ToString(), node.Ask(request));
            if (expected != actual)
            {
                differences.Add($"{string.Join(' ', request)}: {expected} is {actual} here");
            }

            if (step % 200 == 0)
            {
                ExchangeDumps(node, theirs, random);
            }
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    [RequiresProgramTheory(ReferenceServer.Redis88Server)]
    [InlineData(20)]
    [InlineData(56)]
    [InlineData(62)]
    public void Ranges_of_integers_give_the_results_of_redis_8(int bits)
    {
        using TestNode node = new(new() { RedisVersion = ReferenceServer.Redis88.Version });
        using ReferenceRedisServer redis = new(ReferenceServer.Redis88);
        using RawConnection theirs = redis.Connect();
        var random = new Random(bits);
        for (int step = 0; step < Steps; step++)
        {
            long bound = 1L << random.Next(bits - 6, bits + 1);
            string[] request = step % 2 == 0
                ? ["ARSET", "k", $"{random.Next(900)}", $"{random.NextInt64(-bound, bound)}"]
                : ["AROP", "k", $"{random.Next(999)}", $"{random.Next(999)}", .. random.GetItems(["SUM", "SUM", "MIN", "MAX", "AND", "OR", "XOR", "USED"], 1)];
            Assert.Equal(theirs.Ask(request).ToString(), node.Ask(request));
        }
    }

    private static void ExchangeDumps(TestNode node, RawConnection theirs, Random random)
    {
        string[] write = ["ARSET", "k", $"{random.Next(9000)}", .. random.GetItems(Values, 6)];
        Assert.Equal(theirs.Ask(write).ToString(), node.Ask(write));
        node.Store[0].Remove("copy"u8);
        Assert.True(DumpPayload.TryLoad(theirs.Ask("DUMP", "k").Bytes, node.Store[0], "copy"u8));
        Assert.Equal(DataDigest.OfValue(node.Store[0].Find("k"u8)), DataDigest.OfValue(node.Store[0].Find("copy"u8)));

        byte[] dump = node.Do("DUMP", "k").Bytes;
        theirs.Send([.. Encoding.ASCII.GetBytes($"*5\r\n$7\r\nRESTORE\r\n$1\r\nk\r\n$1\r\n0\r\n${dump.Length}\r\n"), .. dump, .. "\r\n$7\r\nREPLACE\r\n"u8]);
        Assert.Equal("+OK\r\n"u8.ToArray(), theirs.ReadReply());
    }

    private static string[] Draw(Random random)
    {
        string Index() => random.Next(40) switch
        {
            0 => random.GetItems(["-1", "x", "", "+3", "02", "18446744073709551615", "18446744073709551616"], 1)[0],
            < 4 => $"{random.NextInt64(1L << random.Next(7, 62))}",
            < 10 => $"{random.Next(9000)}",
            _ => $"{random.Next(140)}",
        };
        string[] Some(string[] words, int max = 4) => random.GetItems(words, random.Next(1, max));
        string[] Maybe(params string[] words) => random.Next(2) == 0 ? words : [];
        string key = random.Next(40) == 0 ? "text" : random.Next(3) == 0 ? "ring" : "k";
        return random.Next(22) switch
        {
            0 or 1 => ["ARSET", key, Index(), .. Some(Values, 30)],
            2 => ["ARMSET", key, Index(), Some(Values)[0], Index(), .. Some(Values, 3)],
            3 => ["ARINSERT", key, .. Some(Values)],
            4 or 5 => ["ARRING", "ring", $"{random.GetItems([0, 5, 5, 5, 9, 70], 1)[0]}", .. Some(Values, 9)],
            6 => ["ARSEEK", key, $"{random.Next(2) * random.Next(80)}"],
            7 => ["ARDEL", key, Index(), .. Maybe(Index())],
            8 => ["ARDELRANGE", key, Index(), Index(), .. Maybe(Index(), Index())],
            9 => ["ARGET", key, Index()],
            10 => ["ARMGET", key, Index(), Index()],
            11 => ["ARGETRANGE", key, $"{random.Next(140)}", random.Next(9) == 0 ? "5000000" : $"{random.Next(140)}"],
            12 => ["ARSCAN", key, Index(), Index(), .. Maybe("LIMIT", $"{random.Next(5)}")],
            13 => ["ARLASTITEMS", key, $"{random.Next(-1, 12)}", .. Maybe("REV")],
            14 or 15 => [Some(["ARLEN", "ARCOUNT", "ARNEXT", "TYPE", "EXISTS"])[0], key],
            16 or 17 or 18 =>
                ["AROP", key, Index(), Index(), .. Some(["SUM", "MIN", "MAX", "AND", "OR", "XOR", "USED", "MATCH 12", "MATCH", "AVG"])[0].Split(' ')],
            19 => ["AROP", key, $"{random.Next(60, 64)}", $"{random.Next(60, 66)}", "SUM"],
            _ => ["ARGREP", key, Some(["-", "+", Index()])[0], Some(["-", "+", Index()])[0], .. Some(Predicates, 5).SelectMany(words => words.Split(' '))],
        };
    }
}
