using AkkaKv.Backup.Archives;

namespace AkkaKv.Backup.Recording;

/// <summary>
/// Buffers the replication stream received from one master until it is archived. Bytes may be archived only once a backup checkpoint with the same replication
/// id has reached their offset. The rest are dropped when the connection closes.
/// </summary>
internal sealed class UnarchivedStreamBuffer(ReplicationStreamPosition start)
{
    public const int ReadAheadBytes = 4 << 20;

    /// <summary>The most bytes of the replication stream that one call appends to the archive, so that the event loop is never blocked for long.</summary>
    private const int StepBytes = 256 << 10;

    private readonly ReplicationStreamScanner _scanner = new(start.Offset, start.Database);
    private readonly Queue<MasterOffsetCheckpoint> _checkpoints = new();
    private byte[] _buffer = [];
    private int _head;
    private int _length;
    private int _scanned;

    public string ReplicationId => start.ReplicationId;

    /// <summary>Whether a checkpoint is waiting because the replication stream has not yet been archived up to its offset.</summary>
    public bool IsBehind => _checkpoints.Count > 0;

    public bool CanAppend => _checkpoints.TryPeek(out var next) && (_scanned < _length || next.Offset <= _scanner.Offset);

    /// <summary>
    /// Whether to read more of the replication stream from the master. The read-ahead limit is exceeded only to complete a command or transaction that a
    /// checkpoint already covers, because it must be archived whole.
    /// </summary>
    public bool WantsInput => _length < ReadAheadBytes || (IsBehind && !CanAppend);

    public bool Awaits(MasterOffsetCheckpoint checkpoint) => _checkpoints.Contains(checkpoint);

    /// <summary>
    /// Queues a checkpoint, up to which the replication stream may be archived. Ignores one with another replication id, or from before the snapshot.
    /// </summary>
    public void Commit(MasterOffsetCheckpoint checkpoint)
    {
        if (checkpoint.ReplicationId == ReplicationId && checkpoint.Offset >= _scanner.Offset)
        {
            _checkpoints.Enqueue(checkpoint);
        }
    }

    public void Receive(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > _buffer.Length - _head - _length)
        {
            MakeRoom((long)_length + bytes.Length);
        }

        bytes.CopyTo(_buffer.AsSpan(_head + _length));
        _length += bytes.Length;
    }

    /// <summary>
    /// Appends buffered replication stream to the archive's log, at most up to the next checkpoint. Returns that checkpoint if the log has reached it,
    /// otherwise null. Requires <see cref="CanAppend"/>.
    /// </summary>
    public MasterOffsetCheckpoint? Append(BackupChainLogState log, IArchiveWriter writer)
    {
        var next = _checkpoints.Peek();
        var committed = Math.Max(0, next.Offset - _scanner.Offset);
        _scanned = (int)Math.Min(Math.Min(_length, committed), (long)_scanned + StepBytes);
        var whole = _scanner.Scan(_buffer.AsSpan(_head, _scanned));
        if (_scanned == committed && _scanner.Offset != next.Offset)
        {
            throw new InvalidDataException("the master's offset is not at the end of a command");
        }

        var end = new ReplicationStreamPosition(ReplicationId, _scanner.Offset, _scanner.Database);
        if (whole > 0)
        {
            writer.AppendLog(log.Id, _buffer.AsSpan(_head, whole), end, [.. _scanner.Events.Select(found => WithTimestamp(found, log.ReachedMs, next))]);
            _scanner.Events.Clear();
            Discard(whole);
        }

        log.End = end;
        if (end.Offset < next.Offset)
        {
            return null;
        }

        log.ReachedMs = next.TimeMs;
        next.ReachedBy.Add(log);
        return _checkpoints.Dequeue();
    }

    /// <summary>
    /// Sets the timestamp of a flush or SWAPDB in the backup. Operators restore to the moment before such a command, so the timestamp must be later than every
    /// restore point taken before the command, and no later than any that includes it.
    /// </summary>
    private static FlushOrSwapEvent WithTimestamp(FlushOrSwapEvent found, long lastWithoutMs, MasterOffsetCheckpoint firstWith)
    {
        var ranMs = found.TimeMs == 0 ? firstWith.TimeMs : found.TimeMs - firstWith.ClockSkewMs;
        return found with { TimeMs = Math.Min(Math.Max(ranMs, lastWithoutMs + 1), firstWith.TimeMs) };
    }

    private void Discard(int count)
    {
        _length -= count;
        _scanned -= count;
        _head = _length == 0 ? 0 : _head + count;
        if (_buffer.Length > 4 * ReadAheadBytes && _length < ReadAheadBytes)
        {
            MoveTo(new byte[2 * ReadAheadBytes]);
        }
    }

    private void MakeRoom(long needed)
    {
        if (needed > Array.MaxLength)
        {
            throw new InvalidDataException("a transaction is larger than 2 GB");
        }

        MoveTo(needed * 3 / 2 <= _buffer.Length ? _buffer : GC.AllocateUninitializedArray<byte>((int)Math.Min(needed * 2, Array.MaxLength)));
    }

    private void MoveTo(byte[] buffer)
    {
        _buffer.AsSpan(_head, _length).CopyTo(buffer);
        (_buffer, _head) = (buffer, 0);
    }
}
