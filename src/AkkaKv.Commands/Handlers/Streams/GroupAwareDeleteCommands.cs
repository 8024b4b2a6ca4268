using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>XDELEX and XACKDEL: deletions that take consumer groups into account. They are propagated as XACK and XDEL.</summary>
internal static class GroupAwareDeleteCommands
{
    private const int NotFound = -1;
    private const int Deleted = 1;
    private const int StillNeeded = 2;

    /// <summary>XDELEX key [KEEPREF | DELREF | ACKED] IDS count id…: the outcome for each id.</summary>
    public static void Delete(CommandContext context)
    {
        if (context.TryWrite(context.Args[1], DataType.Stream, out KeyValueEntry entry)
            && TryReadOptions(context, 2, out PendingEntryDeletionPolicy policy, out StreamIdListArgument ids))
        {
            DeleteAll(context, entry, default, policy, ids);
        }
    }

    /// <summary>XACKDEL key group [KEEPREF | DELREF | ACKED] IDS count id…: the outcome for each id.</summary>
    public static void AcknowledgeAndDelete(CommandContext context)
    {
        if (context.TryRead(context.Args[1], DataType.Stream, out KeyValueEntry entry)
            && TryReadOptions(context, 3, out PendingEntryDeletionPolicy policy, out StreamIdListArgument ids))
        {
            StreamGroup group = entry.Exists ? context.Database.ReadStream(entry).FindGroup(context.Args[2]) : default;
            DeleteAll(context, group.Exists ? entry : default, group, policy, ids);
        }
    }

    /// <summary>
    /// Runs XDELEX or XACKDEL for each given entry id. With a consumer group (XACKDEL), only the stream entries that are pending in that group are affected.
    /// </summary>
    private static void DeleteAll(CommandContext context, KeyValueEntry entry, StreamGroup group, PendingEntryDeletionPolicy policy, StreamIdListArgument ids)
    {
        if (!entry.Exists)
        {
            context.Reply.Array(ids.Count);
            for (int i = 0; i < ids.Count; i++)
            {
                context.Reply.Integer(NotFound);
            }

            return;
        }

        if (!ids.TryCheck(context))
        {
            return;
        }

        StreamEditor stream = context.Database.EditStream(entry);
        long lengthBefore = stream.View.Length;
        context.Reply.Array(ids.Count);
        for (int i = 0; i < ids.Count; i++)
        {
            context.Reply.Integer(DeleteOne(context, stream, group, policy, ids.At(context, i)));
        }

        long deleted = lengthBefore - stream.View.Length;
        if (deleted > 0)
        {
            context.SignalModified(context.Args[1]);
            context.SignalChanged(deleted - 1);
            context.NotifyKeyspaceEvent(KeyspaceEvents.Stream, "xdel"u8, context.Args[1]);
        }
    }

    private static int DeleteOne(CommandContext context, in StreamEditor stream, StreamGroup group, PendingEntryDeletionPolicy policy, StreamId id)
    {
        if (group.Exists && !context.Acknowledge(stream, group, id))
        {
            return NotFound;
        }

        if (policy == PendingEntryDeletionPolicy.Acknowledged && (stream.View.IsUnread(id) || stream.View.IsPending(id)))
        {
            return StillNeeded;
        }

        if (policy == PendingEntryDeletionPolicy.Delete)
        {
            context.AcknowledgeEverywhere(stream, id);
        }

        if (!stream.Delete(id))
        {
            return group.Exists ? Deleted : NotFound;
        }

        context.PropagateDeletion(id);
        return Deleted;
    }

    private static bool TryReadOptions(CommandContext context, int first, out PendingEntryDeletionPolicy policy, out StreamIdListArgument ids)
    {
        policy = PendingEntryDeletionPolicy.None;
        ids = default;
        for (int i = first; i < context.Args.Count; i++)
        {
            if (context.TryReadPolicy(i, ref policy))
            {
                continue;
            }

            if (!context.IsWord(i, "IDS"u8) || i + 1 == context.Args.Count)
            {
                return context.Refuse(CommonErrorReplies.Syntax);
            }

            if (!StreamIdListArgument.TryRead(
                context, ref i, long.MaxValue, "ERR Number of IDs must be a positive integer"u8,
                "ERR The `numids` parameter must match the number of arguments"u8, out ids))
            {
                return false;
            }
        }

        if (ids.Count == 0)
        {
            context.Reply.Error("ERR IDS option is required"u8);
        }

        return ids.Count > 0;
    }
}
