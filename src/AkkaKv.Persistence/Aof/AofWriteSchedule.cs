namespace AkkaKv.Persistence.Aof;

/// <summary>The next step of the append-only file's writer.</summary>
public enum AofStep
{
    /// <summary>Write the pending bytes.</summary>
    Write,

    /// <summary>Fsync the written bytes.</summary>
    Fsync,

    /// <summary>Wait for new bytes or for the timeout.</summary>
    Wait,
}

/// <summary>
/// Decides when the append-only file is written and fsynced. It does no I/O: the caller passes the time (monotonic milliseconds) and reports what it has done.
/// </summary>
public sealed class AofWriteSchedule
{
    /// <summary>How long bytes are batched before they are written, unless a caller waits for them or they reach <see cref="GatherBytesMax"/>.</summary>
    public const long GatherMs = 5;

    /// <summary>A batch of this size is written at once.</summary>
    public const long GatherBytesMax = 256 * 1024;

    /// <summary>The delay before a failed write or fsync is retried.</summary>
    public const long RetryMs = 100;

    /// <summary>The fsync interval of <c>everysec</c>.</summary>
    public const long FsyncEveryMs = 1000;

    private long _writeFrom;
    private long _fsyncFrom;
    private long _retryFrom;

    /// <summary>The <c>appendfsync</c> policy.</summary>
    public FsyncPolicy Policy { get; set; }

    /// <summary>Whether fsyncs are suspended during a rewrite (<c>no-appendfsync-on-rewrite</c>).</summary>
    public bool IsFsyncSuspended { get; set; }

    /// <summary>Whether a reply or confirmation waits for the file, so that writes are not delayed for batching.</summary>
    public bool IsAwaited { get; set; }

    /// <summary>An fsync runs in the background; only one runs at a time.</summary>
    public bool IsFsyncing { get; set; }

    /// <summary>Chooses the writer's next step.</summary>
    /// <param name="nowMs">The time.</param>
    /// <param name="waitingBytes">Bytes that are not written yet.</param>
    /// <param name="hasUnsynced">Whether something is written that was not fsynced.</param>
    /// <param name="isUrgent">Whether everything must be fsynced as soon as possible, for example for a pending order or a flush.</param>
    /// <param name="waitMs">With <see cref="AofStep.Wait"/>, the longest wait; -1: until new bytes arrive.</param>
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
        {
            return AofStep.Fsync;
        }

        var fsyncsAtOnce = isUrgent || isAlways;
        if (waitingBytes > 0 && (fsyncsAtOnce || IsAwaited || waitingBytes >= GatherBytesMax || nowMs >= _writeFrom))
        {
            return AofStep.Write;
        }

        hasUnsynced &= !IsFsyncing;
        if (hasUnsynced && (fsyncsAtOnce || (Policy == FsyncPolicy.EverySecond && !IsFsyncSuspended && nowMs >= _fsyncFrom)))
        {
            return AofStep.Fsync;
        }

        if (waitingBytes > 0)
        {
            waitMs = _writeFrom - nowMs;
        }

        if (hasUnsynced && Policy == FsyncPolicy.EverySecond && !IsFsyncSuspended)
        {
            waitMs = waitMs < 0 ? _fsyncFrom - nowMs : Math.Min(waitMs, _fsyncFrom - nowMs);
        }

        return AofStep.Wait;
    }

    /// <summary>Something was written.</summary>
    public void Wrote(long nowMs)
    {
        _writeFrom = nowMs + GatherMs;
        _retryFrom = 0;
    }

    /// <summary>All written bytes have been fsynced.</summary>
    public void Fsynced(long nowMs)
    {
        _fsyncFrom = nowMs + FsyncEveryMs;
        _retryFrom = 0;
    }

    /// <summary>Writing or an fsync has failed.</summary>
    public void Failed(long nowMs) => _retryFrom = nowMs + RetryMs;
}
