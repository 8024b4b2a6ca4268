using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Histories;
using AkkaKv.Proof.Soak.Workloads;

namespace AkkaKv.Proof.Soak.Reporting;

/// <summary>The results of the history checks.</summary>
/// <param name="Acknowledged">Additions to lists and sets that were acknowledged.</param>
/// <param name="Lost">The number of acknowledged additions that were lost during a failover.</param>
/// <param name="Safe">
/// The number of acknowledged list additions that were known to have reached all replicas, so that none may be lost even in a failover.
/// </param>
/// <param name="Stretches">The number of history segments (between failovers) that were checked for linearizability.</param>
/// <param name="Undecided">
/// The number of history segments (between failovers) whose linearizability check was abandoned because it reached the search limit.
/// </param>
/// <param name="Violations">The violations that the history checks found.</param>
internal sealed record HistoryCheckResult(int Acknowledged, int Lost, int Safe, int Stretches, int Undecided, IReadOnlyList<ConsistencyViolation> Violations)
{
    /// <summary>Checks everything that the clients of a run saw.</summary>
    /// <param name="operations">The operations that the clients recorded.</param>
    /// <param name="final">What the master holds at the end.</param>
    /// <param name="replaced">The failover windows, in which the master was replaced.</param>
    public static HistoryCheckResult Of(IReadOnlyList<RecordedClientOperation> operations, FinalNodeKeyValues final, IReadOnlyList<FailoverWindow> replaced)
    {
        ILookup<string, RecordedClientOperation> byKey = operations.ToLookup(operation => operation.Key);
        var violations = new List<ConsistencyViolation>();
        int acknowledged = 0, lost = 0, stretches = 0, undecided = 0;
        foreach (string key in WorkloadPlan.Collections)
        {
            AcknowledgedAddsCheckResult account = AcknowledgedAddsChecker.Account(key, byKey[key], final.Collections[key], replaced);
            acknowledged += account.Acknowledged;
            lost += account.LostAsAllowed;
            violations.AddRange(account.Violations);
        }
        AcknowledgedAddsCheckResult safe = AcknowledgedAddsChecker.Account(
            WorkloadPlan.SafeList, byKey[WorkloadPlan.SafeList], final.Collections[WorkloadPlan.SafeList], []);
        violations.AddRange(safe.Violations);
        foreach (string key in WorkloadPlan.Counters)
        {
            violations.AddRange(CounterTotalsChecker.Violations(key, byKey[key], final.Counters[key], replaced));
            violations.AddRange(MonotonicReadsChecker.Violations(key, byKey[key], replaced));
        }
        violations.AddRange(QueueElementsChecker.Violations(WorkloadPlan.Queue, byKey[WorkloadPlan.Queue], final.Collections[WorkloadPlan.Queue], replaced));
        violations.AddRange(DeletedKeysChecker.Violations(
            operations.Where(operation => operation.Key.StartsWith(WorkloadPlan.DeletePrefix, StringComparison.Ordinal)), final.NotDeleted, replaced));
        foreach (string key in WorkloadPlan.Registers.Concat(WorkloadPlan.Counters))
        {
            LinearizabilityResult result = LinearizabilityChecker.Examine(key, [.. byKey[key].Where(IsAnsweredByTheMaster)], replaced);
            stretches += result.Stretches;
            undecided += result.Undecided;
            violations.AddRange(result.Violations);
        }
        return new HistoryCheckResult(acknowledged, lost, safe.Acknowledged, stretches, undecided, violations);

        // Exclude reads of counters from the linearizability check, because they may have been answered by a lagging replica.
        bool IsAnsweredByTheMaster(RecordedClientOperation operation) =>
            operation.Kind != OperationKind.Read || WorkloadPlan.Registers.Contains(operation.Key);
    }
}
