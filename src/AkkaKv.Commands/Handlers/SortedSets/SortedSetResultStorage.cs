using AkkaKv.Commands.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.SortedSets;

/// <summary>How commands store a sorted set that they have built.</summary>
internal static class SortedSetResultStorage
{
    // The most members in one propagated ZADD, which keeps each command small however large the result is.
    private const int MembersPerCommand = 512;

    /// <summary>Stores the sorted set at a key, replacing any value, or deletes the key if the set is empty. Replies with the number of elements.</summary>
    /// <param name="context">The running command that produced the sorted set.</param>
    /// <param name="key">The destination key.</param>
    /// <param name="result">The sorted set to store.</param>
    /// <param name="name">The name of the keyspace event to publish.</param>
    public static void StoreSortedSet(this CommandContext context, ReadOnlySpan<byte> key, SortedSetBuilder result, ReadOnlySpan<byte> name)
    {
        long count = result.View.Count;
        if (count > 0)
        {
            // If the destination key has expired, it is removed first, and its "expired" keyspace event is published.
            context.LookupWrite(key);
            result.Store(key);
            context.Touch(context.Database.Find(key));
            context.SignalModified(key);
            context.NotifyKeyspaceEvent(KeyspaceEvents.SortedSet, name, key);
        }
        else if (context.LookupWrite(key).Exists)
        {
            context.Database.Remove(key);
            context.SignalModified(key);
            context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "del"u8, key);
        }

        context.Reply.Integer(count);
    }

    /// <summary>Propagates what <see cref="StoreSortedSet"/> did as DEL and ZADD, for a command with an option that Redis 7.0 does not know.</summary>
    public static void PropagateStored(this CommandContext context, ReadOnlySpan<byte> key)
    {
        if (context.Changes == 0)
        {
            return;
        }

        context.PropagateInstead("DEL"u8, key);
        Entry entry = context.Database.Find(key);
        if (!entry.Exists)
        {
            return;
        }

        SortedSetView view = context.Database.ReadSortedSet(entry);
        long done = 0;
        foreach (SortedSetEnumerator element in view)
        {
            if (done % MembersPerCommand == 0)
            {
                BeginAdd(context, key, (int)Math.Min(MembersPerCommand, view.Count - done));
            }

            PropagateMember(context, element.Score, element.Member);
            done++;
        }

        PropagateNegativeZeros(context, key, view);
    }

    /// <summary>
    /// The replica's sorted set starts compact, which turns the score -0 into 0. ZADD sees no change from 0 to -0, so these members get another score first.
    /// </summary>
    private static void PropagateNegativeZeros(CommandContext context, ReadOnlySpan<byte> key, SortedSetView view)
    {
        RankRange zeros = view.InRange(new ScoreRange(0, 0, WithoutMin: false, WithoutMax: false));
        for (SortedSetEnumerator walk = view.Walk(zeros.First, zeros.Count, downwards: false); walk.MoveNext();)
        {
            if (double.IsNegative(walk.Score))
            {
                BeginAdd(context, key, 2);
                PropagateMember(context, 1, walk.Member);
                PropagateMember(context, walk.Score, walk.Member);
            }
        }
    }

    private static void BeginAdd(CommandContext context, ReadOnlySpan<byte> key, int members)
    {
        context.PropagateInstead(2 + (members * 2));
        context.PropagateArgument("ZADD"u8);
        context.PropagateArgument(key);
    }

    private static void PropagateMember(CommandContext context, double score, Element member)
    {
        Span<byte> scratch = stackalloc byte[ShortestDouble.MaxLength];
        context.PropagateArgument(scratch[..ShortestDouble.Format(score, scratch)]);
        context.PropagateArgument(member.AsBytes(scratch));
    }
}
