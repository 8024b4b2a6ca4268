using AkkaKv.Proof.Histories;

namespace AkkaKv.Proof.Checkers;

/// <summary>The result of checking the final contents of a list or set against the history of requests that added elements, one element per request.</summary>
/// <param name="Acknowledged">How many additions were acknowledged.</param>
/// <param name="LostAsAllowed">How many acknowledged additions are missing but excused, because they were acknowledged during a failover.</param>
/// <param name="Violations">The violations that the check of additions found.</param>
public sealed record AcknowledgedAddsCheckResult(int Acknowledged, int LostAsAllowed, IReadOnlyList<ConsistencyViolation> Violations);

/// <summary>
/// Accounts for every element: an acknowledged one is present unless its loss is allowed, a refused one is absent, none appears twice, and none appears without
/// having been added.
/// </summary>
public static class AcknowledgedAddsChecker
{
    private const string Check = "acknowledged writes";

    /// <summary>Checks the additions to one list or set against its final content.</summary>
    /// <param name="key">The key of the list or set.</param>
    /// <param name="history">The operations on the key; all but additions are ignored.</param>
    /// <param name="content">What the key holds at the end.</param>
    /// <param name="allowed">
    /// The periods around failovers in which acknowledged writes may be lost. Empty if no loss is allowed, as when clients WAIT for all replicas.
    /// </param>
    public static AcknowledgedAddsCheckResult Account(
        string key, IEnumerable<RecordedClientOperation> history, IReadOnlyCollection<string> content, IReadOnlyList<FailoverWindow> allowed)
    {
        var violations = new List<ConsistencyViolation>();
        var seen = new HashSet<string>();
        foreach (string twice in content.Where(element => !seen.Add(element)))
        {
            violations.Add(new ConsistencyViolation(Check, key, $"{twice} was added once and is there twice"));
        }

        int acknowledged = 0;
        int lost = 0;
        var added = new HashSet<string>();
        foreach (RecordedClientOperation add in history.Where(operation => operation.Kind == OperationKind.Add))
        {
            string element = add.Value!;
            added.Add(element);
            bool isThere = seen.Contains(element);
            if (add.Outcome == OperationOutcome.Refused && isThere)
            {
                violations.Add(new ConsistencyViolation(Check, key, $"{element} was refused and is there"));
            }

            if (add.Outcome != OperationOutcome.Acknowledged)
            {
                continue;
            }

            acknowledged++;
            if (isThere)
            {
                continue;
            }

            if (allowed.Any(disturbance => disturbance.Touches(add.InvokedUs, add.CompletedUs)))
            {
                lost++;
            }
            else
            {
                violations.Add(new ConsistencyViolation(Check, key, $"{element}, acknowledged at {add.CompletedUs / 1000} ms, is lost"));
            }
        }
        foreach (string element in seen.Where(element => !added.Contains(element)))
        {
            violations.Add(new ConsistencyViolation(Check, key, $"{element} is there and was never added"));
        }

        return new AcknowledgedAddsCheckResult(acknowledged, lost, violations);
    }
}
