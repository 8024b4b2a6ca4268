using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>Reads, edits and creates a sorted set in a database.</summary>
public static class SortedSetValueAccessor
{
    /// <summary>Opens an entry's sorted set for reading.</summary>
    /// <param name="database">The database that holds the sorted set's key.</param>
    /// <param name="entry">The entry that holds the sorted set; it may come from a snapshot.</param>
    public static SortedSetView ReadSortedSet(this Database database, KeyValueEntry entry) =>
        new(entry.Block, database.Contents.Heap, database.Contents.Hasher);

    /// <summary>Opens an entry's sorted set for editing.</summary>
    public static SortedSetEditor EditSortedSet(this Database database, KeyValueEntry entry) => new(database.LocationOf(entry));

    /// <summary>Adds a new key with an empty sorted set, which the caller fills or removes.</summary>
    public static SortedSetEditor CreateSortedSet(this Database database, ReadOnlySpan<byte> key) =>
        new SortedSetEditor(database.Create(key, DataType.ZSet, ValueLayout.Packed, Listpack.Empty));

    /// <summary>Starts building a sorted set that is not yet stored under a key.</summary>
    public static SortedSetBuilder BuildSortedSet(this Database database) => new(database);
}
