using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Values.Types;

/// <summary>
/// The memory operations of a data type whose values can span many allocations. The value's header is stored with the key, and the rest elsewhere in the same
/// heap. The methods are called only for an entry for which <see cref="KeyValueMemoryBlock.IsStructured"/> is true.
/// </summary>
internal unsafe interface IMultiBlockValueOperations
{
    /// <summary>
    /// Frees part of a large value, spending about one unit of <paramref name="budget"/> per element. Returns true when only the header stored with the key is
    /// left; until then the value may only be passed to this method again.
    /// </summary>
    bool FreeSome(KeyValueMemoryBlock entry, NativeHeap heap, ref int budget);

    /// <summary>
    /// Turns a shallow copy of a value into a deep one. On entry, <paramref name="copy"/> has a bytewise copy of the value header of <paramref name="entry"/>;
    /// the memory blocks that the header refers to are then duplicated in <paramref name="heap"/>.
    /// </summary>
    void Copy(KeyValueMemoryBlock entry, KeyValueMemoryBlock copy, NativeHeap heap, KeyHasher hasher);

    /// <summary>The bytes of native memory that a value of many memory blocks takes, excluding the header stored with its key.</summary>
    long CostOf(KeyValueMemoryBlock entry);

    /// <summary>The hash table that holds a large collection's elements; null if the collection does not use one.</summary>
    HashTableHeader* TableOf(KeyValueMemoryBlock entry);

    /// <summary>
    /// Does one step of <see cref="MemoryCompaction"/> on the value's blocks, and advances the cursor. Returns true after the last step.
    /// </summary>
    bool CompactSome(KeyValueMemoryBlock entry, NativeHeap heap, KeyHasher hasher, CompactionCursor cursor);
}
