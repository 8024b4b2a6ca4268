using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Modules.Sketches;

namespace AkkaKv.Modules.TopK;

/// <summary>
/// The operations of top-k lists. RDB files hold k, the width, the depth, the decay, the buckets as one string, the heap of the top k items as another, and
/// then each item's text followed by a zero byte.
/// </summary>
internal sealed class TopKTypeOperations() : ModuleTypeOperations("TopK-TYPE", version: 0), IPartialUndoOperations
{
    private const int ItemsPerSlice = 1024;

    public override DataType Type => ModuleTypes.TopK;

    public override void Load(Database database, ReadOnlySpan<byte> key, RdbModuleFieldBuffer fields)
    {
        var (k, width, depth, decay) = ((long)fields.TakeNumber(), (long)fields.TakeNumber(), (long)fields.TakeNumber(), fields.TakeDouble());
        if (!TopKView.Allows(k, width, depth) || decay is not (> 0 and <= 1))
        {
            throw new InvalidDataException("the dimensions or the decay of a top-k list are outside the limits");
        }

        var buckets = fields.TakeString();
        var image = fields.TakeString();
        if (buckets.Length != width * depth * TopKBucket.Size || image.Length != k * RdbTopKHeapItem.Size)
        {
            throw new InvalidDataException("the buckets or the heap of a top-k list do not match its dimensions");
        }

        // Ignore the item lengths stored in the RDB file's top-k heap, because Redis saves an item's text only up to its first zero byte.
        var lengths = new int[k];
        var text = TakeItems(fields, lengths);
        var list = TopKEditor.Create(database, key, (int)k, (int)width, (int)depth, decay, text.Length);
        var leaders = MemoryMarshal.Cast<byte, RdbTopKHeapItem>(image);
        buckets.CopyTo(MemoryMarshal.AsBytes(list.Buckets));
        list.Head.Additions = leaders[0].Padding;
        for (var position = 0; position < k; position++)
        {
            list.Put(position, text.Slice(list.Head.TextEnd, lengths[position]), leaders[position].Fingerprint, leaders[position].Count);
        }
    }

    public void Undo(Database database, KeyValueEntry entry, UndoRecord record) => TopKUndo.Apply(database, entry, record);

    internal override void Digest(KeyValueEntry entry, ref ValueDigest digest)
    {
        // Leave the top-k items' offsets in the text buffer out of the value's digest, because they only reflect the memory layout.
        var list = new TopKView(entry);
        var head = list.Head with { TextEnd = 0 };
        digest.Mix(MemoryMarshal.AsBytes(new ReadOnlySpan<TopKHeader>(in head)));
        digest.Mix(MemoryMarshal.AsBytes(list.Buckets));
        for (var position = 0; position < list.K; position++)
        {
            var leader = list.HeapItems[position] with { TextStart = 0 };
            digest.Mix(MemoryMarshal.AsBytes(new ReadOnlySpan<TopKHeapItem>(in leader)));
            digest.Mix(list.ItemAt(position));
        }
    }

    /// <summary>
    /// Hashes only the top-k list's parameters, not its content. The content can differ between a Redis master and its replica, because they draw different
    /// random numbers when adding an item.
    /// </summary>
    internal override void DigestReplicated(KeyValueEntry entry, ref ValueDigest digest)
    {
        var list = new TopKView(entry);
        digest.Mix(MemoryMarshal.AsBytes<double>([list.K, list.Width, list.Depth, list.Decay]));
    }

    protected override void SaveFields(KeyValueEntry entry, ModuleFieldWriter fields)
    {
        var count = SaveHeader(entry, fields);
        fields.String(BucketsOf(entry));
        using var image = new PooledBuffer<RdbTopKHeapItem>(count);
        DescribeItems(entry, 0, image.Span);
        fields.String(MemoryMarshal.AsBytes(image.Span));
        for (var position = 0; position < count;)
        {
            position = SaveItems(entry, position, fields);
        }
    }

    protected override IEnumerable<SlicedString?> SaveFieldsInSlices(FlatValueSnapshot value, ModuleFieldWriter fields)
    {
        var count = SaveHeader(value.Entry, fields);
        yield return SlicedString.Of(() => BucketsOf(value.Entry));
        var image = GC.AllocateUninitializedArray<RdbTopKHeapItem>(count);
        for (var position = 0; position < count; position += ItemsPerSlice)
        {
            DescribeItems(value.Entry, position, image.AsSpan(position, Math.Min(ItemsPerSlice, count - position)));
            yield return null;
        }

        yield return SlicedString.Of(() => MemoryMarshal.AsBytes(image.AsSpan()));
        for (var position = 0; position < count; position = SaveItems(value.Entry, position, fields))
        {
            yield return null;
        }
    }

    private static ReadOnlySpan<byte> BucketsOf(KeyValueEntry entry) => MemoryMarshal.AsBytes(new TopKView(entry).Buckets);

    /// <summary>Saves the list's parameters, and returns its k.</summary>
    private static int SaveHeader(KeyValueEntry entry, ModuleFieldWriter fields)
    {
        var list = new TopKView(entry);
        fields.Number((ulong)list.K);
        fields.Number((ulong)list.Width);
        fields.Number((ulong)list.Depth);
        fields.Double(list.Decay);
        return list.K;
    }

    private static void DescribeItems(KeyValueEntry entry, int first, Span<RdbTopKHeapItem> image)
    {
        var list = new TopKView(entry);
        for (var index = 0; index < image.Length; index++)
        {
            var leader = list.HeapItems[first + index];
            image[index] = new RdbTopKHeapItem(leader.Fingerprint, (uint)leader.Length, Pointer: 0, leader.Count, Padding: 0);
        }

        if (first == 0)
        {
            image[0].Padding = list.Head.Additions;
        }
    }

    /// <summary>Saves one slice of the items' texts, and returns the next position.</summary>
    private static int SaveItems(KeyValueEntry entry, int position, ModuleFieldWriter fields)
    {
        var list = new TopKView(entry);
        for (var bytes = 0; position < list.K && bytes < FlatValueSnapshot.SliceBytes; position++)
        {
            var item = list.ItemAt(position);
            using var terminated = new PooledBuffer<byte>(item.Length + 1);
            item.CopyTo(terminated.Span);
            terminated.Span[item.Length] = 0;
            fields.String(terminated.Span);
            bytes += item.Length + RdbTopKHeapItem.Size;
        }

        return position;
    }

    /// <summary>
    /// Reads the items of a top-k list from RDB fields. Returns their concatenated bytes, and stores each item's length in <paramref name="lengths"/>.
    /// </summary>
    private static ReadOnlySpan<byte> TakeItems(RdbModuleFieldBuffer fields, int[] lengths)
    {
        var text = new List<byte>();
        for (var position = 0; position < lengths.Length; position++)
        {
            if (fields.TakeString() is not [.. var item, 0])
            {
                throw new InvalidDataException("an item of a top-k list does not end in a zero byte");
            }

            if (item.Length > TopKView.ItemBytesMax - text.Count)
            {
                throw new InvalidDataException($"the items of a top-k list have more than {TopKView.ItemBytesMax} bytes");
            }

            text.AddRange(item);
            lengths[position] = item.Length;
        }

        return CollectionsMarshal.AsSpan(text);
    }
}
