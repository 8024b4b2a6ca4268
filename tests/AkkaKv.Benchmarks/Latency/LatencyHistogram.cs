using System.Numerics;

namespace AkkaKv.Benchmarks.Latency;

/// <summary>
/// A histogram of latencies in nanoseconds. Each bucket is about 1/128 of its value wide, so percentiles are accurate to one percent for any number of samples.
/// Adding a sample allocates nothing.
/// </summary>
internal sealed class LatencyHistogram
{
    // Each power-of-two range of latencies is divided into 2 to the power of this many histogram buckets.
    private const int SubBits = 7;
    private const int SubCount = 1 << SubBits;

    private readonly long[] _counts = new long[(64 - SubBits) * SubCount];

    /// <summary>The number of recorded latencies.</summary>
    public long Count { get; private set; }

    /// <summary>The exact maximum latency, in nanoseconds.</summary>
    public long Max { get; private set; }

    /// <summary>Records one latency.</summary>
    public void Add(long nanoseconds)
    {
        _counts[IndexOf(nanoseconds)]++;
        Count++;
        Max = Math.Max(Max, nanoseconds);
    }

    /// <summary>The latency at a percentile, given as a fraction from 0 to 1.</summary>
    public long Percentile(double share)
    {
        var left = (long)Math.Ceiling(share * Count);
        for (var index = 0; index < _counts.Length; index++)
        {
            left -= _counts[index];
            if (left <= 0)
            {
                return Math.Min(EndOf(index), Max);
            }
        }

        return Max;
    }

    private static int IndexOf(long value)
    {
        if (value < SubCount)
        {
            return (int)Math.Max(0, value);
        }

        var exponent = BitOperations.Log2((ulong)value) - SubBits;
        return (exponent * SubCount) + (int)(value >> exponent);
    }

    private static long EndOf(int index)
    {
        if (index < 2 * SubCount)
        {
            return index;
        }

        var exponent = (index / SubCount) - 1;
        return ((long)((index % SubCount) + SubCount + 1) << exponent) - 1;
    }
}
