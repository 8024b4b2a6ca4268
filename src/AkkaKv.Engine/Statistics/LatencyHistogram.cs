using System.Numerics;
using System.Runtime.CompilerServices;

namespace AkkaKv.Engine.Statistics;

/// <summary>
/// A histogram of one command's run times in nanoseconds. Each power of two is split into 16 equal buckets, giving about 6 percent precision. Times above one
/// second count as one second, as in Redis.
/// </summary>
public sealed class LatencyHistogram
{
    /// <summary>Every recorded time is below 2^(PowersMax - 1) ns.</summary>
    public const int PowersMax = 31;

    private const int ClassBits = 4;
    private const int Classes = 1 << ClassBits;
    private const long LongestNanoseconds = 1_000_000_000;

    // Redis's first reported bucket is 1024 ns. Bucket bounds match its HDR histograms with two significant digits.
    private const int FirstShownPower = 10;
    private const int RedisClassBits = 7;

    private readonly long[] _counts = new long[PowersMax * Classes];

    /// <summary>The number of recorded run times.</summary>
    public long Count { get; private set; }

    /// <summary>Adds a command's run time to the histogram.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Record(long nanoseconds)
    {
        _counts[ClassOf(Math.Clamp(nanoseconds, 0, LongestNanoseconds))]++;
        Count++;
    }

    /// <summary>The run time at the given percentile, in microseconds.</summary>
    public double PercentileMicroseconds(double percent)
    {
        long wanted = Math.Max(1, (long)Math.Ceiling(Count * percent / 100));
        long seen = 0;
        for (int i = 0; i < _counts.Length; i++)
        {
            seen += _counts[i];
            if (seen >= wanted)
            {
                return UpperBound(i) / 1000.0;
            }
        }

        return 0;
    }

    /// <summary>The cumulative counts up to 1, 2, 4, … microseconds, as in LATENCY HISTOGRAM. Buckets that add nothing are omitted.</summary>
    public IEnumerable<(long Microseconds, long Count)> Cumulative()
    {
        long seen = 0;
        long told = 0;
        int next = 0;
        for (int power = FirstShownPower; power < PowersMax && told < Count; power++)
        {
            for (; next < _counts.Length && (next < ClassOf(1L << power) || power == PowersMax - 1); next++)
            {
                seen += _counts[next];
            }

            if (seen > told)
            {
                told = seen;
                yield return (((1L << power) + (1L << (power - RedisClassBits)) - 1) / 1000, seen);
            }
        }
    }

    /// <summary>Adds each count to the element of <paramref name="sums"/> whose index is the smallest power of two, in nanoseconds, above its times.</summary>
    public void AddByPowerOfTwo(Span<long> sums)
    {
        for (int i = 0; i < _counts.Length; i++)
        {
            if (_counts[i] > 0)
            {
                sums[BitOperations.Log2((ulong)UpperBound(i)) + 1] += _counts[i];
            }
        }
    }

    private static int ClassOf(long nanoseconds)
    {
        if (nanoseconds < Classes)
        {
            return (int)nanoseconds;
        }

        int power = BitOperations.Log2((ulong)nanoseconds);
        return ((power - ClassBits + 1) << ClassBits) + (int)((nanoseconds >> (power - ClassBits)) & (Classes - 1));
    }

    private static long UpperBound(int index)
    {
        if (index < Classes)
        {
            return index;
        }

        int shift = (index >> ClassBits) - 1;
        return ((long)(Classes + (index & (Classes - 1)) + 1) << shift) - 1;
    }
}
