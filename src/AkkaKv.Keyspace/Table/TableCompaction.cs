using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Table;

/// <summary>Moves the blocks of a hash table out of sparse pages; see <see cref="MemoryCompaction"/>.</summary>
internal static unsafe class TableCompaction
{
    /// <summary>One step of <see cref="TableIteration.Scan"/> that also compacts the buckets. The visitor may move its entry.</summary>
    public static ulong Scan<TState>(HashTable table, NativeHeap heap, ulong cursor, ref TState state, EntryVisitor<TState> visit)
    {
        if (cursor == 0)
        {
            table.Root->Main.Compact(heap);
            table.Root->Target.Compact(heap);
        }

        CompactChain(table.FirstBucket(cursor), heap);
        if (table.Root->IsGrowing)
        {
            CompactChain(table.FirstBucket(cursor + table.Root->Main.Mask + 1), heap);
        }

        return TableIteration.Scan(table, cursor, ref state, visit);
    }

    /// <summary>Compacts only the buckets at a cursor, and returns the next cursor.</summary>
    public static ulong CompactBuckets(HashTable table, NativeHeap heap, ulong cursor) =>
        Scan(table, heap, cursor, ref heap, static (ref NativeHeap _, KeyValueEntry _) => { });

    /// <summary>Also compacts the entries, to which nothing but the table may point. Those with an expiry are left to the tree that orders them.</summary>
    public static ulong CompactEntries(HashTable table, NativeHeap heap, ulong cursor) =>
        Scan(table, heap, cursor, ref heap, static (ref NativeHeap it, KeyValueEntry entry) =>
        {
            if (!entry.Block.HasExpiry)
            {
                entry.Slot.Bucket->SetAddress(entry.Slot.Index, (byte*)it.Compact(entry.Block.Address, entry.Block.SizeClass));
            }
        });

    /// <summary>Moves an entry that was found through another structure, which the caller updates.</summary>
    public static KeyValueMemoryBlock Compact(HashTable table, NativeHeap heap, KeyValueMemoryBlock entry)
    {
        if (!heap.ShouldMove(entry.Address, entry.SizeClass))
        {
            return entry;
        }

        var slot = table.Find(entry, table.Hash(entry.Key));
        slot.Bucket->SetAddress(slot.Index, heap.Move(entry.Address, entry.SizeClass));
        return slot.Entry;
    }

    private static void CompactChain(HashTableBucket* bucket, NativeHeap heap)
    {
        for (; bucket != null && bucket->Next != null; bucket = bucket->Next)
        {
            bucket->SetAddress(HashTableBucket.Slots - 1, (byte*)heap.Compact(bucket->Next, SizeClasses.ClassOf(HashTableBucket.Size)));
        }
    }
}
