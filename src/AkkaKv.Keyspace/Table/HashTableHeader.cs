using System.Runtime.InteropServices;

namespace AkkaKv.Keyspace.Table;

/// <summary>
/// The header of a <see cref="HashTable"/>, in native memory; all zeros means an empty table. A database's header is allocated separately. The header of a
/// large hash, set or sorted set is embedded in its key's memory block, which may move, so no pointer to it may be stored.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal struct HashTableHeader
{
    /// <summary>The table's bucket array, or during a resize the old array. It is allocated with the first entry.</summary>
    public BucketArray Main;

    /// <summary>
    /// The new bucket array into which a resize is moving the entries; empty if no resize is running. This field must directly follow <see cref="Main"/>,
    /// because lookups access the two as an array.
    /// </summary>
    public BucketArray Target;

    /// <summary>How many buckets of the old array, <see cref="Main"/>, the hash table's resize has moved to the new array.</summary>
    public ulong MovedBuckets;

    /// <summary>The number of entries in the hash table.</summary>
    public long Count;

    /// <summary>
    /// The id of this value's entry in <see cref="Snapshots.LargeValueSnapshotRegistry"/>, which lists the snapshots that are iterating over the value; 0 if
    /// there are none.
    /// </summary>
    public uint SnapshotLink;

    /// <summary>
    /// Whether the hash table's resize should be moving buckets now. It can be false even though <see cref="Target"/> is allocated, because a large table may
    /// pause its resize; see <see cref="IncrementalHashTableResizer"/>.
    /// </summary>
    public bool IsMoveDue;

    /// <summary>Whether the table is being doubled.</summary>
    public readonly bool IsGrowing => Target.BucketCount > Main.BucketCount;
}
