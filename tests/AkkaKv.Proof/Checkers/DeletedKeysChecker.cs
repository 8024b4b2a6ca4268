using AkkaKv.Proof.Histories;

namespace AkkaKv.Proof.Checkers;

/// <summary>
/// Checks that a key that was written once and then deleted does not reappear, for example after an old master rejoins or after a full resynchronisation. Only
/// a deletion that was acknowledged during a failover may be lost.
/// </summary>
public static class DeletedKeysChecker
{
    private const string Check = "deleted keys";

    /// <summary>Checks that deleted keys did not reappear. Each key must have been written only once, before its deletion.</summary>
    /// <param name="history">The recorded operations on the deleted keys.</param>
    /// <param name="left">The checked keys that still exist at the end of the run.</param>
    /// <param name="allowed">The failover windows in which acknowledged deletions may be lost.</param>
    public static IReadOnlyList<ConsistencyViolation> Violations(
        IEnumerable<RecordedClientOperation> history, IReadOnlySet<string> left, IReadOnlyList<FailoverWindow> allowed)
    {
        var violations = new List<ConsistencyViolation>();
        foreach (IGrouping<string, RecordedClientOperation> key in history.GroupBy(operation => operation.Key))
        {
            RecordedClientOperation? deletion = key.FirstOrDefault(
                operation => operation is { Kind: OperationKind.Delete, Outcome: OperationOutcome.Acknowledged });
            if (deletion is null || allowed.Any(disturbance => disturbance.Touches(deletion.InvokedUs, deletion.CompletedUs)))
            {
                continue;
            }

            // A write whose outcome is unknown may be executed after the deletion, in which case the key may legitimately exist.
            if (key.Any(operation => operation is { Kind: OperationKind.Write, Outcome: OperationOutcome.Unknown }))
            {
                continue;
            }

            if (left.Contains(key.Key))
            {
                violations.Add(new ConsistencyViolation(Check, key.Key, $"was deleted at {deletion.CompletedUs / 1000} ms and is there at the end"));
            }

            foreach (RecordedClientOperation read in key.Where(
                operation => operation is { Kind: OperationKind.Read, Outcome: OperationOutcome.Acknowledged, Value: not null }
                && operation.InvokedUs > deletion.CompletedUs))
            {
                violations.Add(
                    new ConsistencyViolation(Check, key.Key, $"was deleted at {deletion.CompletedUs / 1000} ms and read at {read.CompletedUs / 1000} ms"));
            }
        }
        return violations;
    }
}
