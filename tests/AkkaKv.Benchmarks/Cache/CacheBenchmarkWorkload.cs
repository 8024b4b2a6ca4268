using System.Text;
using System.Text.Unicode;

namespace AkkaKv.Benchmarks.Cache;

/// <summary>
/// The cache workload, as a numbered list of requests that is the same for every server: alternating reads and writes, skewed key popularity, values of a few
/// bytes to 16 KB, and expiries of a second to a minute. The most popular 2 % of the keys do not expire.
/// </summary>
/// <param name="scale">Multiplier of the value sizes.</param>
internal sealed class CacheBenchmarkWorkload(int scale)
{
    private const int Keys = 1_000_000;
    private const int ValueMax = 16 * 1024;

    private readonly byte[] _value = Encoding.ASCII.GetBytes(new string('x', ValueMax * scale));

    /// <summary>Whether the request with this number is a write.</summary>
    public static bool IsWrite(long number) => (number & 1) == 0;

    /// <summary>Writes the request with this number to the stream.</summary>
    public void Write(Stream target, long number)
    {
        var random = Mix((ulong)number);
        var popularity = (random >> 11) * (1.0 / (1UL << 53));
        var key = (int)(Keys * popularity * popularity * popularity);
        Span<byte> text = stackalloc byte[96];
        int length;
        if (!IsWrite(number))
        {
            Utf8.TryWrite(text, $"*2\r\n$3\r\nGET\r\n$11\r\nkey:{key:D7}\r\n", out length);
            target.Write(text[..length]);
            return;
        }

        var size = SizeOf(key) * scale;
        var expires = key >= Keys / 50;
        Utf8.TryWrite(text, $"*{(expires ? 5 : 3)}\r\n$3\r\nSET\r\n$11\r\nkey:{key:D7}\r\n${size}\r\n", out length);
        target.Write(text[..length]);
        target.Write(_value.AsSpan(0, size));
        if (!expires)
        {
            target.Write("\r\n"u8);
            return;
        }

        var seconds = 1 + (Mix(random) % 60);
        Utf8.TryWrite(text, $"\r\n$2\r\nEX\r\n${(seconds < 10 ? 1 : 2)}\r\n{seconds}\r\n", out length);
        target.Write(text[..length]);
    }

    /// <summary>Each key has a fixed value size: 70 % are small, and 5 % are large.</summary>
    private static int SizeOf(int key)
    {
        var random = Mix((ulong)key + 0x5EED);
        var part = (int)(random >> 40);
        return (random % 20) switch
        {
            < 14 => 16 + (part % 240),
            < 19 => 256 + (part % 1792),
            _ => 2048 + (part % (ValueMax - 2048)),
        };
    }

    /// <summary>Hashes a number with SplitMix64.</summary>
    private static ulong Mix(ulong value)
    {
        value += 0x9E3779B97F4A7C15;
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }
}
