using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Modules;

/// <summary>A block of a database's heap with its length. The default value has no block, which differs from a block of length 0.</summary>
internal unsafe struct NativeBytes
{
    private byte _sizeClass;

    public int Length { get; private set; }

    public byte* Start { get; private set; }

    public readonly bool Exists => Start != null;

    public readonly Span<byte> Span => new(Start, Length);

    /// <summary>The bytes of the heap that the block takes.</summary>
    public readonly long Cost => Exists ? NativeHeap.CostOf(Start, _sizeClass) : 0;

    /// <summary>Allocates a block that begins with <paramref name="content"/>, followed by zeros up to <paramref name="lengthMin"/>.</summary>
    public static NativeBytes Of(NativeHeap heap, ReadOnlySpan<byte> content, int lengthMin = 0)
    {
        var bytes = new NativeBytes { Length = Math.Max(content.Length, lengthMin) };
        bytes.Start = heap.Allocate(Math.Max(bytes.Length, 1), out bytes._sizeClass);
        content.CopyTo(bytes.Span);
        bytes.Span[content.Length..].Clear();
        return bytes;
    }

    public readonly NativeBytes Copy(NativeHeap heap) => Exists ? Of(heap, Span) : default;

    /// <summary>Moves to a new block; see <see cref="Of"/>. The content may lie in the old block, which stays if memory runs out.</summary>
    public void Replace(NativeHeap heap, ReadOnlySpan<byte> content, int lengthMin = 0)
    {
        var successor = Of(heap, content, lengthMin);
        Free(heap);
        this = successor;
    }

    public void Compact(NativeHeap heap) => Start = (byte*)heap.Compact(Start, _sizeClass);

    public void Free(NativeHeap heap)
    {
        if (Exists)
        {
            heap.Free(Start, _sizeClass);
        }

        this = default;
    }
}
