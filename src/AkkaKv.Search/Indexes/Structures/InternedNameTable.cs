using System.Runtime.CompilerServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Search.Indexes.Structures;

/// <summary>
/// A table of names (byte strings), each with a small id and a value, and searchable by name or id. An entry's memory block holds the id and then the value,
/// and only compaction moves it.
/// </summary>
internal sealed unsafe class InternedNameTable<TValue>
    where TValue : unmanaged
{
    private const int ResizeStepsPerCall = 64;

    private readonly NativeHeap _heap;
    private readonly HashTable _table;

    public InternedNameTable(NativeHeap heap, KeyHasher hasher)
    {
        var root = (HashTableHeader*)heap.AllocateLarge(sizeof(HashTableHeader));
        *root = default;
        _heap = heap;
        _table = new HashTable(root, heap, hasher);
        Ids = new PagedIdAllocator(heap);
    }

    public PagedIdAllocator Ids { get; }

    /// <summary>The value stored under an id, which must be in use.</summary>
    public ref TValue this[int id] => ref *(TValue*)(new KeyValueMemoryBlock(Ids[id]).ValueAddress + sizeof(int));

    public static int IdOf(KeyValueMemoryBlock block) => Unsafe.ReadUnaligned<int>(block.ValueAddress);

    public ReadOnlySpan<byte> NameOf(int id) => new KeyValueMemoryBlock(Ids[id]).Key;

    /// <summary>Returns the id that the table has assigned to a name, or -1 if the name is not in the table.</summary>
    public int Find(ReadOnlySpan<byte> name) => _table.Find(name, _table.Hash(name)) is { Exists: true } slot ? IdOf(slot.Entry) : -1;

    /// <summary>Adds a new name to the table with a zero-filled value, and returns the name's id. If memory runs out, nothing is added.</summary>
    public int Add(ReadOnlySpan<byte> name)
    {
        _table.Step();
        int size = sizeof(int) + sizeof(TValue);
        var block = KeyValueMemoryBlock.Create(_heap, name, size, size, expirySpace: false);
        int id = -1;
        try
        {
            id = Ids.Add(block.Address);
            block.Value.Clear();
            Unsafe.WriteUnaligned(block.ValueAddress, id);
            _table.Insert(_table.Hash(name), block);
            return id;
        }
        catch (OutOfMemoryException)
        {
            if (id >= 0)
            {
                Ids.Remove(id);
            }

            block.FreeBlocks(_heap);
            throw;
        }
    }

    public void Remove(int id)
    {
        _table.Step();
        var block = new KeyValueMemoryBlock(Ids[id]);
        ulong hash = _table.Hash(block.Key);
        _table.Remove(hash, _table.Find(block, hash));
        Ids.Remove(id);
        block.FreeBlocks(_heap);
    }

    /// <summary>Moves an entry out of a sparse page, and returns its address.</summary>
    public nint Compact(nint entry)
    {
        KeyValueMemoryBlock moved = TableCompaction.Compact(_table, _heap, new KeyValueMemoryBlock((byte*)entry));
        Ids.Replace(IdOf(moved), moved.Address);
        return (nint)moved.Address;
    }

    /// <inheritdoc cref="TableCompaction.CompactBuckets"/>
    public ulong CompactBuckets(ulong cursor) => TableCompaction.CompactBuckets(_table, _heap, cursor);

    /// <summary>
    /// Continues an incremental resize of the hash table, which otherwise advances only when the table is changed. Returns false if no resize is in progress.
    /// </summary>
    public bool ResizeSome()
    {
        bool isResizing = _table.IsResizing;
        for (int step = 0; step < ResizeStepsPerCall && _table.IsResizing; step++)
        {
            _table.Step();
        }

        return isResizing;
    }
}
