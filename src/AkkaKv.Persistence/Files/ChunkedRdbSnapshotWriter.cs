using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Persistence.Files;

/// <summary>
/// Writes a snapshot of the keyspace as an RDB, in chunks, for a full resynchronisation or for a file. It runs on the keyspace thread, and requests are
/// executed between chunks.
/// </summary>
public sealed class ChunkedRdbSnapshotWriter(StoreSnapshot snapshot, RdbPreamble preamble, RdbFormat format, IClock clock, IBackgroundWorkRunner workers)
{
    /// <summary>The size in bytes at which a chunk of the RDB is ended, even if its time slice is not used up.</summary>
    private const int PieceBytesMax = 1024 * 1024;

    /// <summary>
    /// The number of RDB bytes written between two checks of whether the chunk's time limit has passed. While an abandoned snapshot is cleaned up,
    /// <c>StepsPerClockCheck</c> sets the interval instead.
    /// </summary>
    private const int BytesPerClockCheck = 8 * 1024;
    private const int StepsPerClockCheck = 256;

    private readonly OutputBuffer _output = new();
    private StoreRdbWriter? _dump;

    /// <summary>Whether the whole RDB has been produced.</summary>
    public bool IsComplete => _dump is { IsFinished: true };

    /// <summary>The number of keys written to the RDB so far.</summary>
    public long KeyCount => _dump?.KeyCount ?? 0;

    /// <inheritdoc cref="StoreRdbWriter.NewerKeys"/>
    public IReadOnlyList<IncompatibleKey> NewerKeys => _dump?.NewerKeys ?? [];

    /// <summary>
    /// Whether the values written so far require RDB version <see cref="RdbWriter.NewestFormatVersion"/>. The RDB header is written before that is known.
    /// </summary>
    public bool NeedsNewestVersion =>
        _dump is not null && (_dump.HasWritten(PostRedis70ValueFeature.StreamState) || _dump.HasWritten(PostRedis70ValueFeature.Array));

    /// <summary>The total number of keys in the snapshot.</summary>
    public long KeysTotal { get; } = snapshot.KeysTotal;

    /// <summary>
    /// Produces the next chunk of the RDB. It stops at the maximum chunk size or, unless the caller may block the keyspace, when its slice ends.
    /// </summary>
    public OutputBuffer WritePiece(bool isUrgent = false, long earnedNanoseconds = 0)
    {
        _dump ??= new StoreRdbWriter(snapshot, _output, preamble, format);
        var until = clock.Nanoseconds + Math.Max(earnedNanoseconds, BackgroundShare.SliceNanoseconds);
        var bytesMax = BackgroundShare.BytesFor(earnedNanoseconds, PieceBytesMax);
        while (!_dump.Continue(BytesPerClockCheck) && _output.Length < bytesMax && (isUrgent || clock.Nanoseconds < until))
        {
            // The loop body is empty, because the call in the loop condition writes the RDB.
        }

        var piece = new OutputBuffer();
        _output.MoveTo(piece);
        return piece;
    }

    /// <summary>Abandons the rest of the RDB, so that the snapshot preserves no more old values. <see cref="Clear"/> finishes the cleanup.</summary>
    public void Abandon() => snapshot.Abandon();

    /// <summary>Runs one slice of the cleanup of an abandoned or completed snapshot. Returns true when it is done and its memory is being freed.</summary>
    public bool Clear(long earnedNanoseconds = 0) => Clear(snapshot, clock, workers, earnedNanoseconds);

    /// <inheritdoc cref="Clear(long)"/>
    internal static bool Clear(StoreSnapshot snapshot, IClock clock, IBackgroundWorkRunner workers, long earnedNanoseconds)
    {
        var until = clock.Nanoseconds + Math.Max(earnedNanoseconds, BackgroundShare.SliceNanoseconds);
        var nothing = 0;
        while (!snapshot.Continue(
            StepsPerClockCheck, ref nothing, static (ref int _, int _, KeyValueEntry _) => { }, static (ref int _, int _, in LargeValueSnapshotPart _) => { }))
        {
            if (clock.Nanoseconds >= until)
            {
                return false;
            }
        }

        // Free the snapshot on a worker, because it may hold large databases that were flushed meanwhile.
        workers.Run(snapshot.Dispose);
        return true;
    }
}
