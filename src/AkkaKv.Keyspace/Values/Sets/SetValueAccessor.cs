using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Sets;

/// <summary>Reads, edits and creates a set in a database.</summary>
public static class SetValueAccessor
{
    /// <summary>Reads the set of an entry from the database or a snapshot.</summary>
    public static SetView ReadSet(this Database database, KeyValueEntry entry) => new(entry.Block, database.Contents.Hasher);

    /// <summary>Opens an entry's set for editing.</summary>
    public static SetEditor EditSet(this Database database, KeyValueEntry entry) => new(database.LocationOf(entry));

    /// <summary>
    /// Adds a new key with an empty set; the caller puts something into it or removes the key. As in Redis it begins as a set of integers.
    /// </summary>
    public static SetEditor CreateSet(this Database database, ReadOnlySpan<byte> key)
    {
        Span<byte> empty = stackalloc byte[Intset.EmptySize];
        Intset.Initialize(empty);
        return new SetEditor(database.Create(key, DataType.Set, ValueLayout.Integers, empty));
    }

    /// <summary>Starts building a temporary set in the database's memory. The set is not yet stored under any key.</summary>
    public static SetBuilder BuildSet(this Database database) => new(database);
}
