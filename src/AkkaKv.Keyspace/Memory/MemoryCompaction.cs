using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Memory;

/// <summary>
/// Incrementally moves a database's data out of sparsely used memory pages. After many scattered deletions, every page still holds a few keys and cannot be
/// returned to the system. Compaction iterates like SCAN, and relocates keys, hash fields and set members where that helps to empty a page. Snapshots, their
/// iterators and the expiry indexes are updated with the new addresses.
/// </summary>
/// <remarks>
/// Memory compaction does not move allocations that other allocations point to: list nodes, sorted set members, stream entries and overflow buckets.
/// </remarks>
internal sealed unsafe class MemoryCompaction(Database database)
{
    // Memory compaction handles a collection with fewer elements than this in one go, together with its key. A larger collection is compacted incrementally.
    private const long IncrementalElementsMin = 256;

    private readonly Queue<byte[]> _largeValues = new();
    private DatabaseContents? _contents;
    private ulong _cursor;
    private ulong _elementCursor;

    // The expiry tree of the hash being compacted, which points to its expiring fields.
    private OrderStatisticTreeHeader* _expiries;

    /// <summary>The number of blocks that compaction has moved.</summary>
    public long Moved { get; private set; }

    /// <summary>The number of blocks that compaction has examined and not moved.</summary>
    public long Kept { get; private set; }

    /// <summary>
    /// Continues memory compaction until about <paramref name="budget"/> allocations have been examined. Returns true when a pass through the database is
    /// complete.
    /// </summary>
    public bool Continue(ref int budget)
    {
        if (database.Contents != _contents || (_cursor == 0 && _largeValues.Count == 0))
        {
            Begin();
        }

        while (budget > 0)
        {
            if (_largeValues.TryPeek(out var key))
            {
                ContinueElements(key, ref budget);
            }
            else
            {
                var before = Moved + Kept;
                var pass = new CompactionScanState { Compaction = this };
                _cursor = TableIteration.Scan(
                    _contents!.Table, _cursor, ref pass, static (ref CompactionScanState it, KeyValueEntry entry) => it.Compaction.Consider(entry));
                budget -= (int)Math.Max(Moved + Kept - before, 1);
            }

            if (_cursor == 0 && _largeValues.Count == 0)
            {
                return true;
            }
        }

        return false;
    }

    private void Begin()
    {
        _contents = database.Contents;
        _cursor = _elementCursor = 0;
        _largeValues.Clear();
        _contents.Heap.BeginMoving();
    }

    private void Consider(KeyValueEntry entry)
    {
        var location = database.LocationOf(entry);
        var block = location.Block;
        if (location.Heap.ShouldMove(block.Address, block.SizeClass))
        {
            location.Relocate();
            block = location.Block;
            Moved++;
        }
        else
        {
            Kept++;
        }

        var table = MovableElements(block);
        if (table == null)
        {
            return;
        }

        if (table->Count >= IncrementalElementsMin)
        {
            _largeValues.Enqueue(block.Key.ToArray());
            return;
        }

        _expiries = ExpiriesOf(block);
        var cursor = 0ul;
        do
        {
            cursor = ConsiderElements(table, cursor);
        }
        while (cursor != 0);
    }

    private void ContinueElements(byte[] key, ref int budget)
    {
        var entry = database.Find(key);
        var table = entry.Exists ? MovableElements(entry.Block) : null;
        if (table != null)
        {
            var before = Moved + Kept;
            _expiries = ExpiriesOf(entry.Block);
            _elementCursor = ConsiderElements(table, _elementCursor);
            budget -= (int)Math.Max(Moved + Kept - before, 1);
        }

        if (table != null && _elementCursor != 0)
        {
            return;
        }

        _elementCursor = 0;
        _largeValues.Dequeue();
    }

    private ulong ConsiderElements(HashTableHeader* root, ulong cursor)
    {
        var pass = new CompactionScanState { Compaction = this };
        var table = new HashTable(root, _contents!.Heap, _contents.Hasher);
        return TableIteration.Scan(
            table, cursor, ref pass, static (ref CompactionScanState it, KeyValueEntry element) => it.Compaction.ConsiderElement(element.Slot));
    }

    private void ConsiderElement(HashTablePosition slot)
    {
        var heap = _contents!.Heap;
        var element = slot.Entry;
        if (!heap.ShouldMove(element.Address, element.SizeClass))
        {
            Kept++;
            return;
        }

        var expiry = _expiries == null ? Database.NoExpiry : element.ExpireAtMs;
        if (expiry != Database.NoExpiry)
        {
            new OrderStatisticTree(_expiries, heap).Remove(expiry, element);
        }

        slot.Bucket->SetAddress(slot.Index, heap.Move(element.Address, element.SizeClass));
        if (expiry != Database.NoExpiry)
        {
            new OrderStatisticTree(_expiries, heap).Insert(expiry, slot.Entry);
        }

        Moved++;
    }

    private static OrderStatisticTreeHeader* ExpiriesOf(KeyValueMemoryBlock entry) =>
        entry.HasExpiringFields && entry.IsStructured ? &((ExpiringHashHeader*)entry.ValueAddress)->Expiries : null;

    /// <summary>The hash table that holds a collection's elements, if memory compaction is allowed to move them; otherwise null.</summary>
    private static HashTableHeader* MovableElements(KeyValueMemoryBlock entry) =>
        entry.IsStructured ? ValueTypeRegistry.StructureOf(entry).MovableElementsOf(entry) : null;

    private ref struct CompactionScanState
    {
        public MemoryCompaction Compaction;
    }
}
