using AkkaKv.Keyspace.Undo;

namespace AkkaKv.Keyspace.Values.Sets;

/// <summary>Saves and restores the members of a large set.</summary>
internal static class SetUndo
{
    public static void SaveMember(this UndoLog undo, SetView set, ReadOnlySpan<byte> member) => undo.AddPart(operation: 0, set.Contains(member), member);

    public static void Apply(Database database, KeyValueEntry entry, UndoRecord record)
    {
        var wasMember = record.State<bool>();
        if (wasMember)
        {
            database.EditSet(entry).Add(record.Name);
        }
        else
        {
            database.EditSet(entry).Remove(record.Name);
        }
    }
}
