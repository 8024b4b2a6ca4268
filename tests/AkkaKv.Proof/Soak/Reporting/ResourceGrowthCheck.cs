using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Soak.Watching;

namespace AkkaKv.Proof.Soak.Reporting;

/// <summary>The memory and handle counts of one run of a process, measured after warm-up and again at the end.</summary>
internal sealed record ProcessResourceGrowth(
    string Name, int Start, TimeSpan Age, long ResidentKbEarly, long ResidentKbLate, int HandlesEarly, int HandlesLate);

/// <summary>Detects leaks by checking whether a process's memory or open handles keep growing during a soak run.</summary>
internal static class ResourceGrowthCheck
{
    /// <summary>Allowed growth in handles after warm-up, because connections come and go.</summary>
    public const int HandlesMax = 100;

    /// <summary>
    /// The allowed growth of a process's resident memory, in kilobytes. It leaves room for the stored data and for memory that the runtime has not released
    /// yet.
    /// </summary>
    public const long ResidentKbMax = 200 * 1024;

    private const long WarmUs = 20_000_000;

    /// <summary>Computes the growth in memory and handles for each process run. Runs with too few samples after warm-up are left out.</summary>
    public static IReadOnlyList<ProcessResourceGrowth> Of(IEnumerable<ResourceSample> samples)
    {
        var growth = new List<ProcessResourceGrowth>();
        foreach (var start in samples.GroupBy(sample => (sample.Name, sample.Start)))
        {
            ResourceSample[] all = [.. start.OrderBy(sample => sample.AtUs)];
            ResourceSample[] warm = [.. all.Where(sample => sample.AtUs - all[0].AtUs >= WarmUs)];
            if (warm.Length < 2)
            {
                continue;
            }

            // Use the minimum of several samples at each end, so that a brief peak does not count as growth.
            int few = Math.Min(5, warm.Length / 2);
            growth.Add(new ProcessResourceGrowth(start.Key.Name, start.Key.Start, TimeSpan.FromMicroseconds(all[^1].AtUs - all[0].AtUs),
                warm.Take(few).Min(sample => sample.ResidentKb), warm.TakeLast(few).Min(sample => sample.ResidentKb),
                warm.Take(few).Min(sample => sample.Handles), warm.TakeLast(few).Min(sample => sample.Handles)));
        }
        return growth;
    }

    /// <summary>A violation for each resource that grew beyond its limit.</summary>
    public static IEnumerable<ConsistencyViolation> Violations(IEnumerable<ProcessResourceGrowth> growth)
    {
        foreach (ProcessResourceGrowth process in growth)
        {
            if (process.HandlesLate - process.HandlesEarly > HandlesMax)
            {
                yield return new ConsistencyViolation(
                    "handles", process.Name, $"{process.HandlesEarly} grew to {process.HandlesLate} in {process.Age.TotalSeconds:0} s");
            }

            if (process.ResidentKbLate - process.ResidentKbEarly > ResidentKbMax)
            {
                yield return new ConsistencyViolation("memory", process.Name,
                    $"{process.ResidentKbEarly / 1024} MB grew to {process.ResidentKbLate / 1024} MB in {process.Age.TotalSeconds:0} s");
            }
        }
    }
}
