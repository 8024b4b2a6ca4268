using System.Runtime.InteropServices;

namespace AkkaKv.Keyspace.Table;

/// <summary>
/// The state of a <see cref="HashTable"/>, in native memory. A database's root is allocated separately. That of a large hash, set or sorted set is inside its
/// key's block, which may move, so nothing may point to it. All zero is an empty table.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal struct TableRoot
{
    /// <summary>The table, or while resizing the old one; none until there is a first entry.</summary>
    public BucketArray Main;

    /// <summary>The table that is being moved to, or none. It must follow <see cref="Main"/>: lookups index the two.</summary>
    public BucketArray Target;

    /// <summary>How many buckets of <see cref="Main"/> have been moved.</summary>
    public ulong MovedBuckets;

    /// <summary>Number of entries.</summary>
    public long Count;

    /// <summary>The link number in <see cref="Snapshots.ValueWalks"/> while snapshots walk this value; otherwise 0.</summary>
    public uint SnapshotLink;

    /// <summary>
    /// Whether buckets are due to be moved. A large table may pause its resize while it has a <see cref="Target"/>; see <see cref="TableResize"/>.
    /// </summary>
    public bool IsMoveDue;

    /// <summary>Whether the table is being doubled.</summary>
    public readonly bool IsGrowing => Target.BucketCount > Main.BucketCount;
}
