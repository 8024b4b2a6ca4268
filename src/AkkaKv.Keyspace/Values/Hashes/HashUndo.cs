using AkkaKv.Keyspace.Undo;

namespace AkkaKv.Keyspace.Values.Hashes;

/// <summary>Saves and restores the fields of a large hash, with their expiries.</summary>
internal static class HashUndo
{
    private const byte Missing = 0;
    private const byte Present = 1;

    public static void SaveField(this UndoLog undo, HashView hash, ReadOnlySpan<byte> field)
    {
        var exists = hash.TryGet(field, out var value, out var expireAtMs);
        undo.AddPart(exists ? Present : Missing, expireAtMs, field, value.Text);
    }

    public static void Apply(Database database, KeyValueEntry entry, UndoRecord record)
    {
        var hash = database.EditHash(entry);
        if (record.Operation == Missing)
        {
            hash.Remove(record.Name);
            return;
        }

        hash.Set(record.Name, record.Bytes);
        hash.SetExpiry(record.Name, record.State<long>());
    }
}
