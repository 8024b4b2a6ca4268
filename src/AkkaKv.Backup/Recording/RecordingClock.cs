using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Archives.Format;
using AkkaKv.Platform;

namespace AkkaKv.Backup.Recording;

/// <summary>Dates restore points. It follows the wall clock, but a jump only if the source's clock confirms it; otherwise it keeps a steady pace.</summary>
/// <remarks>
/// The times of an archive's points must rise. So when points turn out to be misdated, they are moved before recording goes on. That needs evidence: a clock
/// that is merely behind the archive may itself be the wrong one.
/// <para>After a jump of more than 2 s, and at a start, these cases are told apart:</para>
/// <list type="bullet">
/// <item>The masters contradict the jump: the times go on at a steady pace.</item>
/// <item>They confirm a jump ahead, as after a suspension: the times follow it. If it is undone, the points since then are moved to their true times.</item>
/// <item>The follower began with a clock that differed from theirs, and it is corrected: its points are moved to their true times.</item>
/// <item>It starts behind the archive, and the masters do not: the masters' time is used.</item>
/// <item>At a start, the last points are in the future for all clocks: they are moved back by the difference that their run saw. If it saw none and the
/// present lies in a gap, they are moved to end now.</item>
/// <item>All clocks are behind the last point for no such reason: the times go on from that point. After ten minutes, or at once after a start, they run at
/// half speed until the clocks catch up.</item>
/// </list>
/// </remarks>
/// <param name="loop">The job's loop.</param>
/// <param name="readSource">Returns the Unix time of the source in milliseconds; null if the source does not tell it.</param>
internal sealed class RecordingClock(JobEventLoop loop, Func<CancellationToken, Task<long?>> readSource)
{
    private const long ToleranceMs = RestorableTimeRange.GapMaxMs;
    private const long ReviewIntervalMs = 60_000;

    /// <summary>After this time, a setback of all clocks counts as lasting, and the dates run at half speed until they meet the clocks.</summary>
    private const long LastingAfterMs = 600_000;

    private readonly EventLoopConditionVariable _jumped = new(loop);

    // Offsets from the monotonic clock: of the dates, and of the wall clock as it was last judged.
    private long _offsetMs;
    private long _wallOffsetMs;
    private long _readAt;
    private long _slowsAt = long.MaxValue;
    private bool _isOverruled;

    /// <summary>The points since the last start or followed jump: the time before them, the time of the first, and the jump.</summary>
    private (long AfterMs, long FromMs, long JumpMs)? _era;

    /// <summary>Whether a jump still awaits the source's opinion. No point may be dated meanwhile.</summary>
    public bool IsUndecided { get; private set; }

    /// <inheritdoc cref="Manifest.SuspectedClockError"/>
    public ClockError? Suspicion { get; private set; }

    private long WallMs => loop.Machine.Clock.UnixMs();

    public long Read()
    {
        var (wallMs, now) = (WallMs, loop.NowMs);
        if (!IsUndecided && !AreNear(wallMs - now, _wallOffsetMs))
        {
            IsUndecided = true;
            _jumped.Notify();
        }

        if (!IsUndecided)
        {
            _wallOffsetMs = wallMs - now;
            _offsetMs = !_isOverruled ? _wallOffsetMs : now > _slowsAt ? Math.Max(_wallOffsetMs, _offsetMs - ((now - _readAt) / 2)) : _offsetMs;
        }

        _readAt = now;
        return now + _offsetMs;
    }

    /// <summary>Sets the clock for a run that continues an archive. Returns the error to remove from the archive first, if any.</summary>
    public async Task<ClockError?> ResumeAsync(IArchiveReader archive, long lastMs, ClockError? suspicion, CancellationToken stop)
    {
        var sourceMs = await readSource(stop);
        var wallMs = WallMs;
        if (Math.Max(wallMs, sourceMs ?? wallMs) >= lastMs - ToleranceMs)
        {
            Start(lastMs, suspicion, sourceMs);
            return null;
        }

        Suspicion = null;
        if (suspicion is not null && lastMs - suspicion.AheadMs <= wallMs + ToleranceMs)
        {
            return suspicion;
        }

        // The present lies in a gap that the later points fit into: a jump made it. Their true times are unknown, and the latest possible are the safe ones,
        // because a restore then never has writes from after its time.
        if (sourceMs is not null && await archive.FindPointsAsync(wallMs, stop) is ({ } before, { } after) && lastMs - after.TimeMs < wallMs - before.TimeMs)
        {
            return new ClockError(before.TimeMs, lastMs - wallMs);
        }

        _era ??= (lastMs, lastMs, 0);
        Overrule(lastMs + 1, "behind the archive's last point");
        _slowsAt = loop.NowMs;
        return null;
    }

    /// <summary>Sets the clock, given the time of a point that is not in the future for both the wall clock and the source.</summary>
    public void Start(long lastMs, ClockError? suspicion, long? sourceMs)
    {
        var wallMs = WallMs;
        var (aheadMs, isBehind) = (wallMs - (sourceMs ?? wallMs), wallMs < lastMs - ToleranceMs);
        var isSameError = suspicion is not null && AreNear(suspicion.AheadMs, aheadMs);
        Suspicion = isBehind || AreNear(aheadMs, 0) ? null : isSameError ? suspicion : new ClockError(lastMs, aheadMs);
        if (isBehind)
        {
            Overrule(sourceMs ?? lastMs, "behind the archive and the source's clock");
        }
        else
        {
            FollowWall();
        }

        _era ??= (lastMs, Read(), 0);
        if (Suspicion is not null)
        {
            loop.Log.Warning("{0}", $"This machine's clock, which dates the backup, differs from the source's by {aheadMs / 1000} s. Correct the wrong one");
        }

        if (suspicion is not null && !isSameError)
        {
            loop.Log.Warning("{0}", $"In the last run this machine's clock differed from the source's by {suspicion.AheadMs / 1000} s. "
                + "If it was the wrong one, allow for that when you restore a time of that run");
        }
    }

    /// <summary>Judges each jump until it is stopped, and then calls back with the error that it has revealed in earlier points, if any.</summary>
    public async Task WatchAsync(Action<ClockError?> judged, CancellationToken stop)
    {
        while (true)
        {
            if (!IsUndecided)
            {
                await _jumped.WaitAsync(_isOverruled ? ReviewIntervalMs : long.MaxValue, stop);
            }

            var sourceMs = await readSource(stop);
            stop.ThrowIfCancellationRequested();
            judged(Judge(sourceMs));
        }
    }

    private static bool AreNear(long aMs, long bMs) => Math.Abs(aMs - bMs) <= ToleranceMs;

    private ClockError? Judge(long? sourceMs)
    {
        var (steadyMs, wallMs, era) = (Read(), WallMs, _era.GetValueOrDefault());
        var jumpMs = wallMs - steadyMs;
        if (AreNear(jumpMs, 0))
        {
            loop.Log.Info("This machine's clock agrees with the times of the restore points again");
            FollowWall();
            return null;
        }

        if (sourceMs is { } witnessMs && Math.Abs(witnessMs - steadyMs) < Math.Abs(witnessMs - wallMs))
        {
            Overrule(steadyMs, "wrong according to the source's clock");
            _slowsAt = long.MaxValue;
            return null;
        }

        var wasSuspected = Suspicion is not null && AreNear(Suspicion.AheadMs, -jumpMs);
        var isUndone = AreNear(era.JumpMs, -jumpMs);
        var error = wasSuspected ? Suspicion! with { AheadMs = -jumpMs }
            : isUndone || (era.FromMs > wallMs && era.FromMs + jumpMs > era.AfterMs) ? new ClockError(era.AfterMs, -jumpMs)
            : null;
        if (error is null && jumpMs < 0)
        {
            Overrule(steadyMs, "behind the archive's last point");
            _slowsAt = Math.Min(_slowsAt, loop.NowMs + LastingAfterMs);
            return null;
        }

        loop.Log.Warning("This machine's clock has jumped by {0} s, and the source does not contradict it. Restore points follow it", jumpMs / 1000);
        _era = error is null ? (steadyMs, wallMs, jumpMs) : (era.AfterMs, era.FromMs + jumpMs, wasSuspected || isUndone ? 0 : jumpMs);
        Suspicion = null;
        FollowWall();
        return error;
    }

    private void FollowWall()
    {
        _offsetMs = _wallOffsetMs = WallMs - loop.NowMs;
        (_isOverruled, IsUndecided, _slowsAt) = (false, false, long.MaxValue);
    }

    private void Overrule(long dateMs, string reason)
    {
        (_offsetMs, _wallOffsetMs, _readAt, _isOverruled, IsUndecided) = (dateMs - loop.NowMs, WallMs - loop.NowMs, loop.NowMs, true, false);
        loop.Log.Warning("{0}", $"This machine's clock has jumped to {UnixTime.Format(WallMs)}, which is {reason}. "
            + $"Restore points go on from {UnixTime.Format(dateMs)}. Correct the clock; if it is right, follow into a new archive");
    }
}
