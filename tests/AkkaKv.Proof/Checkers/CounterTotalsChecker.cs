using System.Globalization;
using AkkaKv.Proof.Histories;

namespace AkkaKv.Proof.Checkers;

/// <summary>
/// Checks that a counter's final value is at least the number of increments that must have survived, and at most the number that may have been applied. Also
/// checks that one master never returns the same value for two increments.
/// </summary>
public static class CounterTotalsChecker
{
    private const string Check = "counters";

    /// <summary>Checks one counter's final value and replies against its increments.</summary>
    /// <param name="key">The counter's key.</param>
    /// <param name="history">The operations on the counter; all but increments are ignored.</param>
    /// <param name="final">The counter's final value; 0 if it does not exist.</param>
    /// <param name="allowed">The failover windows in which acknowledged increments may be lost.</param>
    public static IReadOnlyList<ConsistencyViolation> Violations(
        string key, IEnumerable<RecordedClientOperation> history, long final, IReadOnlyList<FailoverWindow> allowed)
    {
        var violations = new List<ConsistencyViolation>();
        RecordedClientOperation[] increments = [.. history.Where(operation => operation.Kind == OperationKind.Increment)];
        long certain = increments.Count(one => one.Outcome == OperationOutcome.Acknowledged && !IsWithin(one, allowed));
        long possible = increments.Count(one => one.Outcome != OperationOutcome.Refused);
        if (final < certain)
        {
            violations.Add(new ConsistencyViolation(Check, key, $"is {final}; {certain} increments were acknowledged while nothing may be lost"));
        }

        if (final > possible)
        {
            violations.Add(new ConsistencyViolation(Check, key, $"is {final}; only {possible} increments can have been done"));
        }

        var answered = new HashSet<(int Reign, long Value)>();
        foreach (RecordedClientOperation one in increments.Where(one => one.Outcome == OperationOutcome.Acknowledged && !IsWithin(one, allowed)))
        {
            // Look for duplicate results only between failovers: a new master may have lost an increment, and then returns the same counter value again.
            int reign = allowed.Count(disturbance => disturbance.ToUs < one.InvokedUs);
            if (!answered.Add((reign, long.Parse(one.Value!, CultureInfo.InvariantCulture))))
            {
                violations.Add(new ConsistencyViolation(Check, key, $"two increments of the same master were answered {one.Value}"));
            }
        }
        return violations;
    }

    private static bool IsWithin(RecordedClientOperation operation, IReadOnlyList<FailoverWindow> disturbances) =>
        disturbances.Any(disturbance => disturbance.Touches(operation.InvokedUs, operation.CompletedUs));
}
