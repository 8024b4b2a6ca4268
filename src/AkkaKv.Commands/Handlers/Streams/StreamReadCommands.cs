using AkkaKv.Engine.Execution;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>XREAD and XREADGROUP.</summary>
internal static class StreamReadCommands
{
    // XREAD and XREADGROUP keep the start ids on the stack for up to this many streams.
    private const int StackStreamsMax = 16;

    /// <summary>XREAD [COUNT n] [BLOCK ms] STREAMS key… id….</summary>
    public static void Read(CommandContext context) => Read(context, isForGroup: false);

    /// <summary>XREADGROUP GROUP group consumer [COUNT n] [BLOCK ms] [CLAIM ms] [NOACK] STREAMS key… id….</summary>
    public static void ReadForGroup(CommandContext context) => Read(context, isForGroup: true);

    /// <summary>
    /// Writes one stream's part of an XREAD or XREADGROUP reply: its key and its entries after the given id. For XREADGROUP, also records the entries as
    /// delivered.
    /// </summary>
    internal static void ReplyStream(
        CommandContext context, in StreamReadRequest request, ReadOnlySpan<byte> key, KeyValueEntry entry, StreamId behind, bool isHistory, long count)
    {
        StreamView view = context.Database.ReadStream(entry);
        context.Reply.Bulk(key);
        StreamId start = behind.TryNext(out StreamId next) ? next : StreamId.Min;
        if (!request.IsForGroup)
        {
            context.Reply.StreamRange(view.Range(start, StreamId.Max), count);
            return;
        }

        StreamEditor stream = context.Database.EditStream(entry);
        StreamGroup group = view.FindGroup(context.Args[request.GroupArgument]);
        ReadOnlySpan<byte> consumerName = context.Args[request.GroupArgument + 1];
        StreamConsumer consumer = context.OpenConsumer(stream, group, key, consumerName, out bool isNew);
        if (isNew && request.NoAck)
        {
            context.PropagateConsumer(key, group, consumerName);
        }

        if (isHistory)
        {
            GroupReadReplies.ReplyHistory(context, key, stream, group, consumer, start, count);
        }
        else
        {
            GroupReadReplies.ReplyNew(context, request, key, stream, group, consumer, count);
        }

        context.SignalChanged();
    }

    /// <summary>Replies with each stream's entries after its start id. If no stream has any, writes nothing and returns false.</summary>
    internal static bool TryReply(CommandContext context, StreamReadRequest request, ReadOnlySpan<StreamId> ids)
    {
        DeferredLengthReply streams = default;
        int written = 0;
        for (int i = 0; i < request.KeyCount; i++)
        {
            ReadOnlySpan<byte> key = context.Args[request.FirstKey + i];
            KeyValueEntry entry = context.LookupRead(key);
            bool isHistory = request.IsForGroup && ids[i] != StreamId.Max;

            // As in Redis, once XREADGROUP rereads a consumer's pending entries of one stream, the CLAIM option is also ignored for the streams after it.
            request.Claims &= !isHistory;
            if (!entry.Exists || !CanReplyNow(context, request, key, entry, ids[i]))
            {
                continue;
            }

            if (written++ == 0)
            {
                streams = context.Reply.BeginArray();
            }

            if (context.Reply.RespVersion == 2)
            {
                context.Reply.Array(2);
            }

            ReplyStream(context, request, key, entry, ids[i], isHistory, request.Count);
        }

        if (written == 0)
        {
            return false;
        }

        if (context.Reply.RespVersion == 2)
        {
            context.Reply.EndArray(streams, written);
        }
        else
        {
            context.Reply.EndMap(streams, written);
        }

        return true;
    }

    private static void Read(CommandContext context, bool isForGroup)
    {
        if (isForGroup)
        {
            // XREADGROUP itself is not propagated to replicas; its changes to the consumer group are propagated instead.
            context.PropagateNothing();
        }

        if (!StreamReadRequest.TryRead(context, isForGroup, out StreamReadRequest request))
        {
            return;
        }

        Span<StreamId> ids = request.KeyCount <= StackStreamsMax ? stackalloc StreamId[StackStreamsMax] : new StreamId[request.KeyCount];
        ids = ids[..request.KeyCount];
        if (request.TryReadIds(context, ids) && !TryReply(context, request, ids))
        {
            Wait(context, request, ids);
        }
    }

    /// <summary>
    /// Whether XREAD or XREADGROUP can reply for this stream without blocking. As in Redis 7.2 and later, the check may also create the consumer.
    /// </summary>
    private static bool CanReplyNow(CommandContext context, in StreamReadRequest request, ReadOnlySpan<byte> key, KeyValueEntry entry, StreamId behind)
    {
        StreamView view = context.Database.ReadStream(entry);
        if (!request.IsForGroup)
        {
            return view.Length > 0 && view.LastPresentId > behind;
        }

        StreamGroup group = view.FindGroup(context.Args[request.GroupArgument]);
        if (context.Settings.RepliesAsRedis8)
        {
            context.OpenAndPropagateConsumer(context.Database.EditStream(entry), group, key, context.Args[request.GroupArgument + 1]);
        }

        return behind != StreamId.Max
            || (view.Length > 0 && view.LastPresentId > group.LastId)
            || (request.Claims && GroupReadReplies.HasIdle(context.Database.EditStream(entry), group, context.NowMs - request.MinIdleMs));
    }

    private static void Wait(CommandContext context, in StreamReadRequest request, ReadOnlySpan<StreamId> ids)
    {
        if (!request.Waits)
        {
            context.Reply.NullArray();
            return;
        }

        BlockingCommandHandler wait = context.Settings.RepliesAsRedis8 || request.Claims || request.AsksForLastEntry(context)
            ? new RetryingBlockedStreamReadHandler(request, ids.ToArray())
            : new BlockedStreamReadHandler(request, ids.ToArray());
        context.WaitForKeys(wait, request.FirstKey, request.KeyCount, request.DeadlineMs);
        if (request.Claims && context.MayWait)
        {
            context.Module<BlockedClaimReaders>().Add(context.Session, request, wait);
        }
    }
}
