using AkkaKv.Keyspace.Values.SortedSets;

namespace AkkaKv.Commands.Handlers.SortedSets;

/// <summary>Writes sorted set members to a reply. Members with scores form one flat array in RESP2, and an array of pairs in RESP3.</summary>
internal static class SortedSetReplies
{
    /// <summary>Writes the header of a reply array for <paramref name="count"/> sorted set members, with or without their scores.</summary>
    public static void BeginMembers(this CommandContext context, long count, bool withScores) =>
        context.Reply.Array(withScores && context.Reply.RespVersion == 2 ? count * 2 : count);

    /// <summary>Writes the iterator's current member.</summary>
    public static void WriteMember(this CommandContext context, SortedSetEnumerator element, bool withScores)
    {
        if (withScores && context.Reply.RespVersion > 2)
        {
            context.Reply.Array(2);
        }

        context.Reply.Bulk(element.Member);
        if (withScores)
        {
            context.Reply.Double(element.Score);
        }
    }

    /// <summary>Writes a range of members as a complete array.</summary>
    public static void WriteMembers(this CommandContext context, SortedSetView view, RankRange range, bool downwards, bool withScores)
    {
        context.BeginMembers(range.Count, withScores);
        long first = downwards ? range.First + range.Count - 1 : range.First;
        for (SortedSetEnumerator walk = view.Walk(first, range.Count, downwards); walk.MoveNext();)
        {
            context.WriteMember(walk, withScores);
        }
    }
}
