using AkkaKv.Proof.Histories;

namespace AkkaKv.Proof.Checkers;

/// <summary>The result of checking one key's history for linearizability.</summary>
/// <param name="Stretches">How many parts of the key's history were checked. The history is split into parts at each failover.</param>
/// <param name="Undecided">How many parts of the key's history were left undecided because the search for a sequential order reached its limit.</param>
/// <param name="Violations">One violation for each stretch of history that no sequential order explains.</param>
public sealed record LinearizabilityResult(int Stretches, int Undecided, IReadOnlyList<ConsistencyViolation> Violations);

/// <summary>
/// Checks that a register or counter is linearizable between failovers. The history is split at each failover, and each part must have a sequential order that
/// explains every reply. An operation in flight at the boundary of a part may or may not take effect in that part, and its reply is ignored.
/// </summary>
public static class LinearizabilityChecker
{
    /// <summary>The maximum number of operations that the linearizability checker tries while searching for one valid sequential order.</summary>
    public const int StepsMax = 2_000_000;

    /// <summary>Checks one key's history for linearizability.</summary>
    /// <param name="key">The key, which did not exist at the beginning.</param>
    /// <param name="history">The recorded operations on the key.</param>
    /// <param name="disturbances">The failover windows in order; empty for fenced configurations and coordinated failovers.</param>
    /// <param name="stepsMax">The most operations that one search for a sequential order may try.</param>
    public static LinearizabilityResult Examine(
        string key, IReadOnlyCollection<RecordedClientOperation> history, IReadOnlyList<FailoverWindow> disturbances, int stepsMax = StepsMax)
    {
        var violations = new List<ConsistencyViolation>();
        int stretches = 0;
        int undecided = 0;
        long fromUs = long.MinValue;
        for (int i = 0; i <= disturbances.Count; i++)
        {
            long toUs = i < disturbances.Count ? disturbances[i].FromUs : long.MaxValue;
            RecordedClientOperation[] stretch = Stretch(history, fromUs, toUs);
            if (stretch.Any(operation => operation.Outcome == OperationOutcome.Acknowledged))
            {
                stretches++;
                switch (LinearizationSearch.Search(stretch, i == 0 ? RegisterModelKeyState.Absent : RegisterModelKeyState.Unseen, stepsMax))
                {
                    case LinearizationSearchOutcome.Impossible:
                        violations.Add(new ConsistencyViolation("linearizability", key,
                            $"no order explains the {stretch.Length} operations from {stretch.Min(one => one.InvokedUs) / 1000} ms on"));
                        break;
                    case LinearizationSearchOutcome.Undecided:
                        undecided++;
                        break;
                }
            }
            if (i < disturbances.Count)
            {
                fromUs = Math.Max(fromUs, disturbances[i].ToUs);
            }
        }
        return new LinearizabilityResult(stretches, undecided, violations);
    }

    private static RecordedClientOperation[] Stretch(IReadOnlyCollection<RecordedClientOperation> history, long fromUs, long toUs)
    {
        var stretch = new List<RecordedClientOperation>();
        foreach (RecordedClientOperation operation in history)
        {
            if (operation.Outcome == OperationOutcome.Refused || operation.InvokedUs > toUs)
            {
                continue;
            }

            bool isInside = operation.InvokedUs >= fromUs && operation.CompletedUs <= toUs;
            if (isInside && operation.Outcome == OperationOutcome.Acknowledged)
            {
                stretch.Add(operation);
            }
            else if (operation.Kind != OperationKind.Read && (operation.Outcome == OperationOutcome.Unknown || operation.CompletedUs >= fromUs))
            {
                stretch.Add(operation with { InvokedUs = Math.Max(operation.InvokedUs, fromUs), Outcome = OperationOutcome.Unknown });
            }
        }
        // Drop writes with an unknown outcome whose value was never read. No read depends on them, and they would only enlarge the search for a sequential
        // order.
        var read = stretch.Where(operation => operation.Kind == OperationKind.Read).Select(operation => operation.Value).ToHashSet();
        stretch.RemoveAll(operation => operation is { Kind: OperationKind.Write, Outcome: OperationOutcome.Unknown } && !read.Contains(operation.Value));
        return [.. stretch];
    }
}
