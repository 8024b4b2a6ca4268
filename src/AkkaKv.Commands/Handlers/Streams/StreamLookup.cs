using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>Looks up streams, groups and consumers for commands.</summary>
internal static class StreamLookup
{
    /// <summary>
    /// Finds the consumer group named by argument 2 in the stream whose key is argument 1. If either is missing or the key is not a stream, writes the error
    /// and returns false.
    /// </summary>
    public static bool TryFindGroup(this CommandContext context, out StreamEditor stream, out StreamGroup group, bool countsAsRead = true)
    {
        stream = default;
        group = default;
        if (!(countsAsRead
            ? context.TryRead(context.Args[1], DataType.Stream, out KeyValueEntry entry)
            : context.TryWrite(context.Args[1], DataType.Stream, out entry)))
        {
            return false;
        }

        if (entry.Exists)
        {
            stream = context.Database.EditStream(entry);
            group = stream.View.FindGroup(context.Args[2]);
        }

        if (group.Exists)
        {
            return true;
        }

        context.Reply.Error(
            $"NOGROUP No such key '{StreamReplies.Shown(context.Args[1])}' or consumer group '{StreamReplies.Shown(context.Args[2])}'");
        return false;
    }

    /// <summary>Finds or creates a consumer, and updates its seen time.</summary>
    public static StreamConsumer OpenConsumer(
        this CommandContext context, in StreamEditor stream, StreamGroup group, ReadOnlySpan<byte> key, ReadOnlySpan<byte> name, out bool isNew)
    {
        StreamConsumer consumer = group.FindConsumer(name);
        isNew = !consumer.Exists;
        if (!isNew)
        {
            stream.Groups.SetSeen(group, consumer, context.NowMs);
            return consumer;
        }

        consumer = stream.Groups.CreateConsumer(group, name, context.NowMs);
        context.SignalChanged();
        context.NotifyKeyspaceEvent(KeyspaceEvents.Stream, "xgroup-createconsumer"u8, key);
        return consumer;
    }

    /// <summary>
    /// Like <see cref="OpenConsumer"/>, but also propagates the creation of a new consumer. Otherwise the replicas would not learn of a consumer that receives
    /// no entries.
    /// </summary>
    public static StreamConsumer OpenAndPropagateConsumer(
        this CommandContext context, in StreamEditor stream, StreamGroup group, ReadOnlySpan<byte> key, ReadOnlySpan<byte> name)
    {
        StreamConsumer consumer = context.OpenConsumer(stream, group, key, name, out bool isNew);
        if (isNew)
        {
            context.PropagateConsumer(key, group, name);
        }

        return consumer;
    }

    /// <summary>Finds the stream entry with the given id.</summary>
    public static bool TryGetEntry(this StreamView stream, StreamId id, out StreamEntry entry)
    {
        StreamRange range = stream.Range(id, id);
        bool exists = range.MoveNext();
        entry = exists ? range.Current : default;
        return exists;
    }
}
