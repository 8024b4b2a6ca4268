using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>How the deletion of a stream entry treats an entry that consumer groups still need.</summary>
internal enum PendingEntryDeletionPolicy
{
    /// <summary>None of KEEPREF, DELREF and ACKED was given, so the deletion behaves as with <see cref="Keep"/>.</summary>
    None,

    /// <summary>KEEPREF: the stream entry is deleted, but its id stays in the consumer groups' pending lists.</summary>
    Keep,

    /// <summary>DELREF: the stream entry is deleted, and its id is removed from the consumer groups' pending lists.</summary>
    Delete,

    /// <summary>ACKED: the entry is deleted only if every group has read and acknowledged it.</summary>
    Acknowledged,
}

/// <summary>Checks and removes the references that consumer groups hold to stream entries.</summary>
internal static class ConsumerGroupReferences
{
    /// <summary>Parses an argument as KEEPREF, DELREF or ACKED, unless one of these options was already given.</summary>
    public static bool TryReadPolicy(this CommandContext context, int index, ref PendingEntryDeletionPolicy policy)
    {
        if (policy != PendingEntryDeletionPolicy.None)
        {
            return false;
        }

        policy = context.IsWord(index, "KEEPREF"u8) ? PendingEntryDeletionPolicy.Keep
            : context.IsWord(index, "DELREF"u8) ? PendingEntryDeletionPolicy.Delete
            : context.IsWord(index, "ACKED"u8) ? PendingEntryDeletionPolicy.Acknowledged
            : PendingEntryDeletionPolicy.None;
        return policy != PendingEntryDeletionPolicy.None;
    }

    /// <summary>Whether any consumer group has not yet read the stream up to the given entry id.</summary>
    public static bool IsUnread(this StreamView stream, StreamId id)
    {
        foreach (StreamGroup group in stream.Groups)
        {
            if (group.LastId < id)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a stream entry's id is in the pending list of any consumer group.</summary>
    public static bool IsPending(this StreamView stream, StreamId id)
    {
        foreach (StreamGroup group in stream.Groups)
        {
            if (group.FindPending(id).Exists)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Removes a stream entry's id from a consumer group's pending list, and propagates the removal as XACK. Returns false if the id was not pending.
    /// </summary>
    public static bool Acknowledge(this CommandContext context, in StreamEditor stream, StreamGroup group, StreamId id)
    {
        if (!stream.Groups.RemovePending(group, id))
        {
            return false;
        }

        context.SignalChanged();
        context.PropagateInstead(4);
        context.PropagateArgument("XACK"u8);
        context.PropagateArgument(context.Args[1]);
        context.PropagateArgument(group.Name);
        context.PropagateId(id);
        return true;
    }

    /// <summary>Removes a stream entry's id from the pending lists of all consumer groups, and propagates each removal as XACK.</summary>
    public static void AcknowledgeEverywhere(this CommandContext context, in StreamEditor stream, StreamId id)
    {
        foreach (StreamGroup group in stream.View.Groups)
        {
            context.Acknowledge(stream, group, id);
        }
    }
}
