using System.Diagnostics;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>
/// The copy-on-write store of a snapshot: it keeps the old versions of keyspace entries that changed after the snapshot began, until the snapshot has visited
/// them. The copies are allocated in the snapshot's heap, as is the stack of their addresses, which is a linked list of memory blocks.
/// </summary>
internal sealed unsafe class CopyOnWriteEntries(NativeHeap heap)
{
    private const int BlockSize = 1024;
    private const int AddressesPerBlock = BlockSize / 8;

    private static readonly byte BlockClass = SizeClasses.ClassOf(BlockSize);

    private nint* _block;
    private int _used;

    /// <summary>The number of copy-on-write copies of keyspace entries that the snapshot has not visited yet.</summary>
    public long Count { get; private set; }

    /// <summary>The keyspace entry that was most recently copied for the snapshot; at least one copy must exist. It is valid until <see cref="Pop"/>.</summary>
    public KeyValueMemoryBlock Last => new((byte*)_block[_used - 1]);

    /// <summary>Saves a copy of an entry for the snapshot: its key, value, type, encoding and expiry.</summary>
    public void Push(KeyValueMemoryBlock entry, KeyHasher hasher)
    {
        if (_block == null || _used == AddressesPerBlock)
        {
            var block = (nint*)heap.Allocate(BlockSize, out var sizeClass);
            Debug.Assert(sizeClass == BlockClass);
            block[0] = (nint)_block;
            _block = block;
            _used = 1;
        }

        try
        {
            _block[_used] = (nint)CopyDeep(entry, heap, hasher).Address;
        }
        catch (OutOfMemoryException)
        {
            if (_used == 1)
            {
                FreeBlock();
            }

            throw;
        }

        _used++;
        Count++;
    }

    /// <summary>A copy of an entry that shares the further blocks of its value, if there are any.</summary>
    public static KeyValueMemoryBlock CopyShallow(KeyValueMemoryBlock entry, NativeHeap heap)
    {
        var copy = CopyOf(entry, entry.ValueLength, heap);
        entry.Value.CopyTo(copy.Value);
        return copy;
    }

    /// <summary>A copy of an entry that shares nothing with it.</summary>
    public static KeyValueMemoryBlock CopyDeep(KeyValueMemoryBlock entry, NativeHeap heap, KeyHasher hasher)
    {
        var copy = CopyShallow(entry, heap);
        if (entry.IsStructured)
        {
            ValueTypeRegistry.StructureOf(entry).Copy(entry, copy, heap, hasher);
        }

        return copy;
    }

    /// <summary>A copy of an entry without its value: key, type, expiry. It is the caller's to free.</summary>
    public static KeyValueMemoryBlock CopyKey(KeyValueMemoryBlock entry, NativeHeap heap)
    {
        var copy = CopyOf(entry, 0, heap);
        copy.SetTypeAndLayout(entry.Type, ValueLayout.Packed);
        return copy;
    }

    /// <summary>Frees the keyspace entry that was most recently copied for the snapshot.</summary>
    public void Pop()
    {
        var last = Last;
        var unlimited = int.MaxValue;
        if (last.IsStructured)
        {
            ValueTypeRegistry.StructureOf(last).FreeSome(last, heap, ref unlimited);
        }

        last.FreeBlocks(heap);
        Count--;
        if (--_used == 1)
        {
            FreeBlock();
        }
    }

    private void FreeBlock()
    {
        var below = (nint*)_block[0];
        heap.Free((byte*)_block, BlockClass);
        _block = below;
        _used = AddressesPerBlock;
    }

    private static KeyValueMemoryBlock CopyOf(KeyValueMemoryBlock entry, int valueLength, NativeHeap heap)
    {
        var copy = KeyValueMemoryBlock.Create(heap, entry.Key, valueLength, valueLength, entry.HasExpiry);
        copy.CopyMetadataFrom(entry);
        if (entry.HasExpiry)
        {
            copy.ExpireAtMs = entry.ExpireAtMs;
        }

        return copy;
    }
}
