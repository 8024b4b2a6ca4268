using System.Text;
using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Histories;

namespace AkkaKv.Proof.Soak.Reporting;

/// <summary>The report of a run in Markdown.</summary>
internal static class MarkdownReport
{
    private const int ViolationsShown = 100;

    /// <summary>Formats the whole soak report as Markdown.</summary>
    public static string Write(SoakOptions options, SoakResult result)
    {
        var text = new StringBuilder(Summary(options, result));
        Table(text, "Longest times without an acknowledged write through the router", ["from", "to", "ms", "and the machine stood still, ms"],
            result.Gaps.Select(gap => (string[])[RunClock.Show(gap.FromUs), RunClock.Show(gap.ToUs), $"{gap.Ms}", $"{gap.StoodStillUs / 1000}"]));
        Table(text, "Errors that clients saw", ["route and error", "times"],
            result.Errors.OrderByDescending(error => error.Value).Select(error => (string[])[error.Key, $"{error.Value}"]));
        Table(text, "Promises to single clients, whoever was master", ["promise", "times kept"],
            result.Kept.OrderBy(kept => kept.Key, StringComparer.Ordinal).Select(kept => (string[])[kept.Key, $"{kept.Value}"]));
        Table(text, options.IsAsynchronous
            ? "Replacements of the master (asynchronous replication may lose what was acknowledged within)"
            : "Replacements of the master", ["from", "to", "what"],
            result.Replaced.Select(one => (string[])[RunClock.Show(one.FromUs), RunClock.Show(one.ToUs), one.Why]));
        Table(text, "Memory and handles, 20 s after a start and at its end", ["process", "start", "age", "MB", "handles"],
            result.Growth.Select(process => (string[])[process.Name, $"{process.Start}", $"{process.Age.TotalSeconds:0} s",
                $"{process.ResidentKbEarly / 1024} → {process.ResidentKbLate / 1024}", $"{process.HandlesEarly} → {process.HandlesLate}"]));
        Table(text, "Timeline", ["time", "what"], result.Timeline.Select(entry => (string[])[RunClock.Show(entry.AtUs), entry.Text.Replace("|", "\\|")]));
        return text.ToString();
    }

    /// <summary>Formats the soak run's verdict and main figures.</summary>
    public static string Summary(SoakOptions options, SoakResult result)
    {
        var text = new StringBuilder();
        text.Append($"# Soak: {(result.Passed ? "passed" : "FAILED")}\n\n");
        string links = options.IsStress ? "under stress in network namespaces" : options.Links ? "proxies between all of them" : "no proxies";
        string cluster = options.Members > 0
            ? $"{options.Members} members of akkakv start"
            : $"{options.Replicas + 1} data nodes, {options.Sentinels} sentinels, a router, {links}";
        text.Append($"{result.Length.TotalMinutes:0.0} minutes, seed {options.Seed}, {cluster}.\n\n");
        (string Name, string Value)[] figures =
        [
            ("operations", $"{result.Operations.Count} ({Count(OperationOutcome.Acknowledged)} acknowledged, {Count(OperationOutcome.Refused)} refused, "
                + $"{Count(OperationOutcome.Unknown)} of unknown outcome)"),
            ("faults", $"{result.Faults}"),
            ("failovers", $"{result.Failovers}"),
            ("worst unavailability", result.Gaps.Count == 0 ? "nothing was written" : $"{result.Gaps[0].Ms} ms"),
            .. Examined(result.Examination, options.IsAsynchronous),
        ];
        foreach ((string name, string value) in figures)
        {
            text.Append($"- {name}: {value}\n");
        }

        if (result.Violations.Count > 0)
        {
            text.Append($"\n## {result.Violations.Count} violations\n\n");
        }

        foreach (ConsistencyViolation violation in result.Violations.Take(ViolationsShown))
        {
            text.Append($"- {violation}\n");
        }

        return text.ToString();

        int Count(OperationOutcome outcome) => result.Operations.Count(operation => operation.Outcome == outcome);
    }

    private static IEnumerable<(string Name, string Value)> Examined(HistoryCheckResult? examination, bool isAsynchronous)
    {
        if (examination is null)
        {
            yield break;
        }

        yield return ("acknowledged additions", $"{examination.Acknowledged}");
        yield return (isAsynchronous
            ? "of these lost while the master was replaced (allowed: replication is asynchronous)"
            : "of these lost, whoever was master (with a quorum none may be)", $"{examination.Lost}");
        yield return ("additions that all replicas had when they were acknowledged (WAIT), none of which may be lost", $"{examination.Safe}");
        yield return ("stretches of calm history that are linearizable", $"{examination.Stretches - examination.Undecided} of {examination.Stretches}"
            + (examination.Undecided > 0 ? $", {examination.Undecided} undecided" : ""));
    }

    private static void Table(StringBuilder text, string title, string[] columns, IEnumerable<string[]> rows)
    {
        text.Append($"\n## {title}\n\n| {string.Join(" | ", columns)} |\n|{string.Concat(columns.Select(_ => "---|"))}\n");
        foreach (string[] row in rows)
        {
            text.Append($"| {string.Join(" | ", row)} |\n");
        }
    }
}
