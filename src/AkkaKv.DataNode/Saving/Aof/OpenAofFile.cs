using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>
/// The open append-only file and how much of the command stream it has. <see cref="AofWriter"/> decides when to write and fsync, on one thread at a time; any
/// thread may read the offsets.
/// </summary>
/// <remarks>
/// Offsets count the bytes of the stream; the file also has a checksum line before each write. With <c>always</c>, written bytes stay in memory until they are
/// fsynced. After a failed fsync it is unknown which of them reached the disk, so they are truncated and written again.
/// </remarks>
internal sealed class OpenAofFile
{
    private readonly IClock _clock;
    private readonly ReplicationBuffer _stream;
    private readonly ReplicationCursor _next;
    private readonly ReplicationCursor _unsynced;
    private readonly AofBlockWriter _blocks;
    private IAofFile _file;
    private long _fsyncedLength;
    private long _written;
    private long _fsynced;
    private int _unrepairedFsyncFailures;
    private long _writeNanosecondsMax;
    private long _fsyncNanosecondsMax;

    /// <param name="stream">The stream of commands. The append-only file gets the bytes that are appended from now on.</param>
    /// <param name="file">The append-only file to which commands are written initially.</param>
    /// <param name="clock">The clock that times writes and fsyncs.</param>
    public OpenAofFile(ReplicationBuffer stream, IAofFile file, IClock clock)
    {
        _stream = stream;
        _next = stream.OpenCursor(stream.EndOffset, lagMax: 0);
        _unsynced = stream.OpenCursor(stream.EndOffset, lagMax: 0);
        _blocks = new AofBlockWriter(stream.OpenCursor(stream.EndOffset, lagMax: 0));
        (_written, _fsynced) = (stream.EndOffset, stream.EndOffset);
        (_file, _fsyncedLength, _clock) = (file, file.Length, clock);
    }

    /// <summary>The append-only increment file that commands are currently written to.</summary>
    public IAofFile File => Volatile.Read(ref _file);

    /// <summary>The offset in the command stream up to which the append-only file has been written, though not necessarily fsynced.</summary>
    public long Written => Volatile.Read(ref _written);

    /// <summary>The offset in the command stream up to which the append-only file has been fsynced.</summary>
    public long Fsynced => Volatile.Read(ref _fsynced);

    /// <summary>Whether some written bytes await an fsync.</summary>
    public bool HasUnsynced => _written > _fsynced;

    /// <summary>How often an fsync has failed for bytes that could not be written again. Only a rewrite makes those bytes durable.</summary>
    public int UnrepairedFsyncFailures => Volatile.Read(ref _unrepairedFsyncFailures);

    /// <summary>Whether the last fsync failed.</summary>
    public bool IsFsyncFailing { get; private set; }

    /// <summary>The longest write and the longest fsync since the last call, in nanoseconds. Safe from any thread.</summary>
    public (long Write, long Fsync) TakeMaxLatencies() =>
        (Interlocked.Exchange(ref _writeNanosecondsMax, 0), Interlocked.Exchange(ref _fsyncNanosecondsMax, 0));

    /// <summary>Appends the next bytes of the command stream to the append-only file, as one checksummed block.</summary>
    /// <param name="length">The number of stream bytes to write.</param>
    /// <param name="keepsUntilFsync">
    /// Whether the written bytes are kept in memory until they are fsynced, so that they can be written again if the fsync fails.
    /// </param>
    /// <exception cref="IOException">The disk is full or has failed. The written and fsynced offsets are unchanged.</exception>
    public void Write(long length, bool keepsUntilFsync)
    {
        var start = _clock.Nanoseconds;
        _blocks.Write(_file, _next, length);
        Volatile.Write(ref _written, _next.Offset);
        if (!keepsUntilFsync)
        {
            _unsynced.GoTo(_next);
        }

        RecordLatency(ref _writeNanosecondsMax, start);
    }

    /// <summary>Fsyncs the append-only file on the calling thread.</summary>
    /// <exception cref="IOException">
    /// The fsync failed. Either <see cref="Written"/> was moved back so that the unsynced bytes are written again, or they could not be written again and
    /// <see cref="UnrepairedFsyncFailures"/> was incremented.
    /// </exception>
    public void Fsync()
    {
        var start = _clock.Nanoseconds;
        try
        {
            _file.Fsync();
        }
        catch (IOException)
        {
            IsFsyncFailing = true;
            WriteAgain();
            throw;
        }

        IsFsyncFailing = false;
        _unsynced.GoTo(_next);
        _fsyncedLength = _file.Length;
        Volatile.Write(ref _fsynced, _written);
        RecordLatency(ref _fsyncNanosecondsMax, start);
    }

    /// <summary>Applies the result of a background fsync of the append-only file.</summary>
    public void Apply(in BackgroundFsync.FsyncResult fsync)
    {
        RecordLatency(ref _fsyncNanosecondsMax, fsync.BegunAtNanoseconds);
        if (fsync.Failure is not null)
        {
            // The bytes whose fsync failed are no longer in memory, so they cannot be written again.
            Interlocked.Increment(ref _unrepairedFsyncFailures);
            IsFsyncFailing = true;
            return;
        }

        _fsyncedLength = fsync.Length;
        Volatile.Write(ref _fsynced, fsync.Offset);
    }

    /// <summary>Closes the current append-only file, which must be fsynced, and continues in the next file.</summary>
    public void SwitchTo(IAofFile next)
    {
        _file.Dispose();
        Volatile.Write(ref _file, next);
        _fsyncedLength = next.Length;
    }

    /// <summary>Closes the append-only file and frees its in-memory command stream. Nothing may be appended afterwards.</summary>
    public void Close()
    {
        _stream.Close();
        _file.Dispose();
    }

    /// <summary>
    /// Recovers from a failed fsync by arranging for the unsynced bytes to be written again, if they are still in memory. Retrying the fsync alone is not
    /// enough: the operating system reports the failure only once and may have dropped the dirty pages.
    /// </summary>
    private void WriteAgain()
    {
        if (_unsynced.Offset != _fsynced)
        {
            Interlocked.Increment(ref _unrepairedFsyncFailures);
            return;
        }

        _blocks.RollBack(_file, _fsyncedLength);
        _next.GoTo(_unsynced);
        Volatile.Write(ref _written, _fsynced);
    }

    private void RecordLatency(ref long max, long start)
    {
        var nanoseconds = _clock.Nanoseconds - start;
        if (nanoseconds > Volatile.Read(ref max))
        {
            Interlocked.Exchange(ref max, nanoseconds);
        }
    }
}
