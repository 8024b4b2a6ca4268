namespace AkkaKv.Keyspace.Values.Sketches;

/// <summary>A sketch is one buffer without pointers, so the database frees, measures, copies and defragments it as bytes.</summary>
internal static class ZeroFilledSketchAllocator
{
    /// <summary>Gives a key a value filled with zeros and no expiry, whatever it had before. If there is no memory, nothing changes.</summary>
    public static ValueLocation Create(Database database, ReadOnlySpan<byte> key, DataType type, int length)
    {
        Database.CheckLength(key.Length);
        var entry = EntryBlock.Create(database.Contents.Heap, key, length, length, expirySpace: false);
        entry.SetTypeAndLayout(type, ValueLayout.Packed);
        entry.Value.Clear();
        return new ValueLocation(database.Contents, database.PutEntry(entry, Database.NoExpiry));
    }
}
