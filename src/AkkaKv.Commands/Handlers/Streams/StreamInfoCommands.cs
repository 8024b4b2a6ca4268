using AkkaKv.Definitions;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>XINFO's subcommands.</summary>
internal static class StreamInfoCommands
{
    private const long DefaultCount = 10;

    /// <summary>XINFO STREAM key [FULL [COUNT n]].</summary>
    public static void Stream(CommandContext context)
    {
        if (!TryFind(context, out StreamView stream))
        {
            return;
        }

        if (context.Args.Count == 3)
        {
            ReplyShort(context, stream);
            return;
        }

        long count = DefaultCount;
        if (context.Args.Count is not (4 or 6) || !context.IsWord(3, "FULL"u8) || (context.Args.Count == 6 && !context.IsWord(4, "COUNT"u8)))
        {
            ConsumerGroupCommands.ReplySyntax(context);
            return;
        }

        if (context.Args.Count == 6 && !context.TryReadInteger(5, out count))
        {
            return;
        }

        ReplyFull(context, stream, count < 0 ? DefaultCount : count);
    }

    /// <summary>XINFO GROUPS key.</summary>
    public static void Groups(CommandContext context)
    {
        if (!TryFind(context, out StreamView stream))
        {
            return;
        }

        ReplyWriter reply = context.Reply;
        reply.Array(stream.GroupCount);
        foreach (StreamGroup group in stream.GroupsByName())
        {
            reply.Map(6);
            reply.Field("name"u8, group.Name);
            reply.Field("consumers"u8, group.ConsumerCount);
            reply.Field("pending"u8, group.PendingCount);
            reply.Bulk("last-delivered-id"u8);
            reply.Id(group.LastId);
            ReplyProgress(context, stream, group);
        }
    }

    /// <summary>XINFO CONSUMERS key group.</summary>
    public static void Consumers(CommandContext context)
    {
        if (!TryFind(context, out StreamView stream))
        {
            return;
        }

        StreamGroup group = stream.FindGroup(context.Args[3]);
        if (!group.Exists)
        {
            context.Reply.Error(
                $"NOGROUP No such consumer group '{StreamReplies.Shown(context.Args[3])}' for key name '{StreamReplies.Shown(context.Args[2])}'");
            return;
        }

        context.Reply.Array(group.ConsumerCount);
        foreach (StreamConsumer consumer in group.ConsumersByName())
        {
            context.Reply.Map(context.Settings.RepliesAsRedis8 ? 4 : 3);
            context.Reply.Field("name"u8, consumer.Name);
            context.Reply.Field("pending"u8, consumer.PendingCount);
            context.Reply.Field("idle"u8, Math.Max(context.NowMs - consumer.SeenAtMs, 0));
            if (context.Settings.RepliesAsRedis8)
            {
                context.Reply.Field("inactive"u8, consumer.ActiveAtMs == StreamConsumer.NeverActive ? -1 : Math.Max(context.NowMs - consumer.ActiveAtMs, 0));
            }
        }
    }

    private static bool TryFind(CommandContext context, out StreamView stream)
    {
        stream = default;
        if (!context.TryRead(context.Args[2], DataType.Stream, out KeyValueEntry entry))
        {
            return false;
        }

        if (!entry.Exists)
        {
            return context.Refuse(CommonErrorReplies.NoSuchKey);
        }

        stream = context.Database.ReadStream(entry);
        return true;
    }

    /// <summary>
    /// Writes the map header and the common fields of an XINFO STREAM reply. The caller must then add <paramref name="moreFields"/> more fields.
    /// </summary>
    private static void ReplyState(CommandContext context, StreamView stream, int moreFields)
    {
        ReplyWriter reply = context.Reply;
        reply.Map((context.Settings.RepliesAsRedis8 ? 13 : 7) + moreFields);
        reply.Field("length"u8, stream.Length);
        reply.Field("radix-tree-keys"u8, stream.NodeCount);
        reply.Field("radix-tree-nodes"u8, RedisRadixTreeSizeCalculator.NodesFor(stream.Nodes));
        reply.Bulk("last-generated-id"u8);
        reply.Id(stream.LastId);
        reply.Bulk("max-deleted-entry-id"u8);
        reply.Id(stream.MaxDeletedId);
        reply.Field("entries-added"u8, stream.EntriesAdded);
        reply.Bulk("recorded-first-entry-id"u8);
        reply.Id(stream.FirstId);
        if (context.Settings.RepliesAsRedis8)
        {
            ReplyIdempotency(reply, context.IdempotencyOf(stream));
        }
    }

    private static void ReplyIdempotency(ReplyWriter reply, in IdempotencyState state)
    {
        reply.Field("idmp-duration"u8, state.DurationSeconds);
        reply.Field("idmp-maxsize"u8, state.MaxSize);
        reply.Field("pids-tracked"u8, state.ProducerCount);
        reply.Field("iids-tracked"u8, state.IdCount);
        reply.Field("iids-added"u8, state.Added);
        reply.Field("iids-duplicates"u8, state.Duplicates);
    }

    private static void ReplyShort(CommandContext context, StreamView stream)
    {
        ReplyWriter reply = context.Reply;
        ReplyState(context, stream, moreFields: 3);
        reply.Field("groups"u8, stream.GroupCount);
        reply.Bulk("first-entry"u8);
        ReplyFirst(reply, stream.Range(StreamId.Min, StreamId.Max));
        reply.Bulk("last-entry"u8);
        ReplyFirst(reply, stream.Range(StreamId.Min, StreamId.Max, backwards: true));
    }

    private static void ReplyFirst(ReplyWriter reply, StreamRange range)
    {
        if (range.MoveNext())
        {
            reply.StreamEntry(range.Current);
        }
        else
        {
            reply.NullBulk();
        }
    }

    private static void ReplyFull(CommandContext context, StreamView stream, long count)
    {
        ReplyWriter reply = context.Reply;
        ReplyState(context, stream, moreFields: 2);
        reply.Bulk("entries"u8);
        reply.StreamRange(stream.Range(StreamId.Min, StreamId.Max), count);
        reply.Bulk("groups"u8);
        reply.Array(stream.GroupCount);
        foreach (StreamGroup group in stream.GroupsByName())
        {
            ReplyFull(context, stream, group, count);
        }
    }

    private static void ReplyFull(CommandContext context, StreamView stream, StreamGroup group, long count)
    {
        ReplyWriter reply = context.Reply;
        bool isRedis8 = context.Settings.RepliesAsRedis8;
        reply.Map(isRedis8 ? 8 : 7);
        reply.Field("name"u8, group.Name);
        reply.Bulk("last-delivered-id"u8);
        reply.Id(group.LastId);
        ReplyProgress(context, stream, group);
        reply.Field("pel-count"u8, group.PendingCount);
        if (isRedis8)
        {
            reply.Field("nacked-count"u8, group.NackedCount);
        }

        reply.Bulk("pending"u8);
        ReplyPending(reply, group.SeekPending(StreamId.Min), Limited(group.PendingCount, count), withConsumer: true);
        reply.Bulk("consumers"u8);
        reply.Array(group.ConsumerCount);
        foreach (StreamConsumer consumer in group.ConsumersByName())
        {
            reply.Map(isRedis8 ? 5 : 4);
            reply.Field("name"u8, consumer.Name);
            reply.Field("seen-time"u8, consumer.SeenAtMs);
            if (isRedis8)
            {
                reply.Field("active-time"u8, consumer.ActiveAtMs);
            }

            reply.Field("pel-count"u8, consumer.PendingCount);
            reply.Bulk("pending"u8);
            ReplyPending(reply, consumer.SeekPending(StreamId.Min), Limited(consumer.PendingCount, count), withConsumer: false);
        }
    }

    private static long Limited(long count, long limit) => limit == 0 ? count : Math.Min(count, limit);

    private static void ReplyPending(ReplyWriter reply, PendingEntry entry, long count, bool withConsumer)
    {
        reply.Array(count);
        for (; count > 0; count--, entry = entry.Next)
        {
            reply.Array(withConsumer ? 4 : 3);
            reply.Id(entry.Id);
            if (withConsumer)
            {
                reply.Bulk(entry.IsNacked ? default : entry.Consumer.Name);
            }

            reply.Integer(entry.DeliveredAtMs);
            reply.Integer(entry.Deliveries);
        }
    }

    private static void ReplyProgress(CommandContext context, StreamView stream, StreamGroup group)
    {
        ReplyWriter reply = context.Reply;
        reply.Bulk("entries-read"u8);
        if (group.EntriesRead == StreamGroup.UnknownEntriesRead)
        {
            reply.NullBulk();
        }
        else
        {
            reply.Integer(group.EntriesRead);
        }

        reply.Bulk("lag"u8);
        if (context.TryGetLag(stream, group, out long lag))
        {
            reply.Integer(lag);
        }
        else
        {
            reply.NullBulk();
        }
    }
}
