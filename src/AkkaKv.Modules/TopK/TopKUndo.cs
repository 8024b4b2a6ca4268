using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Undo;

namespace AkkaKv.Modules.TopK;

/// <summary>Saves and restores the buckets of one item, and the k leading items.</summary>
internal static class TopKUndo
{
    private const byte Buckets = 0;
    private const byte Leaders = 1;

    /// <summary>Saves the list's header and an item's buckets.</summary>
    public static void SaveBuckets(this UndoLog undo, TopKView list, ReadOnlySpan<byte> item)
    {
        var saved = undo.ReservePart(Buckets, list.Head, item, list.Depth * TopKBucket.Size).Bytes;
        for (var row = 0; row < list.Depth; row++)
        {
            MemoryMarshal.Write(saved[(row * TopKBucket.Size)..], list.BucketOf(item, row));
        }
    }

    /// <summary>Saves the heap and its texts, which end the value.</summary>
    public static void SaveLeaders(this UndoLog undo, KeyValueEntry entry)
    {
        var start = new TopKView(entry).HeapItemsStart;
        undo.AddPartOnce(id: default, Leaders, start, entry.Block.Value[start..]);
    }

    public static void Apply(Database database, KeyValueEntry entry, UndoRecord record)
    {
        if (record.Operation == Leaders)
        {
            var start = record.State<int>();
            record.Bytes.CopyTo(database.LocationOf(entry).Resize(start + record.Bytes.Length)[start..]);
            return;
        }

        var list = new TopKView(entry);
        for (var row = 0; row < list.Depth; row++)
        {
            list.BucketOf(record.Name, row) = MemoryMarshal.Read<TopKBucket>(record.Bytes[(row * TopKBucket.Size)..]);
        }

        list.Head = record.State<TopKHeader>();
    }
}
