using AkkaKv.Definitions;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>
/// XCLAIM and XAUTOCLAIM, with which a consumer takes over other consumers' pending entries. Deleted entries are removed from the pending list.
/// </summary>
internal static class ClaimCommands
{
    private const long DefaultCount = 100;

    // Limits how many pending entries XAUTOCLAIM examines per requested entry.
    private const long AttemptsPerEntry = 10;
    private const long CountMax = long.MaxValue / 16;

    // The largest COUNT for XAUTOCLAIM that Redis can handle. Redis preallocates COUNT entry ids, and a larger count would exceed the address space.
    private const long AllocatableCountMax = 1L << 43;

    /// <summary>XCLAIM key group consumer min-idle-time id… [IDLE ms] [TIME ms] [RETRYCOUNT n] [FORCE] [JUSTID] [LASTID id].</summary>
    public static void Claim(CommandContext context)
    {
        if (!context.TryFindGroup(out StreamEditor stream, out StreamGroup group)
            || !TryReadNumber(context, 4, "ERR Invalid min-idle-time argument for XCLAIM"u8, out long minIdle)
            || !ClaimOptions.TryRead(context, out ClaimOptions options))
        {
            return;
        }

        ReadOnlySpan<byte> key = context.Args[1];
        bool positionChanged = options.LastId > group.LastId;

        // A replica may mistake a propagated XCLAIM for a delivery by XREADGROUP and advance the consumer group's entries-read counter, so also propagate a
        // correction of that counter. In Redis 7.0 mode no correction is sent, to match Redis 7.0.
        bool correctsCount = positionChanged && context.Settings.RepliesAsRedis8;
        if (positionChanged)
        {
            // Redis 7.0 and our earlier releases propagate XREADGROUP as an XCLAIM of each new entry, without the group's entries-read counter. The replica
            // must advance that counter itself, or the group's lag would be wrong.
            bool isDelivery = context.IsReplicated && StreamIdText.TryParse(context.Args[5], isStrict: true, 0, out StreamId claimed, out _)
                && claimed == options.LastId;
            stream.Groups.SetPosition(group, options.LastId, isDelivery ? context.EntriesReadAfter(stream.View, group, options.LastId) : group.EntriesRead);
        }

        StreamConsumer consumer = OpenConsumerBeforeClaim(context, stream, group);
        context.PropagateNothing();
        StreamView view = stream.View;
        DeferredLengthReply array = context.Reply.BeginArray();
        int written = 0;
        for (int i = 5; i < options.FirstOption; i++)
        {
            StreamIdText.TryParse(context.Args[i], isStrict: true, 0, out StreamId id, out _);
            PendingEntry pending = group.FindPending(id);

            // When a large stream is imported, its pending entries arrive as XCLAIM commands. Accept them even for entries that were deleted from the stream
            // before they were acknowledged.
            bool isCopied = context.IsReplicated && options is { Forces: true, JustIds: true } && !pending.Exists;
            if (!view.TryGetEntry(id, out StreamEntry entry) && !isCopied)
            {
                if (pending.Exists)
                {
                    positionChanged &= pending.IsNacked;
                    RemoveDeletedPending(context, stream, group, pending, context.Args[i]);
                }

                continue;
            }

            if (!pending.Exists && !options.Forces)
            {
                continue;
            }

            if (pending.Exists && !pending.IsNacked && minIdle > 0 && context.NowMs - pending.DeliveredAtMs < minIdle)
            {
                continue;
            }

            consumer = consumer.Exists ? consumer : context.OpenConsumer(stream, group, key, context.Args[3], out _);
            long deliveries = options.Deliveries ?? GroupReadReplies.NextDeliveryCount(pending.Exists ? pending.Deliveries : 1, !options.JustIds);
            stream.Groups.SetPending(group, consumer, id, options.DeliveredAtMs, deliveries);
            stream.Groups.SetActive(group, consumer, context.NowMs);
            Reply(context.Reply, id, entry, options.JustIds);
            written++;
            context.PropagatePending(key, group, consumer.Name, context.Args[i], options.DeliveredAtMs, deliveries);
            context.SignalChanged();
            positionChanged = false;
        }

        if (positionChanged || correctsCount)
        {
            context.PropagatePosition(key, group);
            context.SignalChanged();
        }

        context.Reply.EndArray(array, written);
    }

    /// <summary>
    /// XAUTOCLAIM key group consumer min-idle-time start [COUNT n] [JUSTID]: the next cursor, the claimed entries, and the ids of deleted entries.
    /// </summary>
    public static void ClaimNext(CommandContext context)
    {
        if (!TryReadNumber(context, 4, "ERR Invalid min-idle-time argument for XAUTOCLAIM"u8, out long minIdle)
            || !context.TryReadIntervalStart(5, out StreamId start) || !TryReadNextOptions(context, out long count, out bool justIds)
            || !context.TryFindGroup(out StreamEditor stream, out StreamGroup group))
        {
            return;
        }

        ReadOnlySpan<byte> key = context.Args[1];
        if (count > AllocatableCountMax)
        {
            context.Reply.Error("ERR Insufficient memory, failed allocating transient memory, COUNT too high."u8);
            return;
        }

        StreamConsumer consumer = OpenConsumerBeforeClaim(context, stream, group);
        context.PropagateNothing();
        StreamView view = stream.View;
        OutputBuffer gathered = new();
        ReplyWriter claimed = new(gathered) { RespVersion = context.Reply.RespVersion };
        List<StreamId> gone = [];
        Span<byte> idText = stackalloc byte[StreamId.MaxTextLength];
        int written = 0;
        PendingEntry pending = group.SeekPending(start);
        for (long attempts = count * AttemptsPerEntry; attempts > 0 && count > 0 && pending.Exists; attempts--)
        {
            StreamId id = pending.Id;
            if (!view.TryGetEntry(id, out StreamEntry entry))
            {
                RemoveDeletedPending(context, stream, group, pending, idText[..id.Write(idText)]);
                gone.Add(id);
                count--;
                pending = group.SeekPending(id);
                continue;
            }

            if (minIdle <= 0 || pending.IsNacked || context.NowMs - pending.DeliveredAtMs >= minIdle)
            {
                consumer = consumer.Exists ? consumer : context.OpenConsumer(stream, group, key, context.Args[3], out _);
                long deliveries = GroupReadReplies.NextDeliveryCount(pending.Deliveries, !justIds);
                stream.Groups.SetPending(group, consumer, id, context.NowMs, deliveries);
                stream.Groups.SetActive(group, consumer, context.NowMs);
                Reply(claimed, id, entry, justIds);
                written++;
                count--;
                context.PropagatePending(key, group, consumer.Name, id, context.NowMs, deliveries);
                context.SignalChanged();
            }

            pending = id.TryNext(out StreamId next) ? group.SeekPending(next) : default;
        }

        context.Reply.Array(3);
        context.Reply.Id(pending.Exists ? pending.Id : StreamId.Min);
        context.Reply.Array(written);
        if (!context.Reply.Muted)
        {
            gathered.MoveTo(context.Reply.Output);
        }

        gathered.Clear();
        context.Reply.Array(gone.Count);
        foreach (StreamId id in gone)
        {
            context.Reply.Id(id);
        }
    }

    internal static bool TryReadNumber(CommandContext context, int index, ReadOnlySpan<byte> error, out long value)
    {
        if (DecimalNumber.TryParse(context.Args[index], out value))
        {
            return true;
        }

        return context.Refuse(error);
    }

    /// <summary>
    /// Creates the stream consumer and marks it as seen before XCLAIM or XAUTOCLAIM claims any entry, as Redis 7.2 and later do. Does nothing in Redis 7.0
    /// mode, where the first successful claim creates the consumer.
    /// </summary>
    private static StreamConsumer OpenConsumerBeforeClaim(CommandContext context, in StreamEditor stream, StreamGroup group) =>
        context.Settings.RepliesAsRedis8 ? context.OpenAndPropagateConsumer(stream, group, context.Args[1], context.Args[3]) : default;

    /// <summary>Removes a deleted entry from the pending list. Replicas do the same when they execute the propagated XCLAIM.</summary>
    private static void RemoveDeletedPending(CommandContext context, in StreamEditor stream, StreamGroup group, PendingEntry pending, ReadOnlySpan<byte> idText)
    {
        if (pending.IsNacked)
        {
            context.Acknowledge(stream, group, pending.Id);
            return;
        }

        context.PropagatePending(context.Args[1], group, pending.Consumer.Name, idText, pending.DeliveredAtMs, pending.Deliveries);
        context.SignalChanged();
        stream.Groups.RemovePending(group, pending.Id);
    }

    private static void Reply(ReplyWriter reply, StreamId id, StreamEntry entry, bool justId)
    {
        if (justId)
        {
            reply.Id(id);
        }
        else
        {
            reply.StreamEntry(entry);
        }
    }

    private static bool TryReadNextOptions(CommandContext context, out long count, out bool justIds)
    {
        count = DefaultCount;
        justIds = false;
        for (int i = 6; i < context.Args.Count; i++)
        {
            if (context.IsWord(i, "COUNT"u8) && i + 1 < context.Args.Count)
            {
                if (!TryReadNumber(context, ++i, "ERR COUNT must be > 0"u8, out count))
                {
                    return false;
                }

                if (count is < 1 or > CountMax)
                {
                    return context.Refuse("ERR COUNT must be > 0"u8);
                }
            }
            else if (context.IsWord(i, "JUSTID"u8))
            {
                justIds = true;
            }
            else
            {
                return context.Refuse(CommonErrorReplies.Syntax);
            }
        }

        return true;
    }
}
