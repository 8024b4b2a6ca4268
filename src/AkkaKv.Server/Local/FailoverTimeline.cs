namespace AkkaKv.Server.Local;

/// <summary>
/// Builds a failover's timeline from sentinel events: when the failure was detected and agreed on, a leader elected, a replica promoted and the master
/// switched. Several sentinels report each event; the first report counts. Times are monotonic milliseconds.
/// </summary>
internal sealed class FailoverTimeline
{
    private static readonly (string Event, string Step)[] Steps =
    [
        ("+sdown", "detected"), ("+odown", "agreed"), ("+elected-leader", "elected"), ("+promoted-slave", "promoted"), ("+switch-master", "switched"),
    ];

    private const long SameFailureMs = 500;

    private readonly Dictionary<string, long> _first = new(StringComparer.Ordinal);
    private long? _ended;
    private string? _lastSwitch;

    /// <summary>Records that a data node's process has ended. If it was the master, the failover's timeline starts here.</summary>
    public void ProcessEnded(long nowMs)
    {
        _ended = nowMs;
        // A sentinel may report the master's broken connection before this process learns that the master's process has exited. Both count as one failure.
        foreach (string stale in _first.Where(step => nowMs - step.Value > SameFailureMs).Select(step => step.Key).ToArray())
        {
            _first.Remove(stale);
        }
    }

    /// <summary>Processes one sentinel event. Returns the text to print if the event completes a failover, otherwise null.</summary>
    /// <param name="nowMs">When the sentinel's event arrived, in monotonic milliseconds.</param>
    /// <param name="name">The event's name, which is its Pub/Sub channel, such as <c>+sdown</c>.</param>
    /// <param name="payload">The event's text: <c>master mymaster 127.0.0.1 7001</c>; for +switch-master: name, old address, new address.</param>
    public string? Observe(long nowMs, string name, string payload)
    {
        string[] words = payload.Split(' ');
        if (name == "+sdown" && words[0] != "master")
        {
            return null;
        }

        if (Array.TrueForAll(Steps, step => step.Event != name))
        {
            return null;
        }

        if (name == "+switch-master" && (words.Length < 5 || payload == _lastSwitch))
        {
            return null; // the other sentinels report the same switch
        }

        _first.TryAdd(name, nowMs);
        if (name != "+switch-master")
        {
            return null;
        }

        _lastSwitch = payload;
        string text = $"master is now {words[3]}:{words[4]} (it was {words[1]}:{words[2]})" + Describe();
        _first.Clear();
        _ended = null;
        return text;
    }

    private string Describe()
    {
        long? detected = _first.TryGetValue("+sdown", out long seen) ? seen : null;
        if ((_ended ?? detected) is not { } zero)
        {
            return "";
        }

        zero = Math.Min(zero, detected ?? zero);
        var steps = new List<string>();
        long later = long.MaxValue;
        foreach ((string name, string step) in Steps.Reverse())
        {
            if (!_first.TryGetValue(name, out long at))
            {
                continue;
            }

            // Cap each failover phase's time at that of the next phase, because the sentinels' events arrive over separate connections and may be out of order.
            later = Math.Min(later, at);
            steps.Insert(0, $"{step} {later - zero} ms");
        }
        return $"\n  after the {(_ended is null ? "first sign" : "process ended")}: {string.Join(", ", steps)}";
    }
}
