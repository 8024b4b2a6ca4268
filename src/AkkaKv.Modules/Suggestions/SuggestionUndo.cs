using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Undo;

namespace AkkaKv.Modules.Suggestions;

/// <summary>Saves and restores single suggestions.</summary>
internal static class SuggestionUndo
{
    /// <summary>Saves the suggestion that has the text of the given one, or that there is none.</summary>
    public static void SaveSuggestion(this UndoLog undo, in SuggestionPages pages, scoped Suggestion sought)
    {
        var exists = pages.TryFind(sought, out var position);
        var saved = exists ? pages.At(position) : sought;
        saved.Write(undo.ReservePart(operation: 0, exists, name: default, saved.Size).Bytes);
    }

    public static void Apply(Database database, KeyValueEntry entry, UndoRecord record)
    {
        var saved = Suggestion.Read(record.Bytes);
        var hasExisted = record.State<bool>();
        if (hasExisted)
        {
            SuggestionPages.Put(database, entry, saved);
        }
        else if (SuggestionPages.Of(entry).TryFind(saved, out var position))
        {
            SuggestionPages.Remove(database, entry, position);
        }
    }
}
