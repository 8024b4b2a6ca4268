using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>
/// A large value without separate elements, such as a string, document, filter or vector set, as it was when a snapshot began. The snapshot reads the stored
/// value in slices. Only a change to its content makes a copy; renaming, overwriting or removing the key does not.
/// </summary>
public sealed unsafe class FlatValueSnapshot
{
    /// <summary>About how many bytes of the value one slice covers.</summary>
    internal const int SliceBytes = 32 * 1024;

    private const long BytesMin = 256 * 1024;

    private readonly DatabaseContents _contents;
    private readonly NativeHeap _heap;
    private KeyValueMemoryBlock _block;
    private bool _isCopy;

    internal FlatValueSnapshot(DatabaseContents contents, KeyValueMemoryBlock entry, NativeHeap heap)
    {
        (_contents, _heap) = (contents, heap);
        _block = entry.IsStructured ? CopyOnWriteEntries.CopyShallow(entry, heap) : entry.CreateSharing(heap);
        contents.Heap.FlatValues.Add(this);
    }

    /// <summary>The key and its value. It is valid for one slice, so a reader must remember positions and not addresses.</summary>
    public KeyValueEntry Entry => new(_block);

    /// <summary>The size of a shared block that the database has given up. No heap counts it.</summary>
    internal long OrphanedBytes => SharedBlock != null && !SharedBlock->IsInHeap ? SharedBlock->Capacity : 0;

    private LargeBlockHeader* SharedBlock => _isCopy || _block.IsStructured ? null : LargeBlockHeader.Of(_block.ValueAddress);

    /// <summary>Whether a value is flat, and too large to be saved in one slice.</summary>
    internal static bool Suits(KeyValueMemoryBlock entry) =>
        (entry.IsStructured ? ValueTypeRegistry.StructureOf(entry).CostOf(entry) : entry.ValueLength) >= BytesMin && !ValueTypeRegistry.HasParts(entry.Type);

    /// <summary>Continues with a copy, because the stored value is about to change.</summary>
    internal void Detach()
    {
        var copy = CopyOnWriteEntries.CopyDeep(_block, _heap, _contents.Hasher);
        Free();
        (_block, _isCopy) = (copy, true);
    }

    /// <summary>Frees about as many of the copy's elements as the budget allows. Returns true when nothing is left.</summary>
    internal bool Free(int budget = int.MaxValue)
    {
        if (!_isCopy)
        {
            _contents.Heap.FlatValues.Remove(this, _contents.Reclaimer);
        }
        else if (_block.IsStructured && !ValueTypeRegistry.StructureOf(_block).FreeSome(_block, _heap, ref budget))
        {
            return false;
        }

        if (SharedBlock == null)
        {
            _block.FreeBlocks(_heap);
        }
        else
        {
            LargeBlockHeader.Free(SharedBlock, _heap.Context.Source);
            _block.FreeHead(_heap);
        }

        return true;
    }
}

/// <summary>Saves the next slice of a large flat value, and returns true after the last. No other key comes in between. It must not change the store.</summary>
public delegate bool SnapshotSliceVisitor<TState>(ref TState state, int database, FlatValueSnapshot value);
