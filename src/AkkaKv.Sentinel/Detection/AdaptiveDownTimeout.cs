namespace AkkaKv.Sentinel.Detection;

/// <summary>
/// The adaptive down timeout: down-after-milliseconds while replies are prompt, and longer while they are usually late because of overload or packet loss.
/// Otherwise a live master would be replaced repeatedly, which costs more than detecting a frozen one later. A dead process is detected by other evidence,
/// without this timeout.
/// </summary>
/// <remarks>
/// Mean latency is useless here: nearly all replies are prompt, and a few take a thousand times as long. So the worst delay of each second is recorded, and the
/// usual delay is the one reached in several seconds of the last minute. A single pause of one process does not raise it.
/// </remarks>
internal sealed class AdaptiveDownTimeout(MasterMonitorState monitor)
{
    /// <summary>The down timeout is this multiple of the usual reply delay.</summary>
    private const int Factor = 3;

    /// <summary>
    /// A reply delay counts as normal for the adaptive down timeout if it was reached in at least this many of the last 60 one-second intervals.
    /// </summary>
    private const int SecondsNeeded = 3;

    private const int SecondsKept = 60;

    private readonly long[] _worst = new long[SecondsKept];
    private long _second = monitor.Now / 1000;

    /// <summary>How long an instance may stay silent before it counts as down, in milliseconds; never less than down-after-milliseconds.</summary>
    public long LimitMs => Math.Max(monitor.Settings.DownAfterMs, Math.Min(Factor * UsualMs, monitor.Timings.DownTimeoutMaxMs));

    /// <summary>Whether replies are usually so late that the timeout is longer than down-after-milliseconds.</summary>
    public bool IsRaised => LimitMs > monitor.Settings.DownAfterMs;

    /// <summary>The usual reply delay in milliseconds.</summary>
    public long UsualMs { get; private set; }

    /// <summary>Drops the reply delay samples that are older than a minute.</summary>
    public void DropOldSamples()
    {
        var second = monitor.Now / 1000;
        if (second == _second)
        {
            return;
        }

        for (var passed = Math.Min(second - _second, SecondsKept); passed > 0; passed--)
        {
            _worst[(second - passed + 1) % SecondsKept] = 0;
        }

        _second = second;
        UpdateUsualDelay();
    }

    /// <summary>
    /// Records how late a reply was. A delay of several times the down timeout is ignored, because the sender was then paused or partitioned, not merely slow.
    /// </summary>
    public void RecordDelay(long lateMs)
    {
        ref var worst = ref _worst[_second % SecondsKept];
        if (lateMs <= worst || lateMs > Factor * LimitMs)
        {
            return;
        }

        worst = lateMs;
        if (worst > UsualMs)
        {
            UpdateUsualDelay();
        }
    }

    private void UpdateUsualDelay()
    {
        Span<long> sorted = stackalloc long[SecondsKept];
        _worst.CopyTo(sorted);
        sorted.Sort();
        UsualMs = sorted[^SecondsNeeded];
    }
}
