namespace AkkaKv.Replication;

/// <summary>
/// One reader's position in a <see cref="ReplicationBuffer"/>. Used by one thread at a time, which may differ from the writer's. Peeked bytes stay unchanged
/// until the cursor advances over them.
/// </summary>
public sealed class ReplicationCursor
{
    private ReplicationStreamBlock _block;
    private int _inBlock;
    private long _offset;
    private long _heldStart;
    private bool _isReleased;

    /// <summary>
    /// The newest block of the replication buffer at the time this cursor was cut off, for example for lagging too far. Later blocks may be reused although the
    /// cursor has not read them.
    /// </summary>
    private ReplicationStreamBlock? _lastBlock;

    internal ReplicationCursor(ReplicationStreamBlock block, long offset, long lagMax)
    {
        _block = block;
        _inBlock = (int)(offset - block.Start);
        _offset = offset;
        _heldStart = block.Start;
        LagMax = lagMax;
    }

    /// <summary>The offset of the last byte consumed. Safe from any thread.</summary>
    public long Offset => Volatile.Read(ref _offset);

    /// <summary>
    /// How many bytes the cursor may lag behind the end of the replication stream before it is cut off; 0 for no limit. Use only on the thread that writes the
    /// buffer.
    /// </summary>
    public long LagMax { get; set; }

    /// <summary>
    /// True once the cursor has been cut off, for example for exceeding its lag limit. Its next bytes are no longer kept, so the link must be closed.
    /// </summary>
    public bool IsOverrun => Volatile.Read(ref _lastBlock) is not null;

    /// <summary>
    /// Blocks of the replication buffer that start at or after this offset must not be overwritten, because the cursor's reader may be using them.
    /// </summary>
    internal long HeldStart => Volatile.Read(ref _heldStart);

    /// <summary>The number of replication stream bytes that the cursor has not read yet.</summary>
    public long CountUnread()
    {
        var last = _block;
        while (After(last) is { } next)
        {
            last = next;
        }

        return last.End - _offset;
    }

    /// <summary>The next contiguous bytes of the replication stream; empty when the cursor has read everything.</summary>
    public ReadOnlyMemory<byte> Peek()
    {
        MoveToUnread();
        return _block.Bytes.Slice(_inBlock, _block.Length - _inBlock);
    }

    /// <summary>
    /// Adds the next unread parts of the replication stream to a list of buffers for a vectored send, up to <paramref name="bytesMax"/> bytes. Returns the
    /// number of bytes added.
    /// </summary>
    public int Peek(IList<ReadOnlyMemory<byte>> segments, int bytesMax)
    {
        MoveToUnread();
        var total = 0;
        var from = _inBlock;
        for (ReplicationStreamBlock? block = _block, next; block is not null && total < bytesMax; block = next)
        {
            next = After(block);
            var length = Math.Min(block.Length - from, bytesMax - total);
            if (length > 0)
            {
                segments.Add(block.Bytes.Slice(from, length));
            }

            total += length;
            from = 0;
        }

        return total;
    }

    /// <summary>Advances the cursor over <paramref name="count"/> delivered bytes, which the buffer may then drop.</summary>
    public void Advance(int count)
    {
        var left = count;
        while (left > 0)
        {
            MoveToUnread();
            var step = Math.Min(left, _block.Length - _inBlock);
            if (step == 0)
            {
                throw new ArgumentOutOfRangeException(nameof(count), count, "more than there is to read");
            }

            _inBlock += step;
            left -= step;
        }

        Volatile.Write(ref _offset, _offset + count);
        MoveToUnread();
    }

    /// <summary>
    /// Moves this cursor to the position of another cursor on the same replication buffer. Moving backwards is safe, because the other cursor has kept the data
    /// from its position on from being overwritten.
    /// </summary>
    public void GoTo(ReplicationCursor other)
    {
        // While this cursor moves to another cursor's position, retain the replication buffer from the earlier of the two positions, so that nothing between
        // them is overwritten.
        Volatile.Write(ref _heldStart, Math.Min(_heldStart, other._heldStart));
        (_block, _inBlock) = (other._block, other._inBlock);
        Volatile.Write(ref _offset, other._offset);
        Volatile.Write(ref _heldStart, other._heldStart);
    }

    internal void CutOff(ReplicationStreamBlock newest) => Volatile.Write(ref _lastBlock, newest);

    internal bool TryRelease() => !_isReleased && (_isReleased = true);

    /// <summary>
    /// Returns the next buffer block that this cursor may read. <c>Next</c> must be read before <c>_lastBlock</c>: a reader that sees a block appended after
    /// its cursor was cut off is then sure to see the cut-off too.
    /// </summary>
    private ReplicationStreamBlock? After(ReplicationStreamBlock block) => block.Next is { } next && block != Volatile.Read(ref _lastBlock) ? next : null;

    private void MoveToUnread()
    {
        // Read a buffer block's Next before its length, because the length is final only once the block has a successor.
        while (After(_block) is { } next && _inBlock == _block.Length)
        {
            _block = next;
            _inBlock = 0;
            Volatile.Write(ref _heldStart, next.Start);
        }
    }
}
