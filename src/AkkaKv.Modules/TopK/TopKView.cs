using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Modules.TopK;

/// <summary>Reads a top-k list: HeavyKeeper's buckets (Gong et al., USENIX ATC 2018), and the k items with the highest counts.</summary>
public readonly ref struct TopKView
{
    /// <summary>
    /// The maximum saved size in bytes of a top-k list's buckets and heap. Together with <see cref="ItemBytesMax"/>, this keeps the list's DUMP within the size
    /// limit of one command argument.
    /// </summary>
    public const int TableBytesMax = 320 * 1024 * 1024;

    /// <summary>The maximum total size in bytes of the items in a top-k list.</summary>
    public const int ItemBytesMax = 64 * 1024 * 1024;

    /// <summary>
    /// The maximum number of bucket rows in a top-k list. It is limited because adding an item computes a hash, and may decay a bucket, in every row.
    /// </summary>
    public const int DepthMax = 4096;

    private const uint FingerprintSeed = 1919;

    private readonly Span<byte> _bytes;

    /// <summary>Opens an entry's top-k list for reading. The entry may come from the database or a snapshot.</summary>
    public TopKView(KeyValueEntry entry) => _bytes = entry.Block.Value;

    /// <summary>The k of the top-k list: the maximum number of items that it lists.</summary>
    public int K => Head.K;

    /// <summary>The number of buckets in each row of the top-k list.</summary>
    public int Width => Head.Width;

    /// <summary>The number of bucket rows of the top-k list.</summary>
    public int Depth => Head.Depth;

    /// <summary>The top-k decay base: a colliding item lowers a bucket's count with probability decay^count.</summary>
    public double Decay => Head.Decay;

    /// <summary>The total size in bytes of the items in the top-k list.</summary>
    public int ItemBytes => Head.ItemBytes;

    internal ref TopKHeader Head => ref MemoryMarshal.AsRef<TopKHeader>(_bytes);

    internal Span<TopKBucket> Buckets => MemoryMarshal.Cast<byte, TopKBucket>(_bytes[TopKHeader.Size..HeapItemsStart]);

    internal Span<TopKHeapItem> HeapItems => MemoryMarshal.Cast<byte, TopKHeapItem>(_bytes[HeapItemsStart..TextStart]);

    internal Span<byte> Text => _bytes[TextStart..];

    internal int TextStart => SizeOf(K, Width, Depth);

    internal int HeapItemsStart => SizeOf(0, Width, Depth);

    /// <summary>Whether a top-k list with this k, width and depth is within the size limits.</summary>
    public static bool Allows(long k, long width, long depth) =>
        k is >= 1 and <= TableBytesMax && width is >= 1 and <= TableBytesMax && depth is >= 1 and <= DepthMax
        && (k * RdbTopKHeapItem.Size) + (width * depth * TopKBucket.Size) <= TableBytesMax;

    /// <summary>The size in bytes of an empty top-k list with the given dimensions, which must be within the size limits.</summary>
    public static int SizeOf(int k, int width, int depth) => TopKHeader.Size + (width * depth * TopKBucket.Size) + (k * TopKHeapItem.Size);

    /// <summary>Whether the item is in the top-k list.</summary>
    public bool Contains(ReadOnlySpan<byte> item) => Find(item, FingerprintOf(item)) >= 0;

    /// <summary>
    /// The estimated count of an item. As in Redis, for an item in the top-k list, buckets that have decayed below the list's smallest count are ignored.
    /// </summary>
    public uint Estimate(ReadOnlySpan<byte> item)
    {
        var fingerprint = FingerprintOf(item);
        var highest = 0u;
        for (var row = 0; row < Depth; row++)
        {
            var bucket = BucketOf(item, row);
            if (bucket.Fingerprint == fingerprint)
            {
                highest = Math.Max(highest, bucket.Count);
            }
        }

        return highest > 0 && highest < HeapItems[0].Count && Find(item, fingerprint) >= 0 ? 0 : highest;
    }

    /// <summary>The top-k item at an index of the list's min-heap.</summary>
    public ReadOnlySpan<byte> ItemAt(int position) => Text.Slice(HeapItems[position].TextStart, HeapItems[position].Length);

    /// <summary>The count of the top-k item at an index of the min-heap, as of the last time that item was added.</summary>
    public uint CountAt(int position) => HeapItems[position].Count;

    /// <summary>
    /// Ranks the items of the top-k list: returns the heap indexes of those with a non-zero count, highest count first. Equal counts keep their heap order.
    /// </summary>
    /// <param name="room">A buffer for the result, with room for <see cref="K"/> indexes into the top-k list's heap.</param>
    public ReadOnlySpan<long> Rank(Span<long> room)
    {
        var leaders = HeapItems;
        var listed = 0;
        for (var position = 0; position < leaders.Length; position++)
        {
            if (leaders[position].Count != 0)
            {
                room[listed++] = (-(long)leaders[position].Count << 31) + position;
            }
        }

        var ranked = room[..listed];
        ranked.Sort();
        foreach (ref var position in ranked)
        {
            position &= int.MaxValue;
        }

        return ranked;
    }

    internal static uint FingerprintOf(ReadOnlySpan<byte> item) => MurmurHash.Of32(item, FingerprintSeed);

    internal ref TopKBucket BucketOf(ReadOnlySpan<byte> item, int row) => ref Buckets[(row * Width) + (int)(MurmurHash.Of32(item, (uint)row) % (uint)Width)];

    /// <summary>The index of an item in the top-k list's min-heap, or -1 if the item is not listed.</summary>
    internal int Find(ReadOnlySpan<byte> item, uint fingerprint)
    {
        var leaders = HeapItems;
        for (var position = 0; position < leaders.Length; position++)
        {
            if (leaders[position].Fingerprint == fingerprint && ItemAt(position).SequenceEqual(item))
            {
                return position;
            }
        }

        return -1;
    }

    /// <summary>Stores a top-k item at an index of the min-heap, without restoring heap order. The buffer for the items' bytes must have room for it.</summary>
    internal void Put(int position, ReadOnlySpan<byte> item, uint fingerprint, uint count)
    {
        item.CopyTo(Text[Head.TextEnd..]);
        Head.ItemBytes += item.Length - HeapItems[position].Length;
        HeapItems[position] = new TopKHeapItem(fingerprint, count, Head.TextEnd, item.Length);
        Head.TextEnd += item.Length;
    }
}
