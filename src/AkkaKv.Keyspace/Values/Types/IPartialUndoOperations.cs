using AkkaKv.Keyspace.Undo;

namespace AkkaKv.Keyspace.Values.Types;

/// <summary>
/// A type whose editor records the parts of a large value that it changes; see <see cref="StoredValueHandle.BeginPartialChange()"/>. Any other change of
/// any type is undone from a copy of the whole value.
/// </summary>
internal interface IPartialUndoOperations
{
    /// <summary>Takes one change back. All later ones are undone already. The change itself may not have happened, if memory ran out.</summary>
    void Undo(Database database, KeyValueEntry entry, UndoRecord record);
}
