using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Values.Types;

/// <summary>
/// The memory operations of a type whose values can span many blocks. The key's block holds the value's root, and the rest is in other blocks of the same heap.
/// These are called only for an entry that <see cref="EntryBlock.IsStructured"/>.
/// </summary>
internal unsafe interface IMultiBlockValueOperations
{
    /// <summary>
    /// Frees the blocks of a structure until <paramref name="budget"/>, about one for each element, is used up. True when only the root is left; until then
    /// nothing else may be done with it.
    /// </summary>
    bool FreeSome(EntryBlock entry, NativeHeap heap, ref int budget);

    /// <summary>
    /// Completes a deep copy. The root of <paramref name="copy"/> starts as a bytewise copy of the root of <paramref name="entry"/>, and gets its own copies of
    /// all further blocks in <paramref name="heap"/>.
    /// </summary>
    void Copy(EntryBlock entry, EntryBlock copy, NativeHeap heap, KeyHasher hasher);

    /// <summary>The bytes of native memory that a value of many memory blocks takes, excluding the header stored with its key.</summary>
    long CostOf(EntryBlock entry);

    /// <summary>The hash table of the structure's elements; null if it has none.</summary>
    TableRoot* TableOf(EntryBlock entry);

    /// <summary>
    /// The table of the elements that <see cref="MemoryCompaction"/> may move to defragment memory; null if the blocks must stay where they are.
    /// </summary>
    TableRoot* MovableElementsOf(EntryBlock entry);
}
