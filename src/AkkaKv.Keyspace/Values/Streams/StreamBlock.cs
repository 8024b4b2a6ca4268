using System.Diagnostics;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>
/// The native block of a stream's node: its size class and snapshot marks, then the node's listpack (see <see cref="StreamNode"/>), then room.
/// </summary>
internal readonly unsafe struct StreamBlock(byte* block)
{
    private const int HeadSize = 8;

    // A node being filled gets its size divided by this as headroom, so that it is not reallocated for every entry.
    private const int HeadroomShare = 2;

    public byte* Address => block;

    /// <summary>
    /// One bit for each running snapshot, which records whether that snapshot has visited the stream node; see <see cref="Snapshots.DatabaseSnapshot"/>.
    /// </summary>
    public byte SnapshotMarks
    {
        get => block[1];
        set => block[1] = value;
    }

    /// <summary>The stream node's listpack and the spare room after it.</summary>
    public Span<byte> Buffer => new(block + HeadSize, (int)(NativeHeap.CapacityOf(block, *block) - HeadSize));

    /// <summary>The stream node's listpack, without spare room.</summary>
    public ReadOnlySpan<byte> Pack
    {
        get
        {
            var buffer = Buffer;
            return buffer[..Listpack.TotalBytes(buffer)];
        }
    }

    /// <summary>Allocates a stream node's block with an empty listpack.</summary>
    public static StreamBlock Create(NativeHeap heap, int size)
    {
        var created = Allocate(heap, Math.Max(size, Listpack.EmptySize));
        Listpack.Initialize(created.Buffer);
        return created;
    }

    /// <summary>Makes a block with a copy of a listpack.</summary>
    public static StreamBlock Create(NativeHeap heap, ReadOnlySpan<byte> pack)
    {
        var created = Allocate(heap, pack.Length);
        pack.CopyTo(created.Buffer);
        return created;
    }

    /// <summary>Returns this block if it has room for the added bytes, otherwise a larger replacement.</summary>
    public StreamBlock WithRoom(NativeHeap heap, int added)
    {
        var pack = Pack;
        if (Buffer.Length - pack.Length >= added)
        {
            return this;
        }

        var larger = Allocate(heap, pack.Length + added + (Math.Min(pack.Length, Listpack.MaxSafeSize / 4) / HeadroomShare));
        pack.CopyTo(larger.Buffer);
        Free(heap);
        return larger;
    }

    /// <summary>Returns this block if it has no spare room, otherwise a tightly sized replacement.</summary>
    public StreamBlock Fitted(NativeHeap heap)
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
