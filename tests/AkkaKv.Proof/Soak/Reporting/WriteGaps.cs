using AkkaKv.Proof.Soak.Watching;

namespace AkkaKv.Proof.Soak.Reporting;

/// <summary>A time without any acknowledged write.</summary>
/// <param name="FromUs">The last acknowledgement before it.</param>
/// <param name="ToUs">The first one after it, or the end of the load.</param>
/// <param name="StoodStillUs">For how much of the gap the whole machine was stalled.</param>
internal readonly record struct WriteGap(long FromUs, long ToUs, long StoodStillUs = 0)
{
    /// <summary>The gap's length in milliseconds, excluding machine stalls.</summary>
    public long Ms => (ToUs - FromUs - StoodStillUs) / 1000;
}

/// <summary>Finds the periods without any acknowledged write.</summary>
internal static class WriteGaps
{
    /// <summary>The longest gaps, the longest first.</summary>
    /// <param name="acknowledged">When writes were acknowledged.</param>
    /// <param name="endUs">The end of the load: nothing acknowledged before it is a gap too.</param>
    /// <param name="standstills">When the whole machine stood still.</param>
    /// <param name="count">How many are wanted.</param>
    public static IReadOnlyList<WriteGap> Longest(IEnumerable<long> acknowledged, long endUs, IReadOnlyList<MachineStall> standstills, int count)
    {
        long[] times = [.. acknowledged.Order(), endUs];
        return [.. times.Zip(times.Skip(1), Between).OrderByDescending(gap => gap.Ms).Take(count)];

        WriteGap Between(long one, long next)
        {
            next = Math.Max(one, next);
            return new WriteGap(one, next, standstills.Sum(standstill => standstill.Within(one, next)));
        }
    }
}
