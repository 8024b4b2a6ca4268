using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>
/// The in-memory header of a large sorted set, with a hash table of its elements by member and a tree of them by score. Nothing points to this header, so it
/// may move in memory.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal struct SortedSetRoot
{
    /// <summary>The elements by member: blocks whose key is the member and whose value is the score, 8 bytes.</summary>
    public TableRoot Table;

    /// <summary>The B+ tree of the sorted set's elements, in score order.</summary>
    public TreeRoot Tree;

    /// <summary>Bytes of native memory that elements, table and tree take.</summary>
    public long Bytes;
}
