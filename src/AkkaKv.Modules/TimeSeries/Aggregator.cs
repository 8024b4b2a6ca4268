using System.Text;

namespace AkkaKv.Modules.TimeSeries;

/// <summary>How the samples of a bucket become one value. The numbers are those of RDB files.</summary>
internal enum Aggregator : byte
{
    None,
    Min,
    Max,
    Sum,
    Average,
    Count,
    First,
    Last,
    Range,
    PopulationDeviation,
    SampleDeviation,
    PopulationVariance,
    SampleVariance,
    TimeWeightedAverage,
    CountNaN,
    CountAll,
}

/// <summary>The names of the aggregators in commands.</summary>
internal static class AggregatorNames
{
    private static readonly string[] Names =
        ["", "min", "max", "sum", "avg", "count", "first", "last", "range", "std.p", "std.s", "var.p", "var.s", "twa", "countnan", "countall"];

    public static string Of(Aggregator aggregator) => Names[(int)aggregator];

    /// <summary>Finds an aggregator by its name in any case; <see cref="Aggregator.None"/> if there is none.</summary>
    public static Aggregator Find(ReadOnlySpan<byte> name)
    {
        var index = Names.Length - 1;
        while (index > 0 && !Ascii.EqualsIgnoreCase(name, Names[index]))
        {
            index--;
        }

        return (Aggregator)index;
    }
}

/// <summary>Divides time into buckets of equal length. A bucket is cut off at 0 and at the greatest time.</summary>
/// <param name="DurationMs">The length of a bucket, at least 1.</param>
/// <param name="Alignment">A time at which a bucket starts.</param>
internal readonly record struct BucketGrid(long DurationMs, long Alignment)
{
    /// <summary>Adds two times that are not negative, and stops at the greatest time.</summary>
    public static long Add(long time, long milliseconds) => time + Math.Min(milliseconds, long.MaxValue - time);

    public long StartOf(long time) => Math.Max(0, time - OffsetOf(time));

    /// <summary>The last time in the bucket of a time.</summary>
    public long LastOf(long time) => Add(time, DurationMs - 1 - OffsetOf(time));

    /// <summary>The start of the next bucket.</summary>
    public long EndOf(long time) => Add(LastOf(time), 1);

    private long OffsetOf(long time) => (time - Alignment) % DurationMs is var offset && offset < 0 ? offset + DurationMs : offset;
}
