using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Hashes;

/// <summary>Reads, edits and creates a hash in a database.</summary>
public static class HashValueAccessor
{
    /// <summary>Reads the hash of an entry from the database or a snapshot.</summary>
    public static HashView ReadHash(this Database database, KeyValueEntry entry) => new(entry.Block, database.Contents.Hasher);

    /// <summary>Opens an entry's hash for reading, hiding the fields that have expired at <paramref name="nowMs"/>, Unix milliseconds.</summary>
    public static HashView ReadHash(this Database database, KeyValueEntry entry, long nowMs) => new(entry.Block, database.Contents.Hasher, nowMs);

    /// <summary>Opens an entry's hash for editing.</summary>
    public static HashEditor EditHash(this Database database, KeyValueEntry entry) => new(database.LocationOf(entry));

    /// <summary>Adds a new key with an empty hash; the caller puts something into it or removes the key.</summary>
    public static HashEditor CreateHash(this Database database, ReadOnlySpan<byte> key) =>
        new HashEditor(database.Create(key, DataType.Hash, ValueLayout.Packed, Listpack.Empty));
}
