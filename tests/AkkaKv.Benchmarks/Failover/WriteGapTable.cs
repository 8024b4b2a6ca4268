using System.Globalization;

namespace AkkaKv.Benchmarks.Failover;

/// <summary>The longest gap between two acknowledged writes in each trial, as a line of a table.</summary>
internal static class WriteGapTable
{
    public static void WriteHeader()
    {
        Console.WriteLine("| the master | with | trials | min, ms | median | p99 | max | phases of the median trial, ms |");
        Console.WriteLine("|--|--|--:|--:|--:|--:|--:|--|");
    }

    /// <param name="kind">How the masters failed.</param>
    /// <param name="system">The system that ran the failovers.</param>
    /// <param name="trials">
    /// For each failover trial, the longest gap between acknowledged writes, and the failover phases that the leading sentinel logged.
    /// </param>
    public static void WriteLine(FailoverKind kind, string system, List<(double GapMs, string Phases)> trials)
    {
        trials.Sort((one, other) => one.GapMs.CompareTo(other.GapMs));
        var p99 = trials[Math.Min(trials.Count - 1, (int)Math.Ceiling(trials.Count * 0.99) - 1)].GapMs;
        var median = trials[trials.Count / 2];
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"| {kind.ToString().ToLowerInvariant()} | {system} | {trials.Count} | {trials[0].GapMs:F0} | {median.GapMs:F0} | {p99:F0} | {trials[^1].GapMs:F0} "
                + $"| {median.Phases} |"));
    }
}
