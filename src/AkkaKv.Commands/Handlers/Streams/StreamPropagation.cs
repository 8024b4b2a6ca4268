using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>
/// Replicates the effects of stream commands, such as deliveries to consumer groups, as commands whose results depend neither on the time nor on other
/// consumers.
/// </summary>
internal static class StreamPropagation
{
    /// <summary>
    /// The size limit, in bytes, for replicating a whole stream key as a RESTORE command. A larger payload could overflow every replica's output buffer.
    /// </summary>
    private const long RestoredSizeMax = 32 * 1024 * 1024;

    /// <summary>
    /// Replicates the state of a stream entry in a consumer group's pending list: its consumer and delivery time, or its removal from the list if the entry was
    /// deleted.
    /// </summary>
    public static void PropagatePending(
        this CommandContext context, ReadOnlySpan<byte> key, StreamGroup group, ReadOnlySpan<byte> consumer, StreamId id, long deliveredAtMs, long deliveries)
    {
        Span<byte> text = stackalloc byte[StreamId.MaxTextLength];
        context.PropagatePending(key, group, consumer, text[..id.Write(text)], deliveredAtMs, deliveries);
    }

    /// <summary>Replicates the state of a pending stream entry as XCLAIM, keeping the entry id exactly as the client wrote it.</summary>
    public static void PropagatePending(
        this CommandContext context, ReadOnlySpan<byte> key, StreamGroup group, ReadOnlySpan<byte> consumer, ReadOnlySpan<byte> id, long deliveredAtMs,
        long deliveries)
    {
        context.PropagateInstead(14);
        context.PropagateArgument("XCLAIM"u8);
        context.PropagateArgument(key);
        context.PropagateArgument(group.Name);
        context.PropagateArgument(consumer);
        context.PropagateArgument(0);
        context.PropagateArgument(id);
        context.PropagateArgument("TIME"u8);
        context.PropagateArgument(deliveredAtMs);
        context.PropagateArgument("RETRYCOUNT"u8);
        context.PropagateArgument(deliveries);
        context.PropagateArgument("FORCE"u8);
        context.PropagateArgument("JUSTID"u8);
        context.PropagateArgument("LASTID"u8);
        context.PropagateId(group.LastId);
    }

    /// <summary>Sends a consumer group's last delivered id to the replication stream, as XGROUP SETID.</summary>
    public static void PropagatePosition(this CommandContext context, ReadOnlySpan<byte> key, StreamGroup group)
    {
        context.PropagateInstead(7);
        context.PropagateArgument("XGROUP"u8);
        context.PropagateArgument("SETID"u8);
        context.PropagateArgument(key);
        context.PropagateArgument(group.Name);
        context.PropagateId(group.LastId);
        context.PropagateArgument("ENTRIESREAD"u8);
        context.PropagateArgument(group.EntriesRead);
    }

    /// <summary>Replicates the deletion of a stream entry as XDEL. The stream's key is the running command's first argument.</summary>
    public static void PropagateDeletion(this CommandContext context, StreamId id)
    {
        context.PropagateInstead(3);
        context.PropagateArgument("XDEL"u8);
        context.PropagateArgument(context.Args[1]);
        context.PropagateId(id);
    }

    /// <summary>
    /// Replicates an XSETID that set a stream's last id below its highest deleted id, <paramref name="deletedBefore"/>, which Redis 8 and Valkey would refuse.
    /// If the command also lowered the highest deleted id, it is sent as two XSETID commands; otherwise the whole stream must be sent with RESTORE.
    /// </summary>
    public static void PropagateIdBelowDeleted(this CommandContext context, in StreamEditor stream, StreamId deletedBefore)
    {
        KeyValueEntry entry = stream.Entry;
        if (stream.View.MaxDeletedId != deletedBefore)
        {
            context.PropagateInstead(5);
            context.PropagateArgument("XSETID"u8);
            context.PropagateArgument(entry.Key);
            context.PropagateId(deletedBefore);
            context.PropagateArgument("MAXDELETEDID"u8);
            context.PropagateId(stream.View.MaxDeletedId);
            context.PropagateVerbatim();
        }
        else if (DumpPayload.SizeOf(entry, compress: false) <= RestoredSizeMax)
        {
            context.PropagateInstead(6);
            context.PropagateArgument("RESTORE"u8);
            context.PropagateArgument(entry.Key);
            context.PropagateArgument(entry.ExpireAtMs == Database.NoExpiry ? 0 : entry.ExpireAtMs);
            context.PropagateArgument(DumpPayload.Create(entry, compress: true).Span);
            context.PropagateArgument("REPLACE"u8);
            context.PropagateArgument("ABSTTL"u8);
        }
    }

    /// <summary>Sends the creation of a stream consumer to the replication stream, as XGROUP CREATECONSUMER.</summary>
    public static void PropagateConsumer(this CommandContext context, ReadOnlySpan<byte> key, StreamGroup group, ReadOnlySpan<byte> consumer)
    {
        context.PropagateInstead(5);
        context.PropagateArgument("XGROUP"u8);
        context.PropagateArgument("CREATECONSUMER"u8);
        context.PropagateArgument(key);
        context.PropagateArgument(group.Name);
        context.PropagateArgument(consumer);
    }
}
