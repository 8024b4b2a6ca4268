using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Memory;

/// <summary>
/// Incrementally moves a database's data out of sparsely used memory pages. After many scattered deletions, every page still holds a few keys and cannot be
/// returned to the system. Compaction iterates like SCAN, and relocates keys and the blocks of their values where that helps to empty a page. Snapshots, their
/// iterators and the expiry indexes are updated with the new addresses.
/// </summary>
internal sealed unsafe class MemoryCompaction(Database database)
{
    // A smaller value is compacted in one go, together with its key.
    private const long IncrementalBytesMin = 16 * 1024;

    private readonly Queue<byte[]> _largeValues = new();
    private readonly CompactionCursor _keys = new();
    private readonly CompactionCursor _value = new();
    private DatabaseContents? _contents;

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
        if (database.Contents != _contents)
        {
            Begin();
        }

        var heap = database.Contents.Heap;
        while (budget > 0 && _contents is not null)
        {
            var (examined, moved) = (heap.ExaminedBlocks, heap.MovedBlocks);
            Step(_contents);
            (examined, moved) = (heap.ExaminedBlocks - examined, heap.MovedBlocks - moved);
            Moved += moved;
            Kept += examined - moved;
            budget -= (int)Math.Max(examined, 1);
        }

        return _contents is null;
    }

    private void Begin()
    {
        _contents = database.Contents;
        _keys.Reset();
        _value.Reset();
        _largeValues.Clear();
        _contents.Heap.BeginMoving();
    }

    private void Step(DatabaseContents contents)
    {
        if (_largeValues.TryPeek(out var key))
        {
            if (CompactSome(database.Find(key).Block))
            {
                _largeValues.Dequeue();
            }
        }
        else if (_keys.Part == 0)
        {
            var self = this;
            _keys.Advance(TableCompaction.Scan(
                contents.Table, contents.Heap, _keys.Position, ref self, static (ref MemoryCompaction it, KeyValueEntry entry) => it.Consider(entry)));
        }
        else if (_keys.Part == 1 && contents.Evictable is { } evictable)
        {
            _keys.Advance(evictable.CompactSome(contents.Heap, _keys.Position));
        }
        else if (contents.ExpiringHashes.CompactSome(_value))
        {
            _contents = null;
        }
    }

    private void Consider(KeyValueEntry entry)
    {
        var location = database.LocationOf(entry);
        if (location.Heap.ShouldMove(entry.Block.Address, entry.Block.SizeClass))
        {
            location.Relocate();
        }

        var block = location.Block;
        if (block.IsStructured && ValueTypeRegistry.StructureOf(block).CostOf(block) >= IncrementalBytesMin)
        {
            _largeValues.Enqueue(block.Key.ToArray());
            return;
        }

        while (!CompactSome(block))
        {
            // The call in the loop's condition does the work.
        }
    }

    private bool CompactSome(KeyValueMemoryBlock entry)
    {
        var isDone = entry.IsNull || !entry.IsStructured || _contents!.Heap.FlatValues.Has(entry)
            || ValueTypeRegistry.StructureOf(entry).CompactSome(entry, _contents.Heap, _contents.Hasher, _value);
        if (isDone)
        {
            _value.Reset();
        }

        return isDone;
    }
}
