namespace AkkaKv.Persistence.Aof;

/// <summary>What the writer of the file does next.</summary>
public enum AofStep
{
    /// <summary>Write what waits.</summary>
    Write,

    /// <summary>Fsync what is written.</summary>
    Fsync,

    /// <summary>Nothing before something comes or the time is over.</summary>
    Wait,
}

/// <summary>
/// When the file is written and fsynced. A pure decision: the caller gives the time (monotonic milliseconds) and tells what it has done.
/// </summary>
public sealed class AofPacing
{
    /// <summary>What waits is gathered for so long before it is written, unless somebody waits for it or it becomes much.</summary>
    public const long GatherMs = 5;

    /// <summary>So many bytes are written without gathering more.</summary>
    public const long GatherBytesMax = 256 * 1024;

    /// <summary>How long after a failure it is tried again.</summary>
    public const long RetryMs = 100;

    /// <summary>The second of <c>everysec</c>.</summary>
    public const long FsyncEveryMs = 1000;

    private long _writeFrom;
    private long _fsyncFrom;
    private long _retryFrom;

    /// <summary>When the disk must have it.</summary>
    public FsyncPolicy Policy { get; set; }

    /// <summary>Nothing is fsynced at present: a rewrite runs, and the settings say that it shall have the disk (<c>no-appendfsync-on-rewrite</c>).</summary>
    public bool IsFsyncSuspended { get; set; }

    /// <summary>Somebody waits until what comes is written: nothing is gathered.</summary>
    public bool IsAwaited { get; set; }

    /// <summary>An fsync runs in the background; only one runs at a time.</summary>
    public bool IsFsyncing { get; set; }

    /// <summary>What to do now.</summary>
    /// <param name="nowMs">The time.</param>
    /// <param name="waitingBytes">Bytes that are not written yet.</param>
    /// <param name="hasUnsynced">Whether something is written that was not fsynced.</param>
    /// <param name="isUrgent">Everything shall be on the disk as soon as possible: an order waits, or somebody asks for it.</param>
    /// <param name="waitMs">With <see cref="AofStep.Wait"/>: how long at most; -1: until something comes.</param>
    public AofStep Next(long nowMs, long waitingBytes, bool hasUnsynced, bool isUrgent, out long waitMs)
    {
        waitMs = -1;
        if (nowMs < _retryFrom)
        {
            waitMs = _retryFrom - nowMs;
            return AofStep.Wait;
        }

        // With always, only the last block may be unsynced: that is how a start tells an interrupted write from damage.
        var isAlways = Policy == FsyncPolicy.Always && !IsFsyncSuspended;
        if (isAlways && hasUnsynced && !IsFsyncing)
            return AofStep.Fsync;
        var fsyncsAtOnce = isUrgent || isAlways;
        if (waitingBytes > 0 && (fsyncsAtOnce || IsAwaited || waitingBytes >= GatherBytesMax || nowMs >= _writeFrom))
            return AofStep.Write;
        hasUnsynced &= !IsFsyncing;
        if (hasUnsynced && (fsyncsAtOnce || (Policy == FsyncPolicy.EverySecond && !IsFsyncSuspended && nowMs >= _fsyncFrom)))
            return AofStep.Fsync;
        if (waitingBytes > 0)
            waitMs = _writeFrom - nowMs;
        if (hasUnsynced && Policy == FsyncPolicy.EverySecond && !IsFsyncSuspended)
            waitMs = waitMs < 0 ? _fsyncFrom - nowMs : Math.Min(waitMs, _fsyncFrom - nowMs);
        return AofStep.Wait;
    }

    /// <summary>Something was written.</summary>
    public void Wrote(long nowMs)
    {
        _writeFrom = nowMs + GatherMs;
        _retryFrom = 0;
    }

    /// <summary>The disk has everything that is written.</summary>
    public void Fsynced(long nowMs)
    {
        _fsyncFrom = nowMs + FsyncEveryMs;
        _retryFrom = 0;
    }

    /// <summary>Writing or an fsync has failed.</summary>
    public void Failed(long nowMs) => _retryFrom = nowMs + RetryMs;
}
