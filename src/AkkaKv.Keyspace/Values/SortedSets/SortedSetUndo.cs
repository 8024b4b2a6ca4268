using AkkaKv.Keyspace.Undo;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>Saves and restores the members of a large sorted set.</summary>
internal static class SortedSetUndo
{
    /// <summary>Saves a member with its score, which is null if the member is about to be added.</summary>
    public static void SaveScore(this UndoLog undo, ReadOnlySpan<byte> member, double? score) => undo.AddPart(operation: 0, score ?? double.NaN, member);

    public static void SaveScores(this UndoLog undo, SortedSetView set, RankRange range)
    {
        for (var members = set.Walk(range.First, range.Count, downwards: false); members.MoveNext();)
        {
            undo.SaveScore(members.Member.Text, members.Score);
        }
    }

    public static void Apply(Database database, KeyValueEntry entry, UndoRecord record)
    {
        // Setting the score would not tell 0 from -0.
        var set = database.EditSortedSet(entry);
        set.Remove(record.Name);
        if (!double.IsNaN(record.State<double>()))
        {
            set.Add(record.Name, record.State<double>());
        }
    }
}
