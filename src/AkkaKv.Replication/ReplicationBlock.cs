using AkkaKv.Protocol;

namespace AkkaKv.Replication;

/// <summary>
/// A piece of the replication stream. Written by one thread, read by others: bytes below <see cref="Length"/> never change while
/// the block is in use, and a block with a <see cref="Next"/> gets no more bytes.
/// </summary>
internal sealed class ReplicationBlock
{
    private readonly NativeBlock _memory = NativeBlock.Take();
    private int _length;
    private ReplicationBlock? _next;

    /// <summary>All of the block, written or not.</summary>
    public Memory<byte> Bytes => _memory.Memory;

    /// <summary>The replication offset of the last byte before this block.</summary>
    public long Start { get; set; }

    /// <summary>The number of bytes written. A reader sees a new length only after the bytes that it covers.</summary>
    public int Length
    {
        get => Volatile.Read(ref _length);
        set => Volatile.Write(ref _length, value);
    }

    /// <summary>The block that follows. A reader that sees one then sees this block's final length.</summary>
    public ReplicationBlock? Next
    {
        get => Volatile.Read(ref _next);
        set => Volatile.Write(ref _next, value);
    }

    /// <summary>The replication offset of the last byte in this block.</summary>
    public long End => Start + Length;

    /// <summary>Adds bytes, which must fit, and shows them to readers.</summary>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(_memory.GetSpan()[_length..]);
        Length = _length + bytes.Length;
    }

    /// <summary>Gives the memory back. The link is cut, so that a forgotten reference to this block does not keep all later ones alive.</summary>
    public void Release()
    {
        Next = null;
        _memory.Release();
    }
}
