using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Undo;

namespace AkkaKv.Modules.BloomFilters;

/// <summary>Saves and restores the bytes in which a new item sets bits. A filter that grows is copied.</summary>
internal static unsafe class BloomUndo
{
    public static void SaveBits(this UndoLog undo, BloomFilterHeader* filter, BloomHash hash)
    {
        var layer = filter->Chain.Newest;
        var saved = undo.ReservePart(operation: 0, hash, name: default, (int)layer->Shape.Layer.Hashes).Bytes;
        for (var index = 0; index < saved.Length; index++)
        {
            saved[index] = ByteOf(filter, hash, index);
        }
    }

    public static void Apply(KeyValueEntry entry, UndoRecord record)
    {
        var filter = (BloomFilterHeader*)entry.Block.ValueAddress;
        for (var index = 0; index < record.Bytes.Length; index++)
        {
            ByteOf(filter, record.State<BloomHash>(), index) = record.Bytes[index];
        }

        filter->Chain.Newest->Shape.Layer.Items--;
        filter->Items--;
    }

    private static ref byte ByteOf(BloomFilterHeader* filter, BloomHash hash, int index) =>
        ref filter->Chain.Newest->Data[filter->Chain.Newest->Shape.PositionOf(hash.First + ((ulong)index * hash.Step)) >> 3];
}
