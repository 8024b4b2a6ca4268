using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>
/// The in-memory header of a large sorted set, with a hash table of its elements by member and a tree of them by score. Nothing points to this header, so it
/// may move in memory.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal struct LargeSortedSetHeader
{
    /// <summary>The sorted set's hash table, which maps each member to its 8-byte score.</summary>
    public HashTableHeader Table;

    /// <summary>The B+ tree of the sorted set's elements, in score order.</summary>
    public OrderStatisticTreeHeader Tree;

    /// <summary>The bytes of native memory used by the sorted set's elements, its hash table and its tree.</summary>
    public long Bytes;
}
