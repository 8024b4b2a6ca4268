using System.Globalization;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Tests DUMP and RESTORE against a real redis-server: their options and errors, and transferring values of every type in both directions.</summary>
public sealed class SerializationDifferentialTests
{
    private const int CommandsPerSeed = 800;
    private const int ValuesPerSeed = 60;

    public static TheoryData<int, int> Seeds => DifferentialTestHelpers.Seeds;

    [RequiresProgramTheory("redis-server")]
    [MemberData(nameof(Seeds))]
    public void Replies_propagation_and_data_are_those_of_redis_server(int seed, int respVersion)
    {
        byte[][] payloads;
        using (ReferenceRedisServer redis = new())
        {
            using RawConnection connection = redis.Connect();
            payloads = [.. RandomValues(new Random(seed), 12).SelectMany(value => Dump(connection, value))];
        }

        DifferentialTestHelpers.Run(seed, respVersion, CommandsPerSeed, DumpRestoreCommandGenerators.All(payloads), ["TYPE"]);
    }

    [RequiresProgramTheory("redis-server")]
    [MemberData(nameof(Seeds))]
    public void Values_of_every_type_round_trip_from_Redis_through_AkkaKv_unchanged(int seed, int respVersion)
    {
        using ReferenceRedisServer redis = new();
        using RawConnection connection = redis.Connect();
        using EngineUnderTest engine = new();
        engine.Execute(DifferentialTestCommand.Of("HELLO", respVersion.ToString(CultureInfo.InvariantCulture)));
        foreach (DifferentialTestCommand[] value in RandomValues(new Random(seed), ValuesPerSeed))
        {
            byte[] payload = Dump(connection, value)[0];
            string expected = Text(connection.Execute([DifferentialTestCommand.Of("DEBUG", "DIGEST-VALUE", "key")])[0]);
            Assert.Equal(
                "+OK\r\n",
                Text(
                    engine.Execute(new DifferentialTestCommand(
                        [.. DifferentialTestCommand.Of("RESTORE", "key", "0").Arguments, payload, .. DifferentialTestCommand.Of("REPLACE").Arguments]))));
            Assert.Equal(expected, Text(engine.Execute(DifferentialTestCommand.Of("DEBUG", "DIGEST-VALUE", "key"))));
            Assert.Equal(
                Text(connection.Execute([DifferentialTestCommand.Of("OBJECT", "ENCODING", "key")])[0]),
                Text(engine.Execute(DifferentialTestCommand.Of("OBJECT", "ENCODING", "key"))));

            byte[] back = Content(engine.Execute(DifferentialTestCommand.Of("DUMP", "key")));
            Assert.Equal("+OK\r\n",
                Text(
                    connection.Execute([new DifferentialTestCommand(
                        [.. DifferentialTestCommand.Of("RESTORE", "back", "0").Arguments, back, .. DifferentialTestCommand.Of("REPLACE").Arguments])])[0]));
            Assert.Equal(expected, Text(connection.Execute([DifferentialTestCommand.Of("DEBUG", "DIGEST-VALUE", "back")])[0]));
        }
    }

    /// <summary>Generates command sequences that each store a value of some type and random size under the key named "key".</summary>
    private static IEnumerable<DifferentialTestCommand[]> RandomValues(Random random, int count)
    {
        for (int number = 0; number < count; number++)
        {
            int size = random.Next(4) == 0 ? random.Next(1, 700) : random.Next(1, 20);
            string[] texts = [.. Enumerable.Range(0, size).Select(_ => Value(random))];
            yield return (number % 7) switch
            {
                0 => [DifferentialTestCommand.Of("SET", "key", texts[0])],
                1 => [DifferentialTestCommand.Of(["RPUSH", "key", .. texts])],
                2 => [DifferentialTestCommand.Of(["SADD", "key", .. texts])],
                3 => [DifferentialTestCommand.Of(["SADD", "key", .. texts.Select(_ => $"{random.NextInt64(-1L << random.Next(1, 62), 1L << 62)}")])],
                4 => [DifferentialTestCommand.Of(["HSET", "key", .. texts.SelectMany(text => new[] { Value(random), text })])],
                5 => [DifferentialTestCommand.Of(["ZADD", "key", .. texts.SelectMany(text => new[] { Score(random), text })])],
                _ =>
                [
                    .. texts.Select((text, index) => DifferentialTestCommand.Of(
                        "XADD", "key", $"{index + 1}-{random.Next(9)}", index % 9 == 0 ? text : "name", Value(random))),
                    DifferentialTestCommand.Of("XDEL", "key", "1-0", "2-1", "3-3"),
                    DifferentialTestCommand.Of("XGROUP", "CREATE", "key", "group", "0"),
                    DifferentialTestCommand.Of("XREADGROUP", "GROUP", "group", "consumer", "COUNT", $"{random.Next(1, 9)}", "STREAMS", "key", ">"),
                    DifferentialTestCommand.Of("XREADGROUP", "GROUP", "group", "other", "COUNT", $"{random.Next(1, 9)}", "STREAMS", "key", ">"),
                ],
            };
        }
    }

    private static byte[][] Dump(RawConnection connection, DifferentialTestCommand[] value)
    {
        List<byte[]> replies = connection.Execute([DifferentialTestCommand.Of("DEL", "key"), .. value, DifferentialTestCommand.Of("DUMP", "key")]);
        Assert.DoesNotContain(replies.Take(replies.Count - 1), reply => reply[0] == '-' && !Text(reply).Contains("smaller", StringComparison.Ordinal));
        return [Content(replies[^1])];
    }

    private static string Value(Random random) => random.Next(6) switch
    {
        0 => random.Next(-300, 300).ToString(CultureInfo.InvariantCulture),
        1 => random.NextInt64().ToString(CultureInfo.InvariantCulture),
        2 => new string((char)('a' + random.Next(26)), random.Next(100)),
        3 => Encoding.Latin1.GetString([.. Enumerable.Range(0, random.Next(20)).Select(_ => (byte)random.Next(256))]),
        _ => $"element:{random.Next(1000)}",
    };

    private static string Score(Random random) => random.Next(6) switch
    {
        0 => "inf",
        1 => "-inf",
        2 => random.Next(-100, 100).ToString(CultureInfo.InvariantCulture),
        3 => random.NextInt64().ToString(CultureInfo.InvariantCulture),
        _ => (random.NextDouble() * Math.Pow(10, random.Next(-20, 20))).ToString("R", CultureInfo.InvariantCulture),
    };

    /// <summary>The content of a bulk reply.</summary>
    private static byte[] Content(byte[] reply)
    {
        Assert.Equal((byte)'$', reply[0]);
        return reply[(Array.IndexOf(reply, (byte)'\n') + 1)..^2];
    }

    private static string Text(byte[] reply) => Encoding.Latin1.GetString(reply);
}
