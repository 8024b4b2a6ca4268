using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Engine.Statistics;

/// <summary>
/// Records events that take at least <c>latency-monitor-threshold</c>. As in Redis, it keeps the latest 160 samples per event, and only the longest within each
/// second.
/// </summary>
public sealed class LatencyMonitor(ServerSettings settings)
{
    /// <summary>The name of the latency event for a command that is not flagged as fast.</summary>
    public const string Command = "command";

    /// <summary>The name of the latency event for a command that is flagged as fast.</summary>
    public const string FastCommand = "fast-command";

    /// <summary>The name of the latency event for one search for expired keys.</summary>
    public const string ExpireCycle = "expire-cycle";

    private const int SamplesMax = 160;

    private readonly SortedDictionary<string, LatencyEvent> _events = new(StringComparer.Ordinal);

    /// <summary>The latency events that have occurred, by name.</summary>
    public IReadOnlyCollection<LatencyEvent> Events => _events.Values;

    /// <summary>Finds a latency event by name, ignoring case; null if it has not occurred.</summary>
    public LatencyEvent? Find(string name) => _events.GetValueOrDefault(name.ToLowerInvariant());

    /// <summary>Records the duration of an event if it reaches latency-monitor-threshold.</summary>
    public void Observe(string name, long nanoseconds, long nowMs)
    {
        if (settings.LatencyMonitorThresholdMs > 0 && nanoseconds / 1_000_000 >= settings.LatencyMonitorThresholdMs)
        {
            Add(name, nanoseconds / 1_000_000, nowMs);
        }
    }

    /// <summary>Records a latency event that took <paramref name="milliseconds"/> and so reached the threshold.</summary>
    internal void Add(string name, long milliseconds, long nowMs)
    {
        if (!_events.TryGetValue(name, out LatencyEvent? happened))
        {
            _events.Add(name, happened = new LatencyEvent(name));
        }

        happened.Add(nowMs / 1000, milliseconds, SamplesMax);
    }

    /// <summary>Removes the samples of a latency event. Returns false if there are none.</summary>
    internal bool Forget(string name) => _events.Remove(name.ToLowerInvariant());

    /// <summary>Removes all latency samples. Returns the number of events removed.</summary>
    internal int ForgetAll()
    {
        int count = _events.Count;
        _events.Clear();
        return count;
    }
}

/// <summary>The samples of one kind of latency event.</summary>
/// <param name="Name">Redis's name for the latency event.</param>
public sealed record LatencyEvent(string Name)
{
    private readonly List<(long TimeSeconds, long Milliseconds)> _samples = [];

    /// <summary>The latency event's samples, oldest first, each with its Unix time in seconds and its duration.</summary>
    public IReadOnlyList<(long TimeSeconds, long Milliseconds)> Samples => _samples;

    /// <summary>The longest duration ever recorded, including dropped samples, in milliseconds.</summary>
    public long LongestMs { get; private set; }

    internal void Add(long timeSeconds, long milliseconds, int samplesMax)
    {
        LongestMs = Math.Max(LongestMs, milliseconds);
        if (_samples.Count > 0 && _samples[^1].TimeSeconds == timeSeconds)
        {
            _samples[^1] = (timeSeconds, Math.Max(_samples[^1].Milliseconds, milliseconds));
            return;
        }

        if (_samples.Count == samplesMax)
        {
            _samples.RemoveAt(0);
        }

        _samples.Add((timeSeconds, milliseconds));
    }
}
