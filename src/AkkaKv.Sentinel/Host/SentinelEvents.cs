using AkkaKv.Node.Operations;
using AkkaKv.Platform;
using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Host;

/// <summary>Logs a sentinel's events, and keeps the latest ones for the status page.</summary>
internal sealed class SentinelEvents(IClock clock, ILog log)
{
    private const int CountMax = 100;

    private readonly Queue<SentinelEvent> _latest = new();
    private long? _tiltSinceMs;

    /// <summary>Whether the cluster has a roster. Its voters and shards change by themselves, which is no reason for a warning.</summary>
    public bool HasRoster { get; init; }

    /// <summary>The sentinel's latest events, oldest first.</summary>
    public IReadOnlyList<SentinelEvent> Latest => [.. _latest];

    /// <summary>For how long the sentinel has been in TILT mode; -1 if it is not.</summary>
    public long TiltSeconds => _tiltSinceMs is { } since ? (clock.SentinelMs() - since) / 1000 : -1;

    /// <summary>Logs and records a sentinel event. Returns whether the event should be published to clients, which debug events are not.</summary>
    public bool Record(PublishEvent happened)
    {
        var isRoutine = HasRoster && happened.Channel is "+monitor" or "-monitor";
        Log(isRoutine ? SentinelEventSeverity.Notice : happened.Level, $"{happened.Channel} {happened.Message}");
        if (happened.Channel == "+tilt")
        {
            _tiltSinceMs = clock.SentinelMs();
        }
        else if (happened.Channel == "-tilt")
        {
            _tiltSinceMs = null;
        }

        if (happened.Level == SentinelEventSeverity.Debug)
        {
            return false;
        }

        if (_latest.Count == CountMax)
        {
            _latest.Dequeue();
        }

        _latest.Enqueue(new SentinelEvent(clock.UtcNow, happened.Channel, happened.Message));
        return true;
    }

    /// <summary>Ends TILT mode, because the monitors that were in it have been replaced.</summary>
    public void ForgetTilt() => _tiltSinceMs = null;

    /// <summary>Logs how long the steps of a failover took.</summary>
    public void Log(FailoverTimeline timeline)
    {
        var to = timeline.To is { } address ? $" to {address}" : " (no new master)";
        Log(SentinelEventSeverity.Notice,
            $"Failover of {timeline.MasterName} in epoch {timeline.Epoch} from {timeline.From}{to}: {timeline.Outcome}; ms: {timeline.Describe()}");
    }

    /// <summary>Writes a line to the sentinel's log at the given level.</summary>
    public void Log(SentinelEventSeverity level, string line)
    {
        if (level == SentinelEventSeverity.Warning)
        {
            log.Warning("{0}", line);
        }
        else if (level == SentinelEventSeverity.Notice)
        {
            log.Info("{0}", line);
        }
        else
        {
            log.Debug("{0}", line);
        }
    }
}
