using System.Diagnostics;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>
/// The native memory of one node of a stream. It holds the allocation's size class, one "visited" bit per running snapshot, the node's listpack (see
/// <see cref="StreamNode"/>) and then unused space.
/// </summary>
internal readonly unsafe struct StreamBlock(byte* block)
{
    private const int HeadSize = 8;

    // When a stream node's listpack must grow, its size divided by this number is allocated in addition, so that it is not reallocated for every new entry.
    private const int HeadroomDivisor = 2;

    public byte* Address => block;

    /// <summary>
    /// One bit per running snapshot, which records whether that snapshot has already visited this listpack of the stream; see
    /// <see cref="Snapshots.DatabaseSnapshot"/>.
    /// </summary>
    public byte SnapshotMarks
    {
        get => block[1];
        set => block[1] = value;
    }

    /// <summary>The memory of this stream node that is available for its listpack, including the unused space at the end.</summary>
    public Span<byte> Buffer => new(block + HeadSize, (int)(NativeHeap.CapacityOf(block, *block) - HeadSize));

    /// <summary>The listpack that holds this stream node's entries, without the unused space after it.</summary>
    public ReadOnlySpan<byte> Pack
    {
        get
        {
            var buffer = Buffer;
            return buffer[..Listpack.TotalBytes(buffer)];
        }
    }

    /// <summary>Allocates the memory for one node of a stream, and initialises it with an empty listpack.</summary>
    public static StreamBlock Create(NativeHeap heap, int size)
    {
        var created = Allocate(heap, Math.Max(size, Listpack.EmptySize));
        Listpack.Initialize(created.Buffer);
        return created;
    }

    /// <summary>Allocates the memory for one node of a stream, and copies the given listpack into it.</summary>
    public static StreamBlock Create(NativeHeap heap, ReadOnlySpan<byte> pack)
    {
        var created = Allocate(heap, pack.Length);
        pack.CopyTo(created.Buffer);
        return created;
    }

    /// <summary>
    /// Ensures that this stream node has room for <paramref name="added"/> more bytes. Returns the node itself if it does, and otherwise a larger copy that
    /// replaces it.
    /// </summary>
    public StreamBlock WithRoom(NativeHeap heap, int added)
    {
        var pack = Pack;
        if (Buffer.Length - pack.Length >= added)
        {
            return this;
        }

        var larger = Allocate(heap, pack.Length + added + (Math.Min(pack.Length, Listpack.MaxSafeSize / 4) / HeadroomDivisor));
        pack.CopyTo(larger.Buffer);
        Free(heap);
        return larger;
    }

    /// <summary>
    /// Shrinks a stream node's allocation to fit its listpack. Returns the new allocation, or the existing one if it has little unused space.
    /// </summary>
    public StreamBlock ShrinkToFit(NativeHeap heap)
    {
        var pack = Pack;
        if (pack.Length > SizeClasses.MaxSize - HeadSize ? Buffer.Length - pack.Length < pack.Length / 8
            : SizeClasses.ClassOf(pack.Length + HeadSize) == *block)
        {
            return this;
        }

        var fitted = Create(heap, pack);
        Free(heap);
        return fitted;
    }

    public void Free(NativeHeap heap) => heap.Free(block, *block);

    private static StreamBlock Allocate(NativeHeap heap, int size)
    {
        Debug.Assert(size >= Listpack.EmptySize);
        var created = heap.Allocate(size + HeadSize, out var sizeClass);
        *created = sizeClass;
        created[1] = heap.EntryMarks;
        return new StreamBlock(created);
    }
}
