using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Replication;

/// <summary>
/// The replication stream that is still in memory: one chain of blocks that serves as the backlog for partial resynchronisation and
/// as the output queue of every replica, so that a byte is stored once however many replicas there are.
/// </summary>
/// <remarks>
/// Only the single writer thread may call this class's members. Each <see cref="ReplicationCursor"/> is read by one other thread without locks. Offsets count
/// bytes from the start of the replication stream; as in Redis, the first byte has offset 1. The backlog keeps <see cref="SizeMax"/> bytes, and older bytes
/// only for a lagging cursor that is still within its lag limit.
/// </remarks>
public sealed class ReplicationBuffer
{
    /// <summary>
    /// Bytes per block of the replication buffer: small enough that the backlog is trimmed to within a few percent of its size, large enough that a send
    /// usually needs only one block.
    /// </summary>
    public const int BlockSize = PooledNativeMemoryBlock.Size;

    /// <summary>Redis's default for repl-backlog-size.</summary>
    public const long DefaultSizeMax = 1024 * 1024;

    private const int FreeBlocksMax = 8;

    private readonly List<ReplicationCursor> _cursors = [];

    /// <summary>
    /// Memory blocks that were dropped from the replication backlog but cannot be reused yet, because a reader that was cut off for lagging may still be
    /// sending from them.
    /// </summary>
    private readonly List<ReplicationStreamBlock> _retiredBlocks = [];

    private ReplicationStreamBlock? _head;
    private ReplicationStreamBlock? _tail;
    private ReplicationStreamBlock? _free;
    private int _freeCount;
    private int _blockCount;
    private int _overrunCount;
    private long _sizeMax = DefaultSizeMax;

    /// <summary>How many of the oldest backlog blocks may still be read by a reader that was cut off for lagging.</summary>
    private int _reachableCount;

    /// <summary>The minimum history to keep, in bytes (repl-backlog-size). Lowering it frees memory at once.</summary>
    public long SizeMax
    {
        get => _sizeMax;
        set
        {
            _sizeMax = Math.Max(value, 1);
            Trim();
        }
    }

    /// <summary>Whether replication history is being kept. Otherwise the replication offset does not advance.</summary>
    public bool IsActive => _tail is not null;

    /// <summary>The offset of the last byte of the stream (master_repl_offset).</summary>
    public long EndOffset { get; private set; }

    /// <summary>
    /// The offset that a quorum's majority has. A reader that has reached it may be needed for the next confirmation, so it is not cut off, even by one write
    /// that exceeds its limit.
    /// </summary>
    public long ConfirmedOffset { get; set; } = long.MaxValue;

    /// <summary>The offset of the oldest byte in the backlog (repl_backlog_first_byte_offset); 0 while there is no backlog.</summary>
    public long FirstOffset => _head is null ? 0 : _head.Start + 1;

    /// <summary>The number of bytes in the replication backlog (repl_backlog_histlen).</summary>
    public long HistoryLength => _head is null ? 0 : EndOffset - _head.Start;

    /// <summary>Memory taken by blocks in use and blocks kept for reuse, in bytes.</summary>
    public long MemoryUsage => (_blockCount + _freeCount) * (long)BlockSize;

    /// <summary>
    /// Drops the replication backlog, which invalidates every reader's cursor, and continues with an empty backlog after <paramref name="endOffset"/>.
    /// </summary>
    public void Start(long endOffset)
    {
        Stop(endOffset);
        _tail = _head = TakeBlock();
    }

    /// <summary>
    /// Drops the replication backlog, which invalidates every reader's cursor, and keeps no backlog from now on. The replication offset becomes
    /// <paramref name="endOffset"/>.
    /// </summary>
    public void Stop(long endOffset)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(endOffset);
        for (var index = _cursors.Count - 1; index >= 0; index--)
        {
            CutOff(index);
        }

        while (_head is not null)
        {
            DropHead();
        }

        _tail = null;
        EndOffset = endOffset;
    }

    /// <summary>
    /// Stops the replication backlog and frees all its memory at once, without waiting for a garbage collection. No reader may use its cursor afterwards.
    /// </summary>
    public void Close()
    {
        Stop(EndOffset);
        ReleaseRetiredBlocks();
        while (_free is { } block)
        {
            _free = block.Next;
            block.Release();
        }

        _freeCount = 0;
    }

    /// <summary>
    /// Adds bytes to the replication stream; they are visible to readers when the call returns. While no backlog is kept, the bytes are dropped and the offset
    /// does not advance.
    /// </summary>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        if (_tail is null)
        {
            return;
        }

        while (bytes.Length > 0)
        {
            if (_tail.Length == BlockSize)
            {
                AddBlock();
            }

            var taken = Math.Min(bytes.Length, BlockSize - _tail.Length);
            EndOffset += taken;
            _tail.Append(bytes[..taken]);
            bytes = bytes[taken..];
        }
    }

    /// <summary>
    /// Whether a reader can continue from the backlog after <paramref name="offset"/>: the next byte is either still in the backlog or the next to be appended.
    /// </summary>
    public bool Covers(long offset) => _head is not null && offset >= _head.Start && offset <= EndOffset;

    /// <summary>Opens a cursor that reads the replication stream after <paramref name="offset"/>.</summary>
    /// <param name="offset">The last offset that the reader already has; <see cref="Covers"/> must be true for it.</param>
    /// <param name="lagMax">
    /// Bytes that the reader may be behind before it is cut off, 0 for no limit (the hard limit of client-output-buffer-limit
    /// replica). The backlog size counts as the limit where it is larger, as in Redis.
    /// </param>
    public ReplicationCursor OpenCursor(long offset, long lagMax)
    {
        if (!Covers(offset))
        {
            throw new ArgumentOutOfRangeException(nameof(offset), offset, $"the history holds {FirstOffset} to {EndOffset}");
        }

        var block = _head!;
        while (block.End <= offset && block.Next is { } next)
        {
            block = next;
        }

        var cursor = new ReplicationCursor(block, offset, lagMax);
        _cursors.Add(cursor);
        return cursor;
    }

    /// <summary>Releases a cursor. Its reader must have stopped using it, because its blocks may be overwritten at once.</summary>
    public void Release(ReplicationCursor cursor)
    {
        if (_cursors.Remove(cursor))
        {
            Trim();
        }
        else if (cursor.IsOverrun && cursor.TryRelease() && --_overrunCount == 0)
        {
            ReleaseRetiredBlocks();
        }
    }

    private void ReleaseRetiredBlocks()
    {
        foreach (var block in _retiredBlocks)
        {
            block.Release();
        }

        _retiredBlocks.Clear();
        _reachableCount = 0;
    }

    private void AddBlock()
    {
        Invariant.Check(_tail?.End == EndOffset, "The blocks of the replication stream have no gaps.");
        var block = TakeBlock();
        _tail!.Next = block;
        _tail = block;
        Trim();
    }

    /// <summary>
    /// Shrinks the replication backlog to <see cref="SizeMax"/>. Appending does this automatically, but call it periodically too, to free data that a reader
    /// still needed at the last append.
    /// </summary>
    public void Trim()
    {
        while (_head is not null && _head != _tail && HistoryLength - _head.Length >= _sizeMax)
        {
            if (!CutOffReadersOf(_head))
            {
                return;
            }

            DropHead();
        }
    }

    /// <summary>
    /// Cuts off the readers that still need this block of the replication backlog but are over their lag limit. Returns false if a reader within its limit
    /// still needs the block.
    /// </summary>
    private bool CutOffReadersOf(ReplicationStreamBlock block)
    {
        for (var index = _cursors.Count - 1; index >= 0; index--)
        {
            var cursor = _cursors[index];
            if (cursor.HeldStart > block.Start)
            {
                continue;
            }

            var lagMax = cursor.LagMax == 0 ? long.MaxValue : Math.Max(cursor.LagMax, _sizeMax);
            if (EndOffset - cursor.Offset <= lagMax || cursor.Offset >= ConfirmedOffset)
            {
                return false;
            }

            CutOff(index);
        }

        return true;
    }

    private void CutOff(int index)
    {
        _cursors[index].CutOff(_tail!);
        _cursors.RemoveAt(index);
        _overrunCount++;
        _reachableCount = _blockCount;
    }

    private void DropHead()
    {
        var block = _head!;
        foreach (var cursor in _cursors)
        {
            Invariant.Check(cursor.HeldStart > block.Start, "A block of the replication stream is dropped only when no reader needs it.");
        }

        _head = block.Next;
        _blockCount--;

        // A reader that was cut off for lagging may not have noticed yet, and may still be sending from this backlog block or the following ones. Do not reuse
        // the blocks that it can reach until the reader is released.
        if (_reachableCount > 0)
        {
            _reachableCount--;
            _retiredBlocks.Add(block);
            return;
        }

        if (_freeCount >= FreeBlocksMax)
        {
            block.Release();
            return;
        }

        block.Length = 0;
        block.Next = _free;
        _free = block;
        _freeCount++;
    }

    private ReplicationStreamBlock TakeBlock()
    {
        var block = _free;
        if (block is null)
        {
            block = new ReplicationStreamBlock();
        }
        else
        {
            _free = block.Next;
            _freeCount--;
            block.Next = null;
        }

        _blockCount++;
        block.Start = EndOffset;
        return block;
    }
}
