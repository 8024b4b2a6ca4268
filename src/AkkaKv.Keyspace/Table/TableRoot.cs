using System.Runtime.InteropServices;

namespace AkkaKv.Keyspace.Table;

/// <summary>
/// The state of a <see cref="HashTable"/>, in native memory. A database's root is allocated separately. That of a large hash, set or sorted set is inside its
/// key's block, which may move, so nothing may point to it. All zero is an empty table.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal struct TableRoot
{
    /// <summary>The table's bucket array, or during a resize the old array. It is allocated with the first entry.</summary>
    public BucketArray Main;

    /// <summary>
    /// The bucket array that a resize moves entries to, or none. This field must follow <see cref="Main"/>, because lookups index the two fields.
    /// </summary>
    public BucketArray Target;

    /// <summary>How many buckets of <see cref="Main"/> the resize has moved.</summary>
    public ulong MovedBuckets;

    /// <summary>The number of entries in the hash table.</summary>
    public long Count;

    /// <summary>
    /// The number under which <see cref="Snapshots.LargeValueSnapshotRegistry"/> lists the snapshots iterating over this value; 0 if there are none.
    /// </summary>
    public uint SnapshotLink;

    /// <summary>
    /// Whether buckets are due to be moved. A large table may pause its resize while it has a <see cref="Target"/>; see <see cref="TableResize"/>.
    /// </summary>
    public bool IsMoveDue;

    /// <summary>Whether the table is being doubled.</summary>
    public readonly bool IsGrowing => Target.BucketCount > Main.BucketCount;
}
