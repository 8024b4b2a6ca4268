using System.Buffers;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace;

/// <summary>
/// A reference to the current bytes of a large string value, for reading later on another thread. The bytes stay valid until it is disposed, whatever happens
/// to the key. A write to the value meanwhile works on a copy.
/// </summary>
public sealed unsafe class CopyOnWriteStringReference : MemoryManager<byte>
{
    /// <summary>The shortest value that is shared. Copying a shorter one is cheaper.</summary>
    internal const int LengthMin = 16 * 1024;

    private readonly NativeMemorySource _source;
    private readonly int _length;
    private LargeBlockHeader* _block;

    internal CopyOnWriteStringReference(LargeBlockHeader* block, int length, NativeMemorySource source)
    {
        _block = block;
        (_length, _source) = (length, source);
        LargeBlockHeader.Share(block);
    }

    /// <inheritdoc/>
    public override Span<byte> GetSpan() => new(LargeBlockHeader.Content(_block), _length);

    /// <inheritdoc/>
    public override MemoryHandle Pin(int elementIndex = 0) => new(LargeBlockHeader.Content(_block) + elementIndex);

    /// <inheritdoc/>
    public override void Unpin()
    {
        // The memory never moves, so there is nothing to unpin.
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (_block != null)
        {
            LargeBlockHeader.Free(_block, _source);
        }

        _block = null;
    }
}
