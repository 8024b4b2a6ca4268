using System.Globalization;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Replication;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Compares AkkaKv's vector sets with those of a real Redis 8.8. The two servers build different HNSW graphs, so only exact searches are compared.
/// </summary>
public sealed class VectorSetDifferentialTests
{
    private const int Dimensions = 12;

    /// <summary>The tolerance for comparing numbers in the two servers' replies. It is about the precision lost by quantising a vector component.</summary>
    private const double Tolerance = 0.01;

    private static readonly (string Key, string Before, string After)[] Sets =
        [("q8", "", ""), ("f32", "", "NOQUANT M 4"), ("bin", "", "BIN"), ("reduced", "REDUCE 5", "NOQUANT")];

    private static readonly string[] Operands = [".n", ".s", ".a", ".z", ".missing", "1", "-2", "2.5", "'x'", "'xy'", "\"3\"", "[1, 'xy', 3]",
        "(.n % 2)", "(!.s)"];
    private static readonly string[] Operators = ["and", "||", "==", "!=", "<", ">=", "in", "+", "-", "*", "/", "**"];

    private static readonly string[] Mistakes =
        ["x", "0", "-1", "1000001", "[e1", "(", "+", "RAW", "BIN", "M", "EF", "REDUCE", "FP32", "COUNT", "FILTER", "EPSILON", "FILTER-EF", "plain", "none"];

    [RequiresProgramTheory(ReferenceServer.Redis88Server)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Random_commands_get_the_replies_of_Redis_and_the_sets_can_be_restored_both_ways(int version)
    {
        using var redis = new ReferenceRedisServer(ReferenceServer.Redis88);
        await using var node = await InProcessNode.StartAsync();
        using RawConnection theirs = redis.Connect(), ours = new(node.Port);
        foreach (var connection in (RawConnection[])[theirs, ours])
        {
            connection.Ask("HELLO", $"{version}");
            connection.Ask("SET", "plain", "x");
        }

        var names = theirs.Ask("COMMAND", "LIST", "FILTERBY", "MODULE", "vectorset").Items.Select(name => name.Text).ToArray();
        Assert.Equal(13, names.Length);
        Assert.Equal(Descriptions(theirs, names), Descriptions(ours, names));
        var random = new Random(version);
        for (var step = 0; step < 700; step++)
        {
            var request = random.Next(2) == 0 ? Write(random) : Read(random);
            if (random.Next(6) == 0)
            {
                request = Spoil(request, random);
            }

            AssertAlike(theirs, ours, request);
        }

        foreach (var (from, to) in ((RawConnection, RawConnection)[])[(theirs, ours), (ours, theirs)])
        {
            foreach (var (key, _, _) in Sets)
            {
                Assert.Equal("OK", to.Ask("RESTORE", key, "0", Encoding.Latin1.GetString(from.Ask("DUMP", key).Bytes), "REPLACE").Text);
            }

            for (var step = 0; step < 50; step++)
            {
                AssertAlike(theirs, ours, Write(random));
            }

            AssertSameSets(theirs, ours);
        }
    }

    [RequiresProgramTheory(ReferenceServer.Redis88Server)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_replica_gets_the_sets_by_the_snapshot_and_by_the_stream(bool isRedisMaster)
    {
        using var redis = new ReferenceRedisServer(ReferenceServer.Redis88, "--repl-diskless-sync-delay", "0");
        await using var node = await InProcessNode.StartAsync();
        var (masterPort, replicaPort) = isRedisMaster ? (redis.Port, node.Port) : (node.Port, redis.Port);
        using RawConnection master = new(masterPort), replica = new(replicaPort);
        var random = new Random(1);

        Fill();
        replica.Ask("REPLICAOF", "127.0.0.1", $"{masterPort}");
        Assert.Equal(1, master.Ask("WAIT", "1", "15000").Integer);
        Fill();
        master.Ask("RESTORE", "q8", "0", Encoding.Latin1.GetString(master.Ask("DUMP", "q8").Bytes), "REPLACE");

        Assert.Equal(1, master.Ask("WAIT", "1", "15000").Integer);
        AssertSameSets(master, replica);
        Assert.Equal("1", await RespConnection.InfoAsync(masterPort, "stats", "sync_full"));

        void Fill()
        {
            for (var step = 0; step < 200; step++)
            {
                var request = Write(random);

                // Redis does not propagate a VADD of an element that exists.
                if (isRedisMaster && request[0] == "VADD")
                {
                    master.Ask("VREM", request[1], request.First(word => word.StartsWith('e')));
                }

                Assert.False(master.Ask(request).IsError);
            }
        }
    }

    private static string[] Words(string line) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static string Element(Random random) => $"e{random.Next(30)}";

    private static string[] Vector(Random random)
    {
        var values = Enumerable.Range(0, Dimensions).Select(_ => random.NextSingle() - 0.5f).ToArray();
        return random.Next(2) == 0
            ? ["FP32", Encoding.Latin1.GetString([.. values.SelectMany(BitConverter.GetBytes)])]
            : ["VALUES", $"{Dimensions}", .. values.Select(value => value.ToString(CultureInfo.InvariantCulture))];
    }

    private static string Attributes(Random random) => random.Next(8) == 0
        ? "{\"n\": 1, broken"
        : $$"""{"n": {{random.Next(-2, 4)}}, "o": {"s": 1}, "s": "{{"xy3"[random.Next(3)..][..^random.Next(2)]}}", "a": [{{random.Next(4)}}, "x", true], "z": null}""";

    private static string[] Write(Random random)
    {
        var (key, before, after) = Sets[random.Next(Sets.Length)];

        // Never send VADD with both SETATTR and CAS, because Redis then omits the element from its count of attributes.
        string[] options = random.Next(2) == 0 ? ["SETATTR", Attributes(random)] : Words(random.Next(4) == 0 ? "CAS EF 50" : "");
        return random.Next(6) switch
        {
            0 => ["VREM", key, Element(random)],
            1 => ["VSETATTR", key, Element(random), random.Next(3) == 0 ? "" : Attributes(random)],
            _ => ["VADD", key, .. Words(before), .. Vector(random), Element(random), .. Words(after), .. options],
        };
    }

    private static string[] Read(Random random)
    {
        var key = Sets[random.Next(Sets.Length)].Key;
        var filter = Operands[random.Next(Operands.Length)] + string.Concat(
            Enumerable.Range(0, random.Next(4)).Select(_ => $" {Operators[random.Next(Operators.Length)]} {Operands[random.Next(Operands.Length)]}"));
        string[] query = random.Next(3) == 0 ? ["ELE", Element(random)] : Vector(random);
        return random.Next(14) switch
        {
            0 => [random.Next(2) == 0 ? "VCARD" : "VDIM", key],
            1 => ["VINFO", key],
            2 => [random.Next(2) == 0 ? "VISMEMBER" : "VGETATTR", key, Element(random)],
            3 => ["VEMB", key, Element(random)],
            4 => ["VEMB", key == "q8" ? key : "bin", Element(random), "RAW"],
            5 => ["VRANGE", key, random.Next(3) == 0 ? "-" : "[" + Element(random), random.Next(3) == 0 ? "+" : "(" + Element(random), $"{random.Next(-1, 9)}"],
            6 => ["VRANDMEMBER", key, "100"],
            7 => ["VSIM", key == "bin" ? "f32" : key, .. query, "TRUTH", "COUNT", "3", "NOTHREAD"],
            8 => ["VSIM", key, .. query, "TRUTH", "COUNT", "100", "EPSILON", "0.437", "WITHATTRIBS"],
            _ => ["VSIM", key, .. query, "TRUTH", "COUNT", "100", "WITHSCORES", .. Words(random.Next(2) == 0 ? "WITHATTRIBS" : ""), "FILTER", filter],
        };
    }

    /// <summary>Corrupts a request by appending or substituting a bad argument, but never so that it becomes a valid request with a random reply.</summary>
    private static string[] Spoil(string[] request, Random random)
    {
        var mistake = Mistakes[random.Next(Mistakes.Length)];
        var at = random.Next(1, request.Length);
        var isRandom = request[0] == "VRANDMEMBER" || (request[0] == "VSIM" && request[1] == "bin");
        return isRandom || random.Next(2) == 0 ? [.. request, mistake] : [.. request[..at], mistake, .. request[(at + 1)..]];
    }

    private static void AssertSameSets(RawConnection expected, RawConnection actual)
    {
        foreach (var (key, _, _) in Sets)
        {
            var elements = expected.Ask("VRANGE", key, "-", "+").Items;
            Assert.NotEmpty(elements);
            AssertAlike(expected, actual, ["VINFO", key]);
            AssertAlike(expected, actual, ["VSIM", key, "ELE", elements[0].Text, "COUNT", "100", "WITHSCORES", "WITHATTRIBS", "TRUTH"]);
            foreach (var element in elements)
            {
                AssertAlike(expected, actual, ["VEMB", key, element.Text]);
            }

            Assert.All(
                (RawConnection[])[expected, actual], server => Assert.Equal(5, server.Ask("VSIM", key, "ELE", elements[0].Text, "COUNT", "5").Items.Count));
        }
    }

    /// <summary>Returns COMMAND INFO for the vector set commands, without the ACL categories, because Redis assigns them none.</summary>
    private static string[] Descriptions(RawConnection connection, string[] names)
    {
        const int Categories = 6;
        return [.. connection.Ask(["COMMAND", "INFO", .. names]).Items.Select(command =>
            string.Join(' ', command.Items.Where((_, index) => index != Categories)))];
    }

    private static void AssertAlike(RawConnection expected, RawConnection actual, string[] request)
    {
        var (theirs, ours) = (expected.Ask(request), actual.Ask(request));
        var (left, right) = (Comparable(request, theirs), Comparable(request, ours));
        Assert.True(theirs.Kind == ours.Kind && AreAlike(left, right), $"{string.Join(' ', request)}\nexpected {theirs}\nactual   {ours}");
    }

    /// <summary>
    /// Normalises a reply for comparison: drops the parts that depend on the HNSW graph, and the order of elements whose scores may be equal.
    /// </summary>
    private static IReadOnlyList<RespValue> Comparable(string[] request, RespValue reply)
    {
        if (reply.Kind is not (RespKind.Array or RespKind.Map))
        {
            return [reply];
        }

        var extras = request.Count(word => word is "WITHSCORES" or "WITHATTRIBS");
        return request[0] switch
        {
            "VINFO" => [.. reply.Items.Chunk(2).Where(pair => pair[0].Text is not ("max-level" or "vset-uid" or "hnsw-max-node-uid")).SelectMany(pair => pair)],
            "VRANDMEMBER" => ByName(1),
            "VSIM" when request.Contains("100") => ByName(reply.Kind == RespKind.Map ? 2 : 1 + extras),
            _ => reply.Items,
        };

        RespValue[] ByName(int width) => [.. reply.Items.Chunk(width).OrderBy(result => result[0].Text, StringComparer.Ordinal).SelectMany(result => result)];
    }

    private static bool AreAlike(IReadOnlyList<RespValue> left, IReadOnlyList<RespValue> right) => left.Count == right.Count && left.Zip(right).All(pair =>
    {
        var (one, other) = pair;
        return one.Kind == other.Kind && (one.ToString() == other.ToString() || one.Kind switch
        {
            RespKind.Array => AreAlike(one.Items, other.Items),
            RespKind.Bulk or RespKind.Double => Math.Abs(NumberOf(one) - NumberOf(other)) <= Tolerance,
            _ => false,
        });
    });

    private static double NumberOf(RespValue value) => double.TryParse(value.Text, CultureInfo.InvariantCulture, out var number) ? number : double.NaN;
}
