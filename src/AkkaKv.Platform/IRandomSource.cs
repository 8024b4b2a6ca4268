namespace AkkaKv.Platform;

/// <summary>A machine's source of random numbers. Outside the simulator the numbers are fit for secrets. Safe from any thread.</summary>
public interface IRandomSource
{
    /// <summary>Fills the span with random bytes.</summary>
    void Fill(Span<byte> bytes);
}

/// <summary>Derives random numbers, byte arrays and strings from an <see cref="IRandomSource"/>.</summary>
public static class RandomSourceExtensions
{
    /// <summary>64 random bits.</summary>
    public static ulong NextUInt64(this IRandomSource random)
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        random.Fill(bytes);
        return BitConverter.ToUInt64(bytes);
    }

    /// <summary>A random integer from 0 up to <paramref name="bound"/>, which is excluded.</summary>
    public static int Next(this IRandomSource random, int bound) => (int)(random.NextUInt64() % (ulong)bound);

    /// <summary>A random number from 0 up to 1, which is excluded.</summary>
    public static double NextDouble(this IRandomSource random) => (random.NextUInt64() >> 11) / (double)(1UL << 53);

    /// <summary>A new array of random bytes.</summary>
    public static byte[] NextBytes(this IRandomSource random, int count)
    {
        var bytes = new byte[count];
        random.Fill(bytes);
        return bytes;
    }

    /// <summary>A random string of lowercase hexadecimal digits, whose length must be even.</summary>
    public static string NextHex(this IRandomSource random, int digits) => Convert.ToHexStringLower(random.NextBytes(digits / 2));

    /// <summary>Puts the items into a random order.</summary>
    public static void Shuffle<T>(this IRandomSource random, Span<T> items)
    {
        for (var last = items.Length - 1; last > 0; last--)
        {
            var other = random.Next(last + 1);
            (items[last], items[other]) = (items[other], items[last]);
        }
    }
}
