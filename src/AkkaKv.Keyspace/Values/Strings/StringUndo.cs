using AkkaKv.Keyspace.Undo;

namespace AkkaKv.Keyspace.Values.Strings;

/// <summary>Saves and restores byte ranges of a long string.</summary>
internal static class StringUndo
{
    private const int CopiedLengthMax = 256;

    /// <summary>Saves a string's length and the existing bytes of a range, or the whole string if there is no range.</summary>
    public static void Save(DatabaseContents contents, KeyValueMemoryBlock entry, Range? written)
    {
        if (contents.Undo?.BeforePartialChange(contents, entry, isLarge: written is not null && entry.ValueLength > CopiedLengthMax) is { } undo)
        {
            var end = Math.Min(written!.Value.End.Value, entry.ValueLength);
            var start = Math.Min(written.Value.Start.Value, end);
            undo.AddPart(operation: 0, new Before(start, entry.ValueLength, entry.Form), bytes: entry.Value[start..end]);
        }
    }

    public static void Apply(Database database, UndoRecord record)
    {
        var before = record.State<Before>();
        record.Bytes.CopyTo(database.ResizeString(record.Key.Name, before.Length)[before.Start..]);
        var entry = database.Find(record.Key.Name);
        entry.Form = before.Form;
    }

    private readonly record struct Before(int Start, int Length, StringEncodingHint Form);
}
