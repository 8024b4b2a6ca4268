using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Modules.Sketches;

/// <summary>
/// Allocates the values of probabilistic data types (sketches). Each is a single buffer without pointers, so the database can free, measure, copy and
/// defragment it as plain bytes.
/// </summary>
internal static class ZeroFilledSketchAllocator
{
    /// <summary>Stores a zero-filled value without an expiry at a key, replacing any existing value. If memory runs out, nothing changes.</summary>
    public static StoredValueHandle Create(Database database, ReadOnlySpan<byte> key, DataType type, int length)
    {
        Database.CheckLength(key.Length);
        var entry = KeyValueMemoryBlock.Create(database.Contents.Heap, key, length, length, expirySpace: false);
        entry.SetTypeAndLayout(type, ValueLayout.Packed);
        entry.Value.Clear();
        return new StoredValueHandle(database.Contents, database.PutEntry(entry, Database.NoExpiry));
    }
}
