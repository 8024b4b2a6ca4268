using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Execution;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.SortedSets;

/// <summary>
/// ZMOVE, BZMOVE and ZMOVEMEMBER, which move members with their scores and reply with those pairs, or with null if none was moved. They are propagated as
/// ZADD and ZREM. Nothing is moved within one key.
/// </summary>
internal static class SortedSetMoveCommands
{
    /// <summary>The most members in one propagated command, so that a replica need not parse a whole sorted set as one request.</summary>
    private const int CommandMembersMax = 1024;

    /// <summary>ZMOVE source destination MIN|MAX|BYSCORE min max [COUNT count].</summary>
    public static void Move(CommandContext context)
    {
        ScoreRange scores = default;
        if (Accepts(context, SortedSetRangeMove.Parse(context.Args, hasTimeout: false, out SortedSetRangeMove move))
            && (!move.IsByScore || context.TryReadScoreRange(SortedSetRangeMove.MinIndex, SortedSetRangeMove.MaxIndex, out scores))
            && !TryAnswer(context, move, scores))
        {
            context.Reply.NullArray();
        }
    }

    /// <summary>BZMOVE source destination MIN|MAX timeout [COUNT count].</summary>
    public static void MoveOrWait(CommandContext context)
    {
        if (Accepts(context, SortedSetRangeMove.Parse(context.Args, hasTimeout: true, out SortedSetRangeMove move))
            && context.TryReadTimeoutSeconds(SortedSetRangeMove.TimeoutIndex, out long deadlineMs) && !TryAnswer(context, move, scores: default))
        {
            context.WaitForKeys(new BlockedMove(move), 1, 1, deadlineMs);
        }
    }

    /// <summary>ZMOVEMEMBER source destination [NX|XX] MEMBERS nummembers member….</summary>
    public static void MoveMembers(CommandContext context)
    {
        if (!Accepts(context, SortedSetMemberMove.Parse(context.Args, out SortedSetMemberMove move)) || !TryOpen(context))
        {
            return;
        }

        DeferredLengthReply reply = default;
        long count = 0;
        for (int i = move.First; i < move.First + move.Count; i++)
        {
            ReadOnlySpan<byte> member = context.Args[i];
            if (!TryGetScore(context, context.Args[1], member, out double score) || !move.Allows(TryGetScore(context, context.Args[2], member, out _)))
            {
                continue;
            }

            if (count++ == 0)
            {
                reply = context.Reply.BeginArray();
            }

            BeginPropagation(context, "ZADD"u8, context.Args[2], 2);
            Arrive(context, OpenTarget(context), member, score);
            context.Database.EditSortedSet(context.Database.Find(context.Args[1])).Remove(member);
            context.PropagateInstead("ZREM"u8, context.Args[1], member);
        }

        if (count == 0)
        {
            context.Reply.NullArray();
            return;
        }

        context.Reply.EndArray(reply, count);
        Complete(context, count);
    }

    private static bool Accepts(CommandContext context, ReadOnlySpan<byte> error) => error.IsEmpty || context.Refuse(error);

    /// <summary>Checks both keys. Returns false if that has settled the reply.</summary>
    private static bool TryOpen(CommandContext context)
    {
        if (!context.TryWrite(context.Args[1], DataType.ZSet, out _) || !context.TryWrite(context.Args[2], DataType.ZSet, out _))
        {
            return false;
        }

        bool isWithinOne = context.Args[1].SequenceEqual(context.Args[2]);
        if (isWithinOne)
        {
            context.Reply.NullArray();
        }

        return !isWithinOne;
    }

    /// <summary>Replies with the moved members or an error. Returns false, without a reply, if the source has none to move.</summary>
    private static bool TryAnswer(CommandContext context, in SortedSetRangeMove move, in ScoreRange scores)
    {
        if (!TryOpen(context))
        {
            return true;
        }

        // Not Find: a key that has expired may still be there.
        KeyValueEntry entry = context.LookupQuiet(context.Args[1]);
        if (!entry.Exists)
        {
            return false;
        }

        SortedSetView source = context.Database.ReadSortedSet(entry);
        RankRange all = move.IsByScore ? source.InRange(scores) : new RankRange(0, source.Count);
        long count = Math.Min(move.Count, all.Count);
        if (count <= 0)
        {
            return false;
        }

        MoveRange(context, new RankRange(move.FromTop ? all.Count - count : all.First, count), move.FromTop);
        return true;
    }

    private static void MoveRange(CommandContext context, RankRange range, bool fromTop)
    {
        // Creating the destination invalidates the source's entry, so it comes first.
        SortedSetEditor target = OpenTarget(context);
        SortedSetEditor source = context.Database.EditSortedSet(context.Database.Find(context.Args[1]));
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        context.Reply.Array(range.Count);
        SortedSetEnumerator walk = source.View.Walk(fromTop ? range.First + range.Count - 1 : range.First, range.Count, fromTop);
        for (long index = 0; walk.MoveNext(); index++)
        {
            if (index % CommandMembersMax == 0)
            {
                BeginPropagation(context, "ZADD"u8, context.Args[2], 2 * (int)Math.Min(range.Count - index, CommandMembersMax));
            }

            Arrive(context, target, walk.Member.AsBytes(scratch), walk.Score);
        }

        walk = source.View.Walk(range.First, range.Count, downwards: false);
        for (long index = 0; walk.MoveNext(); index++)
        {
            if (index % CommandMembersMax == 0)
            {
                BeginPropagation(context, "ZREM"u8, context.Args[1], (int)Math.Min(range.Count - index, CommandMembersMax));
            }

            context.PropagateArgument(walk.Member.AsBytes(scratch));
        }

        source.Remove(range);
        Complete(context, range.Count);
    }

    private static bool TryGetScore(CommandContext context, ReadOnlySpan<byte> key, ReadOnlySpan<byte> member, out double score)
    {
        score = 0;
        return context.LookupQuiet(key) is { Exists: true } entry && context.Database.ReadSortedSet(entry).TryGetScore(member, out score);
    }

    private static SortedSetEditor OpenTarget(CommandContext context)
    {
        if (context.Database.Find(context.Args[2]) is { Exists: true } entry)
        {
            return context.Database.EditSortedSet(entry);
        }

        SortedSetEditor created = context.Database.CreateSortedSet(context.Args[2]);
        context.Touch(context.Database.Find(context.Args[2]));
        return created;
    }

    private static void BeginPropagation(CommandContext context, ReadOnlySpan<byte> command, ReadOnlySpan<byte> key, int furtherArguments)
    {
        context.PropagateInstead(2 + furtherArguments);
        context.PropagateArgument(command);
        context.PropagateArgument(key);
    }

    /// <summary>Adds a member to the destination, to the reply and to the ZADD that is being propagated.</summary>
    private static void Arrive(CommandContext context, SortedSetEditor target, ReadOnlySpan<byte> member, double score)
    {
        target.Set(member, score);
        context.Reply.Array(2);
        context.Reply.Bulk(member);
        context.Reply.Double(score);
        Span<byte> digits = stackalloc byte[ShortestDoubleFormatter.MaxLength];
        context.PropagateArgument(digits[..ShortestDoubleFormatter.Format(score, digits)]);
        context.PropagateArgument(member);
    }

    private static void Complete(CommandContext context, long count)
    {
        ReadOnlySpan<byte> source = context.Args[1];
        context.SignalModified(context.Args[2]);
        context.NotifyKeyspaceEvent(KeyspaceEvents.SortedSet, "zadd"u8, context.Args[2]);
        context.NotifyKeyspaceEvent(KeyspaceEvents.SortedSet, "zrem"u8, source);
        if (context.Database.ReadSortedSet(context.Database.Find(source)).Count == 0)
        {
            context.RemoveEmptied(source);
        }

        context.SignalModified(source);
        context.SignalChanged(count - 1);
    }

    private sealed class BlockedMove(SortedSetRangeMove move) : BlockingCommandHandler
    {
        public override DataType Type => DataType.ZSet;

        public override bool Serve(CommandContext context, ReadOnlySpan<byte> key) => TryAnswer(context, move, scores: default);
    }
}
