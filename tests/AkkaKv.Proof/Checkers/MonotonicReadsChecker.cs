using System.Globalization;
using AkkaKv.Proof.Histories;

namespace AkkaKv.Proof.Checkers;

/// <summary>
/// Checks that reads of a growing counter on one connection never decrease, even at a replica. Only writes lost in a failover may explain a smaller value.
/// </summary>
public static class MonotonicReadsChecker
{
    /// <summary>Returns the violations of monotonic reads on all connections that read the counter's key.</summary>
    /// <param name="key">The counter's key.</param>
    /// <param name="history">The operations on the counter, in order for each connection; all but acknowledged reads are ignored.</param>
    /// <param name="allowed">The failover windows in which writes may be lost.</param>
    public static IReadOnlyList<ConsistencyViolation> Violations(
        string key, IEnumerable<RecordedClientOperation> history, IReadOnlyList<FailoverWindow> allowed)
    {
        var violations = new List<ConsistencyViolation>();
        var last = new Dictionary<int, (RecordedClientOperation Read, long Value)>();
        foreach (RecordedClientOperation read in history.Where(operation => operation is { Kind: OperationKind.Read, Outcome: OperationOutcome.Acknowledged }))
        {
            long value = read.Value is null ? 0 : long.Parse(read.Value, CultureInfo.InvariantCulture);
            if (last.TryGetValue(read.Connection, out (RecordedClientOperation Read, long Value) before) && value < before.Value
                && !allowed.Any(disturbance => disturbance.Touches(before.Read.InvokedUs, read.CompletedUs)))
            {
                violations.Add(new ConsistencyViolation("monotonic reads", key,
                    $"connection {read.Connection} read {before.Value} and at {read.CompletedUs / 1000} ms {value}"));
            }
            last[read.Connection] = (read, value);
        }
        return violations;
    }
}
