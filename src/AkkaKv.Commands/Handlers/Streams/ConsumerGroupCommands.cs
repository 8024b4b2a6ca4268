using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>XGROUP's subcommands and XACK.</summary>
internal static class ConsumerGroupCommands
{
    /// <summary>XGROUP CREATE key group id | $ [MKSTREAM] [ENTRIESREAD n].</summary>
    public static void Create(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[2];
        if (!TryReadOptions(context, mayMakeStream: true, out long entriesRead, out bool makesStream)
            || !context.TryWrite(key, DataType.Stream, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists && !makesStream)
        {
            ReplyMissingKey(context);
            return;
        }

        if (context.Args.Count > 8)
        {
            ReplySyntax(context);
            return;
        }

        StreamId id = entry.Exists ? context.Database.ReadStream(entry).LastId : StreamId.Min;
        if (!context.Args[4].SequenceEqual("$"u8) && !context.TryReadId(4, out id))
        {
            return;
        }

        StreamEditor stream = StreamWriteCommands.Open(context, key, entry);
        if (!entry.Exists)
        {
            context.SignalModified(key);
        }

        long limited = CapEntriesRead(context, stream.View, entriesRead);
        if (!stream.Groups.TryCreate(context.Args[3], id, limited, out StreamGroup group))
        {
            context.Reply.Error("BUSYGROUP Consumer Group name already exists"u8);
            return;
        }

        if (limited != entriesRead)
        {
            PropagateCreation(context, group);
        }

        context.SignalChanged();
        context.NotifyKeyspaceEvent(KeyspaceEvents.Stream, "xgroup-create"u8, key);
        context.Reply.Ok();
    }

    /// <summary>XGROUP SETID key group id | $ [ENTRIESREAD n].</summary>
    public static void SetId(CommandContext context)
    {
        if (!TryReadOptions(context, mayMakeStream: false, out long entriesRead, out _)
            || !TryFindGroup(context, isNeeded: true, out StreamEditor stream, out StreamGroup group))
        {
            return;
        }

        if (context.Args.Count is not (5 or 7))
        {
            ReplySyntax(context);
            return;
        }

        StreamId id = stream.View.LastId;
        if (!context.Args[4].SequenceEqual("$"u8) && !context.TryReadIdOrEnd(4, out id))
        {
            return;
        }

        // A replica stores the consumer group's entries-read counter exactly as its master sent it. After a wrong ENTRIESREAD option, that counter may exceed
        // the number of entries ever added to the stream.
        stream.Groups.SetPosition(group, id, context.IsReplicated ? entriesRead : CapEntriesRead(context, stream.View, entriesRead));
        if (group.EntriesRead != entriesRead)
        {
            context.PropagatePosition(context.Args[2], group);
        }

        context.SignalChanged();
        context.NotifyKeyspaceEvent(KeyspaceEvents.Stream, "xgroup-setid"u8, context.Args[2]);
        context.Reply.Ok();
    }

    /// <summary>XGROUP DESTROY key group: deletes a consumer group, and replies with 1 if it existed.</summary>
    public static void Destroy(CommandContext context)
    {
        if (!TryFindGroup(context, isNeeded: false, out StreamEditor stream, out StreamGroup group))
        {
            return;
        }

        if (!group.Exists)
        {
            context.Reply.Integer(0);
            return;
        }

        stream.Groups.Destroy(group);
        context.SignalChanged();
        context.NotifyKeyspaceEvent(KeyspaceEvents.Stream, "xgroup-destroy"u8, context.Args[2]);

        // Wake the clients that are blocked on the destroyed group.
        context.Effects.Wake(context.Database, context.Args[2]);
        context.Reply.Integer(1);
    }

    /// <summary>XGROUP CREATECONSUMER key group consumer: creates a consumer, and replies with 1 if it did not exist before.</summary>
    public static void CreateConsumer(CommandContext context)
    {
        if (!TryFindGroup(context, isNeeded: true, out StreamEditor stream, out StreamGroup group))
        {
            return;
        }

        bool isNew = !group.FindConsumer(context.Args[4]).Exists;
        if (isNew)
        {
            context.OpenConsumer(stream, group, context.Args[2], context.Args[4], out _);
        }

        context.Reply.Integer(isNew ? 1 : 0);
    }

    /// <summary>XGROUP DELCONSUMER key group consumer: deletes a consumer, and replies with the number of pending entries that it had.</summary>
    public static void DeleteConsumer(CommandContext context)
    {
        if (!TryFindGroup(context, isNeeded: true, out StreamEditor stream, out StreamGroup group))
        {
            return;
        }

        long pending = 0;
        StreamConsumer consumer = group.FindConsumer(context.Args[4]);
        if (consumer.Exists)
        {
            pending = consumer.PendingCount;
            stream.Groups.DeleteConsumer(group, consumer);
            context.SignalChanged();
            context.NotifyKeyspaceEvent(KeyspaceEvents.Stream, "xgroup-delconsumer"u8, context.Args[2]);
        }

        context.Reply.Integer(pending);
    }

    /// <summary>XACK key group id…: acknowledges stream entries, and replies with how many of them were pending.</summary>
    public static void Acknowledge(CommandContext context)
    {
        if (!context.TryRead(context.Args[1], DataType.Stream, out KeyValueEntry entry))
        {
            return;
        }

        StreamGroup group = entry.Exists ? context.Database.ReadStream(entry).FindGroup(context.Args[2]) : default;
        if (!group.Exists)
        {
            context.Reply.Integer(0);
            return;
        }

        for (int i = 3; i < context.Args.Count; i++)
        {
            if (!context.TryReadId(i, out _))
            {
                return;
            }
        }

        StreamGroupEditor groups = context.Database.EditStream(entry).Groups;
        int acknowledged = 0;
        for (int i = 3; i < context.Args.Count; i++)
        {
            StreamIdText.TryParse(context.Args[i], isStrict: true, 0, out StreamId id, out _);
            acknowledged += groups.RemovePending(group, id) ? 1 : 0;
        }

        context.SignalChanged(acknowledged);
        context.Reply.Integer(acknowledged);
    }

    /// <summary>Writes Redis's error for a stream subcommand with invalid arguments.</summary>
    internal static void ReplySyntax(CommandContext context)
    {
        string container = StreamReplies.Shown(context.Args[0]).ToUpperInvariant();
        context.Reply.Error(
            $"ERR unknown subcommand or wrong number of arguments for '{StreamReplies.Shown(context.Args[1])}'. Try {container} HELP.");
    }

    /// <summary>
    /// Caps a consumer group's entries-read counter at the number of entries ever added to the stream, as Redis 8 does. The capped value is replicated, because
    /// older replicas do not apply the cap.
    /// </summary>
    /// <remarks>
    /// A replica caps a consumer group's entries-read counter only if its master is Redis 8. The Redis version that the replica itself reports does not matter.
    /// </remarks>
    private static long CapEntriesRead(CommandContext context, StreamView stream, long entriesRead) =>
        (context.IsReplicated ? context.Session.IsFromRedis8 : context.Settings.RepliesAsRedis8) ? Math.Min(entriesRead, stream.EntriesAdded) : entriesRead;

    private static void PropagateCreation(CommandContext context, StreamGroup group)
    {
        context.PropagateInstead(8);
        context.PropagateArgument("XGROUP"u8);
        context.PropagateArgument("CREATE"u8);
        context.PropagateArgument(context.Args[2]);
        context.PropagateArgument(group.Name);
        context.PropagateId(group.LastId);
        context.PropagateArgument("MKSTREAM"u8);
        context.PropagateArgument("ENTRIESREAD"u8);
        context.PropagateArgument(group.EntriesRead);
    }

    private static void ReplyMissingKey(CommandContext context) => context.Reply.Error(
        "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream "u8
            + "automatically."u8);

    private static bool TryFindGroup(CommandContext context, bool isNeeded, out StreamEditor stream, out StreamGroup group)
    {
        stream = default;
        group = default;
        if (!context.TryWrite(context.Args[2], DataType.Stream, out KeyValueEntry entry))
        {
            return false;
        }

        if (!entry.Exists)
        {
            ReplyMissingKey(context);
            return false;
        }

        stream = context.Database.EditStream(entry);
        group = stream.View.FindGroup(context.Args[3]);
        if (group.Exists || !isNeeded)
        {
            return true;
        }

        context.Reply.Error(
            $"NOGROUP No such consumer group '{StreamReplies.Shown(context.Args[3])}' for key name '{StreamReplies.Shown(context.Args[2])}'");
        return false;
    }

    private static bool TryReadOptions(CommandContext context, bool mayMakeStream, out long entriesRead, out bool makesStream)
    {
        entriesRead = StreamGroup.UnknownEntriesRead;
        makesStream = false;
        for (int i = 5; i < context.Args.Count; i++)
        {
            if (mayMakeStream && context.IsWord(i, "MKSTREAM"u8))
            {
                makesStream = true;
            }
            else if (context.IsWord(i, "ENTRIESREAD"u8) && i + 1 < context.Args.Count)
            {
                if (!context.TryReadInteger(++i, out entriesRead))
                {
                    return false;
                }

                if (entriesRead < StreamGroup.UnknownEntriesRead)
                {
                    return context.Refuse("ERR value for ENTRIESREAD must be positive or -1"u8);
                }
            }
            else
            {
                ReplySyntax(context);
                return false;
            }
        }

        return true;
    }
}
