using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Lists;

/// <summary>Reads, edits and creates a list in a database.</summary>
public static class ListValueAccessor
{
    /// <summary>Reads the list of an entry from the database or a snapshot.</summary>
    public static ListView ReadList(this Database database, KeyValueEntry entry)
    {
        ArgumentNullException.ThrowIfNull(database);
        return new ListView(entry.Block);
    }

    /// <summary>Opens an entry's list for editing.</summary>
    public static ListEditor EditList(this Database database, KeyValueEntry entry) => new(database.LocationOf(entry));

    /// <summary>Adds a new key with an empty list; the caller puts something into it or removes the key.</summary>
    public static ListEditor CreateList(this Database database, ReadOnlySpan<byte> key) =>
        new ListEditor(database.Create(key, DataType.List, ValueLayout.Packed, Listpack.Empty));
}
