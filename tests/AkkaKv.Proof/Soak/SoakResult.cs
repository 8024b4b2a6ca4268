using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Histories;
using AkkaKv.Proof.Soak.Reporting;

namespace AkkaKv.Proof.Soak;

/// <summary>The results of one soak run, from which its report is written.</summary>
internal sealed record SoakResult(
    TimeSpan Length,
    IReadOnlyList<RecordedClientOperation> Operations,
    IReadOnlyDictionary<string, int> Errors,
    IReadOnlyDictionary<string, int> Kept,
    int Faults,
    int Failovers,
    IReadOnlyList<FailoverWindow> Replaced,
    IReadOnlyList<WriteOutagePeriod> Gaps,
    IReadOnlyList<ProcessResourceGrowth> Growth,
    HistoryCheckResult? Examination,
    IReadOnlyList<ConsistencyViolation> Violations,
    IReadOnlyList<(long AtUs, string Text)> Timeline)
{
    /// <summary>Whether the soak run found no violation.</summary>
    public bool Passed => Violations.Count == 0;
}
