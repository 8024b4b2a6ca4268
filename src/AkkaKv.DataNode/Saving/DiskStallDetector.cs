using AkkaKv.Platform;

namespace AkkaKv.DataNode.Saving;

/// <summary>Notices and logs that background work has stopped at the disk, which no error would show. Used only inside the keyspace actor.</summary>
/// <param name="log">Gets a line when a stall begins, and one when it ends.</param>
/// <param name="work">What waits for the disk, as the log names it.</param>
internal sealed class DiskStallDetector(ILog log, string work)
{
    /// <summary>Long enough for the fsync of a large file on a working disk.</summary>
    private const long StallMs = 5_000;

    /// <summary>The most that one check adds to a stall. After a long command or a pause of the process, the disk may not have been asked yet.</summary>
    private const long StepMaxMs = 1_000;

    private (long Progress, long AtMs)? _last;
    private long _stalledMs;

    /// <summary>Whether the work has made no progress for several seconds.</summary>
    public bool IsStalled => _stalledMs >= StallMs;

    /// <summary>Counts new work as stalled until it advances, because it replaces work that was waiting for the same disk.</summary>
    public void InheritStall(long? progress, long monotonicMs)
    {
        if (progress is { } current)
        {
            (_last, _stalledMs) = ((current, monotonicMs), StallMs);
        }
    }

    /// <summary>Checks for progress; call several times a second.</summary>
    /// <param name="progress">A number that changes whenever the work advances; null while there is no work.</param>
    /// <param name="monotonicMs">The current time.</param>
    public void Observe(long? progress, long monotonicMs)
    {
        var wasStalled = IsStalled;
        _stalledMs = _last is { } last && last.Progress == progress ? _stalledMs + Math.Min(monotonicMs - last.AtMs, StepMaxMs) : 0;
        _last = progress is { } current ? (current, monotonicMs) : null;
        if (IsStalled && !wasStalled)
        {
            log.Warning("The disk does not respond: {0} has waited for {1} s. Check the disk", work, StallMs / 1000);
        }
        else if (wasStalled && !IsStalled)
        {
            log.Info("The wait for the disk has ended for {0}", work);
        }
    }
}
