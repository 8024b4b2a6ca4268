using AkkaKv.Protocol;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>
/// Counters under a change feed with values. Whatever became of the requests, a counter's entries must count from 1 to its value: a change that is missing,
/// repeated, undone or out of order breaks the sequence.
/// </summary>
internal sealed class FedCounters(int count)
{
    public const string Prefix = "fed:count:";

    /// <summary>Its second key is not declared, so the script is undone and begins again if that key is at another shard.</summary>
    private const string Script = "redis.call('INCR', KEYS[1]) return redis.call('INCR', ARGV[1])";

    private readonly Dictionary<string, long> _reported = [];

    public IReadOnlyList<string> Keys { get; } = [.. Enumerable.Range(0, count).Select(number => $"{Prefix}{number}")];

    /// <summary>Whether the stream has lost its oldest entries. A counter is then checked from its first remaining one.</summary>
    public bool IsTrimmed { get; set; }

    /// <summary>Draws a request that increments one or two counters.</summary>
    public WorkloadRequest DrawWrite(SimulationRandom random, double shareOfPairs)
    {
        var (one, other) = (Keys[(int)random.Between(0, count - 1)], Keys[(int)random.Between(0, count - 1)]);
        return !random.Chance(shareOfPairs) ? WorkloadRequest.Write("INCR", one)
            : random.Chance(0.5) ? WorkloadRequest.Transaction(["INCR", one], ["INCR", other])
            : WorkloadRequest.Write("EVAL", Script, "1", one, other);
    }

    /// <summary>Takes the fields of a counter's next entry.</summary>
    public void Take(RespValue fields)
    {
        var key = fields.Field("key");

        // An evicted counter begins again, and its entry has the last value.
        var isEviction = fields.Field("event") == "evicted";
        var expected = IsBeginningUnknown(key) ? long.Parse(fields.Field("value"), null) : ReportedValueOf(key) + (isEviction ? 0 : 1);
        _reported[key] = isEviction ? 0 : expected;
        if (fields.Field("value") != $"{expected}")
        {
            throw new InvariantViolation("feed", $"{key}: the entry for the value {expected} is due, but the feed has {fields}");
        }
    }

    /// <summary>Checks that the feed has reported a counter up to its final value.</summary>
    public void CheckFinal(string key, RespValue value)
    {
        if (!IsBeginningUnknown(key) && (value.IsNull ? "0" : value.Text) != $"{ReportedValueOf(key)}")
        {
            throw new InvariantViolation("feed", $"{key}: its value is {value}, but its entries end at {ReportedValueOf(key)}");
        }
    }

    private bool IsBeginningUnknown(string key) => IsTrimmed && !_reported.ContainsKey(key);

    private long ReportedValueOf(string key) => _reported.GetValueOrDefault(key);
}
