using AkkaKv.Proof.Soak.Watching;

namespace AkkaKv.Proof.Soak.Reporting;

/// <summary>A time without any acknowledged write.</summary>
/// <param name="FromUs">The time of the last acknowledged write before the gap, in microseconds.</param>
/// <param name="ToUs">The time of the first acknowledged write after the gap, or the end of the load, in microseconds.</param>
/// <param name="StoodStillUs">How long the whole machine was stalled during the write outage, in microseconds.</param>
internal readonly record struct WriteOutagePeriod(long FromUs, long ToUs, long StoodStillUs = 0)
{
    /// <summary>The gap's length in milliseconds, excluding machine stalls.</summary>
    public long Ms => (ToUs - FromUs - StoodStillUs) / 1000;
}

/// <summary>Finds the periods without any acknowledged write.</summary>
internal static class WriteOutageFinder
{
    /// <summary>Finds the longest gaps between acknowledged writes, longest first.</summary>
    /// <param name="acknowledged">When writes were acknowledged.</param>
    /// <param name="endUs">The time at which the load ended. The period from the last acknowledged write until then counts as a gap too.</param>
    /// <param name="standstills">The periods in which the whole machine was stalled.</param>
    /// <param name="count">The number of gaps to return.</param>
    public static IReadOnlyList<WriteOutagePeriod> Longest(IEnumerable<long> acknowledged, long endUs, IReadOnlyList<MachineStall> standstills, int count)
    {
        long[] times = [.. acknowledged.Order(), endUs];
        return [.. times.Zip(times.Skip(1), Between).OrderByDescending(gap => gap.Ms).Take(count)];

        WriteOutagePeriod Between(long one, long next)
        {
            next = Math.Max(one, next);
            return new WriteOutagePeriod(one, next, standstills.Sum(standstill => standstill.Within(one, next)));
        }
    }
}
