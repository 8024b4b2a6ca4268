using AkkaKv.Proof.Histories;

namespace AkkaKv.Proof.Checkers;

/// <summary>
/// Checks that a queue neither duplicates nor loses elements. Each element may be popped at most once, and an element whose push was acknowledged may be
/// missing only if a pop got no reply.
/// </summary>
public static class QueueElementsChecker
{
    private const string Check = "queues";

    /// <summary>Checks one queue's pushes and pops against its final content.</summary>
    /// <param name="key">The queue's key.</param>
    /// <param name="history">The recorded pushes and pops.</param>
    /// <param name="left">The elements left in the queue at the end of the run.</param>
    /// <param name="allowed">The failover windows in which acknowledged operations may be lost.</param>
    public static IReadOnlyList<ConsistencyViolation> Violations(
        string key, IEnumerable<RecordedClientOperation> history, IReadOnlyCollection<string> left, IReadOnlyList<FailoverWindow> allowed)
    {
        var violations = new List<ConsistencyViolation>();
        RecordedClientOperation[] operations = [.. history];
        RecordedClientOperation[] takings =
            [.. operations.Where(operation => operation is { Kind: OperationKind.Take, Outcome: OperationOutcome.Acknowledged, Value: not null })];
        var added = operations.Where(operation => operation.Kind == OperationKind.Add && operation.Outcome != OperationOutcome.Refused)
            .Select(add => add.Value!).ToHashSet();
        var taken = new HashSet<string>();
        foreach (RecordedClientOperation taking in takings)
        {
            string element = taking.Value!;
            if (!added.Contains(element))
            {
                violations.Add(new ConsistencyViolation(Check, key, $"{element} was taken and never added"));
            }

            // If a failover lost the pop, the element is back in the queue on the new master, so it may be popped a second time or still be there at the end.
            bool mayReturn = MayBeLost(taking);
            if (!taken.Add(element) && !mayReturn && !takings.Any(other => other.Value == element && MayBeLost(other)))
            {
                violations.Add(new ConsistencyViolation(Check, key, $"{element} was taken twice"));
            }

            if (!mayReturn && left.Contains(element))
            {
                violations.Add(new ConsistencyViolation(Check, key, $"{element} was taken and is there"));
            }
        }

        int unheard = operations.Count(operation => operation is { Kind: OperationKind.Take, Outcome: OperationOutcome.Unknown });
        string[] missing =
        [
            .. operations.Where(operation => operation is { Kind: OperationKind.Add, Outcome: OperationOutcome.Acknowledged } && !MayBeLost(operation))
                .Select(add => add.Value!)
                .Where(element => !taken.Contains(element) && !left.Contains(element)),
        ];
        if (missing.Length > unheard)
        {
            violations.Add(
                new ConsistencyViolation(Check, key, $"{missing.Length} acknowledged elements are gone, of which unanswered clients can have taken {unheard}: "
                    + $"{string.Join(", ", missing.Take(10))}"));
        }

        return violations;

        bool MayBeLost(RecordedClientOperation operation) => allowed.Any(disturbance => disturbance.Touches(operation.InvokedUs, operation.CompletedUs));
    }
}
