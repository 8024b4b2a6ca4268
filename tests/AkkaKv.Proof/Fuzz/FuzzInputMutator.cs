using System.Text;

namespace AkkaKv.Proof.Fuzz;

/// <summary>Mutates fuzz inputs in ways that are likely to expose parser bugs.</summary>
internal static class FuzzInputMutator
{
    private const int LengthMax = 4096;

    private static readonly string[] Numbers =
        ["-1", "0", "1", "255", "256", "65535", "65536", "2147483647", "2147483648", "-2147483648", "4294967296", "9223372036854775807", "-9223372036854775808",
            "18446744073709551615", "1e308"];

    /// <summary>Returns a randomly mutated copy of a fuzz input.</summary>
    /// <param name="input">The fuzz input to mutate.</param>
    /// <param name="other">Another input, from which parts may be taken.</param>
    /// <param name="words">Tokens that a mutation may insert.</param>
    /// <param name="random">The source of randomness.</param>
    public static byte[] Mutate(byte[] input, byte[] other, IReadOnlyList<string> words, Random random)
    {
        var bytes = new List<byte>(input);
        for (int change = random.Next(1, 5); change > 0; change--)
        {
            Change(bytes, other, words, random);
        }

        return [.. bytes.Take(LengthMax)];
    }

    private static void Change(List<byte> bytes, byte[] other, IReadOnlyList<string> words, Random random)
    {
        if (bytes.Count == 0)
        {
            bytes.Add((byte)random.Next(256));
            return;
        }
        int at = random.Next(bytes.Count);
        int count = Math.Min(random.Next(1, 17), bytes.Count - at);
        switch (random.Next(9))
        {
            case 0:
                bytes[at] ^= (byte)(1 << random.Next(8));
                break;
            case 1:
                bytes[at] = (byte)random.Next(256);
                break;
            case 2:
                bytes[at] = (byte)(bytes[at] + random.Next(-3, 4));
                break;
            case 3:
                bytes.RemoveRange(at, count);
                break;
            case 4:
                bytes.InsertRange(at, bytes.GetRange(at, count));
                break;
            case 5:
                bytes.RemoveRange(at, bytes.Count - at);
                break;
            case 6 when other.Length > 0:
                int from = random.Next(other.Length);
                bytes.InsertRange(at, other.AsSpan(from, Math.Min(random.Next(1, 33), other.Length - from)).ToArray());
                break;
            case 7:
                bytes.InsertRange(at, Encoding.Latin1.GetBytes(Numbers[random.Next(Numbers.Length)]));
                break;
            default:
                bytes.InsertRange(at, Encoding.Latin1.GetBytes(words.Count == 0 ? "\0\xff" : words[random.Next(words.Count)]));
                break;
        }
    }
}
