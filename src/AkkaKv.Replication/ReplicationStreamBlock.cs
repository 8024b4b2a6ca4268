using AkkaKv.Protocol;

namespace AkkaKv.Replication;

/// <summary>
/// A piece of the replication stream. Written by one thread, read by others: bytes below <see cref="Length"/> never change while
/// the block is in use, and a block with a <see cref="Next"/> gets no more bytes.
/// </summary>
internal sealed class ReplicationStreamBlock
{
    private readonly PooledNativeMemoryBlock _memory = PooledNativeMemoryBlock.Take();
    private int _length;
    private ReplicationStreamBlock? _next;

    /// <summary>The block's whole memory, including the part not written yet.</summary>
    public Memory<byte> Bytes => _memory.Memory;

    /// <summary>The replication offset of the last byte before this block.</summary>
    public long Start { get; set; }

    /// <summary>
    /// The number of bytes written to this block of the replication stream. A reader thread that sees a new length also sees all bytes up to that length.
    /// </summary>
    public int Length
    {
        get => Volatile.Read(ref _length);
        set => Volatile.Write(ref _length, value);
    }

    /// <summary>The next block of the replication stream. A reader that sees a next block also sees this block's final length.</summary>
    public ReplicationStreamBlock? Next
    {
        get => Volatile.Read(ref _next);
        set => Volatile.Write(ref _next, value);
    }

    /// <summary>The replication offset of the last byte in this block.</summary>
    public long End => Start + Length;

    /// <summary>Appends bytes, which must fit in the block, and makes them visible to readers.</summary>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(_memory.GetSpan()[_length..]);
        Length = _length + bytes.Length;
    }

    /// <summary>
    /// Frees the block's memory and unlinks the next block, so that a forgotten reference to this block does not keep all later blocks alive.
    /// </summary>
    public void Release()
    {
        Next = null;
        _memory.Release();
    }
}
