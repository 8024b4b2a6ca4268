using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>Writes XREADGROUP's reply for one stream.</summary>
internal static class GroupReadReplies
{
    /// <summary>
    /// Returns a stream entry's delivery count, plus one if the entry is being delivered now. The count never goes beyond <c>long.MaxValue</c>, the value that
    /// XNACK FATAL sets.
    /// </summary>
    public static long NextDeliveryCount(long deliveries, bool isDelivered = true) => isDelivered && deliveries < long.MaxValue ? deliveries + 1 : deliveries;

    /// <summary>Whether the group has a pending entry, last delivered at or before the given time, that XREADGROUP CLAIM can take.</summary>
    public static bool HasIdle(in StreamEditor stream, StreamGroup group, long deliveredByMs)
    {
        for (IdlePendingEntries idle = stream.Groups.DeliveredBy(group, deliveredByMs); idle.MoveNext();)
        {
            if (stream.View.Contains(idle.Current.Id))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Writes XREADGROUP's reply: first, if CLAIM is given, the idle pending entries that the consumer takes over, then the entries not yet delivered to the
    /// group. Unless NOACK is given, the new entries become pending for the consumer.
    /// </summary>
    public static void ReplyNew(
        CommandContext context, in StreamReadRequest request, ReadOnlySpan<byte> key, in StreamEditor stream, StreamGroup group,
        StreamConsumer consumer, long count)
    {
        StreamView view = stream.View;
        DeferredLengthReply array = context.Reply.BeginArray();
        long written = request.Claims ? ReplyIdle(context, key, stream, group, consumer, request.MinIdleMs, count) : 0;
        long claimed = written;
        bool hasMore = group.LastId.TryNext(out StreamId start);
        StreamRange range = view.Range(start, StreamId.Max);
        while (hasMore && (count == 0 || written < count) && range.MoveNext())
        {
            StreamEntry entry = range.Current;
            stream.Groups.SetPosition(group, entry.Id, context.EntriesReadAfter(view, group, entry.Id));
            if (request.Claims)
            {
                context.Reply.ClaimedEntry(entry, idleMs: 0, deliveries: 0);
            }
            else
            {
                context.Reply.StreamEntry(entry);
            }

            if (!request.NoAck)
            {
                stream.Groups.SetPending(group, consumer, entry.Id, context.NowMs, deliveries: 1);
                context.PropagatePending(key, group, consumer.Name, entry.Id, context.NowMs, deliveries: 1);
            }

            written++;
        }

        if ((request.NoAck ? claimed : written) > 0)
        {
            stream.Groups.SetActive(group, consumer, context.NowMs);
        }

        // Propagate the consumer group's position explicitly. The propagated XCLAIMs advance it too, but on a Redis replica they would leave the group's count
        // of entries read wrong.
        if (written > claimed)
        {
            context.PropagatePosition(key, group);
        }

        context.Reply.EndArray(array, written);
    }

    /// <summary>Delivers the consumer's pending entries again. A deleted entry has null instead of its fields.</summary>
    public static void ReplyHistory(
        CommandContext context, ReadOnlySpan<byte> key, in StreamEditor stream, StreamGroup group, StreamConsumer consumer, StreamId start, long count)
    {
        StreamView view = stream.View;
        DeferredLengthReply array = context.Reply.BeginArray();
        long written = 0;
        for (PendingEntry pending = consumer.SeekPending(start); pending.Exists && (count == 0 || written < count); pending = pending.Next)
        {
            if (view.TryGetEntry(pending.Id, out StreamEntry entry))
            {
                context.Reply.StreamEntry(entry);
                stream.Groups.SetPending(group, consumer, pending.Id, context.NowMs, NextDeliveryCount(pending.Deliveries));
                if (context.Settings.RepliesAsRedis8)
                {
                    // Propagate the new delivery count only in Redis 8 mode. Redis 7.0 does not propagate redeliveries, so its replicas count too few, and in
                    // Redis 7.0 mode we do the same.
                    context.PropagatePending(key, group, consumer.Name, pending.Id, context.NowMs, pending.Deliveries);
                }
            }
            else
            {
                context.Reply.Array(2);
                context.Reply.Id(pending.Id);
                context.Reply.NullArray();
            }

            written++;
        }

        context.Reply.EndArray(array, written);
    }

    /// <summary>Claims idle entries and returns how many. Deleted entries are skipped and stay pending.</summary>
    private static long ReplyIdle(
        CommandContext context, ReadOnlySpan<byte> key, in StreamEditor stream, StreamGroup group, StreamConsumer consumer, long minIdleMs, long count)
    {
        long written = 0;
        for (IdlePendingEntries idle = stream.Groups.DeliveredBy(group, context.NowMs - minIdleMs); (count == 0 || written < count) && idle.MoveNext();)
        {
            PendingEntry pending = idle.Current;
            if (!stream.View.TryGetEntry(pending.Id, out StreamEntry entry))
            {
                continue;
            }

            long deliveries = NextDeliveryCount(pending.Deliveries);
            context.Reply.ClaimedEntry(entry, context.NowMs - pending.DeliveredAtMs, pending.Deliveries);
            stream.Groups.SetPending(group, consumer, entry.Id, context.NowMs, deliveries);
            context.PropagatePending(key, group, consumer.Name, entry.Id, context.NowMs, deliveries);
            written++;
        }

        return written;
    }
}
