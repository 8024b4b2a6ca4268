using System.Text;
using System.Text.Json.Nodes;

namespace AkkaKv.Tests.Keyspace.Json;

/// <summary>Generates random JSON values, favouring the lengths and numbers at which the internal binary encoding switches format.</summary>
internal static class RandomJson
{
    private static readonly int[] Lengths = [0, 1, 7, 8, 9, 30, 126, 127, 128, 600];
    private static readonly int[] LongLengths = [4090, 4096, 5000, 65_535, 65_536];
    private static readonly long[] Integers = [0, 63, 64, -1, short.MaxValue, short.MinValue, int.MaxValue, int.MinValue, long.MaxValue, long.MinValue];
    private static readonly string[] Letters = ["a", "b", "c", "d", " ", "\"", "\\", "/", "\n", "\0", "\u001f", "\u007f", "é", "€", "😀"];

    /// <summary>Generates a random JSON value that contains about <paramref name="size"/> scalars.</summary>
    public static JsonNode? Value(Random random, int size)
    {
        if (size <= 1 && random.Next(8) > 0)
        {
            return Scalar(random);
        }

        var count = size <= 1 ? 0 : random.Next(2) == 0 ? size : random.Next(1, Math.Min(size, 6));
        var children = Enumerable.Range(0, count).Select(_ => Value(random, (size - 1) / count));
        if (random.Next(2) == 0)
        {
            return new JsonArray([.. children]);
        }

        var members = new JsonObject();
        foreach (var child in children)
        {
            members[Name(random)] = child;
        }

        return members;
    }

    public static string Name(Random random) => random.Next(10) == 0 ? Text(random) : $"n{random.Next(100_000)}";

    public static string Text(Random random)
    {
        if (random.Next(200) == 0)
        {
            return new string('x', LongLengths[random.Next(LongLengths.Length)]);
        }

        var length = Lengths[random.Next(Lengths.Length)];
        return random.Next(2) == 0 ? new string('y', length) : new StringBuilder().AppendJoin("", random.GetItems(Letters, length % 20)).ToString();
    }

    private static JsonNode? Scalar(Random random) => random.Next(9) switch
    {
        0 => null,
        1 => random.Next(2) == 0,
        2 => Integers[random.Next(Integers.Length)],
        3 => random.NextInt64() >> random.Next(64),
        4 => ulong.MaxValue - (ulong)random.Next(1000),
        5 => JsonNode.Parse($"{random.Next(-999, 999)}.{new string('0', random.Next(9))}{random.Next(1000)}"),
        6 => BitConverter.Int64BitsToDouble(random.NextInt64()) is var number && double.IsFinite(number) ? JsonNode.Parse($"{number:E16}") : 0,
        _ => Text(random),
    };
}
