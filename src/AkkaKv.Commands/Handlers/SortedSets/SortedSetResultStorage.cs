using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.SortedSets;

/// <summary>Helpers for commands that store a computed sorted set under a destination key.</summary>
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

    /// <summary>
    /// Propagates the result of <see cref="StoreSortedSet"/> as DEL and ZADD commands. Used when the original command has an option that Redis 7.0 does not
    /// support.
    /// </summary>
    public static void PropagateStored(this CommandContext context, ReadOnlySpan<byte> key)
    {
        if (context.Changes == 0)
        {
            return;
        }

        context.PropagateInstead("DEL"u8, key);
        KeyValueEntry entry = context.Database.Find(key);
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
    /// Replicates sorted set members whose score is -0 a second time, because the replica's set starts in the compact encoding, which turns -0 into 0. Each
    /// such member is first given a different score, because ZADD ignores a change from 0 to -0.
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

    private static void PropagateMember(CommandContext context, double score, CollectionElement member)
    {
        Span<byte> scratch = stackalloc byte[ShortestDoubleFormatter.MaxLength];
        context.PropagateArgument(scratch[..ShortestDoubleFormatter.Format(score, scratch)]);
        context.PropagateArgument(member.AsBytes(scratch));
    }
}
