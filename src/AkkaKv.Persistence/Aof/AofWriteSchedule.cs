using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Persistence.Aof;

/// <summary>What the writer of the append-only file does next: write, fsync or wait.</summary>
public enum AofWriterStep
{
    /// <summary>Write the pending bytes to the append-only file.</summary>
    Write,

    /// <summary>Fsync the bytes written to the append-only file.</summary>
    Fsync,

    /// <summary>The writer waits for new bytes or for its timeout.</summary>
    Wait,
}

/// <summary>
/// Decides when the append-only file is written and fsynced. It does no I/O: the caller passes the time (monotonic milliseconds) and reports what it has done.
/// </summary>
public sealed class AofWriteSchedule
{
    /// <summary>
    /// How long bytes are batched before they are written to the append-only file, unless a caller is waiting for them or they reach
    /// <see cref="GatherBytesMax"/>.
    /// </summary>
    public const long GatherMs = 5;

    /// <summary>Pending bytes are written without further delay once they reach this size.</summary>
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

    /// <summary>
    /// Whether a reply to a client or a confirmation to the master is waiting for the append-only file. If so, writes to the file are not delayed for batching.
    /// </summary>
    public bool IsAwaited { get; set; }

    /// <summary>Whether an fsync is running in the background. Only one runs at a time.</summary>
    public bool IsFsyncing { get; set; }

    /// <summary>Chooses whether the append-only file's writer writes, fsyncs or waits next.</summary>
    /// <param name="nowMs">The current monotonic time in milliseconds.</param>
    /// <param name="waitingBytes">The number of bytes that wait to be written to the file.</param>
    /// <param name="hasUnsynced">Whether bytes have been written to the file but not yet fsynced.</param>
    /// <param name="isUrgent">
    /// Whether everything must be fsynced as soon as possible, for example because a flush or another request to the writer is pending.
    /// </param>
    /// <param name="waitMs">With <see cref="AofWriterStep.Wait"/>, the longest wait; -1: until new bytes arrive.</param>
    public AofWriterStep Next(long nowMs, long waitingBytes, bool hasUnsynced, bool isUrgent, out long waitMs)
    {
        waitMs = -1;
        if (nowMs < _retryFrom)
        {
            waitMs = _retryFrom - nowMs;
            return AofWriterStep.Wait;
        }

        // With appendfsync always, fsync each block of the append-only file before writing the next. Recovery relies on only the last block being unsynced to
        // tell an interrupted write from corruption.
        var isAlways = Policy == FsyncPolicy.Always && !IsFsyncSuspended;
        if (isAlways && hasUnsynced && !IsFsyncing)
        {
            return AofWriterStep.Fsync;
        }

        var fsyncsAtOnce = isUrgent || isAlways;
        if (waitingBytes > 0 && (fsyncsAtOnce || IsAwaited || waitingBytes >= GatherBytesMax || nowMs >= _writeFrom))
        {
            return AofWriterStep.Write;
        }

        hasUnsynced &= !IsFsyncing;
        if (hasUnsynced && (fsyncsAtOnce || (Policy == FsyncPolicy.EverySecond && !IsFsyncSuspended && nowMs >= _fsyncFrom)))
        {
            return AofWriterStep.Fsync;
        }

        if (waitingBytes > 0)
        {
            waitMs = _writeFrom - nowMs;
        }

        if (hasUnsynced && Policy == FsyncPolicy.EverySecond && !IsFsyncSuspended)
        {
            waitMs = waitMs < 0 ? _fsyncFrom - nowMs : Math.Min(waitMs, _fsyncFrom - nowMs);
        }

        return AofWriterStep.Wait;
    }

    /// <summary>Records that pending bytes were written to the append-only file.</summary>
    public void Wrote(long nowMs)
    {
        _writeFrom = nowMs + GatherMs;
        _retryFrom = 0;
    }

    /// <summary>Records that all written bytes have been fsynced.</summary>
    public void Fsynced(long nowMs)
    {
        _fsyncFrom = nowMs + FsyncEveryMs;
        _retryFrom = 0;
    }

    /// <summary>Records a failed write or fsync, which delays the next attempt.</summary>
    public void Failed(long nowMs) => _retryFrom = nowMs + RetryMs;
}
