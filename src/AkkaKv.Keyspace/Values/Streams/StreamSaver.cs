using System.Buffers.Binary;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>Writes streams in the form of Redis 7.0: nodes as they are, the state, then each group with what is pending, and its consumers.</summary>
internal static class StreamSaver
{
    private const int IdSize = 2 * sizeof(ulong);

    public static void Write(IValueOutput output, StreamView stream)
    {
        output.Number((ulong)stream.NodeCount);
        for (var nodes = stream.Nodes; nodes.MoveNext();)
            WriteNode(output, nodes.MasterId, nodes.Pack);
        WriteState(output, stream);
        foreach (var group in stream.GroupsByName())
            WriteGroup(output, group);
    }

    /// <summary>Writes a node; their number stands before the first.</summary>
    public static void WriteNode(IValueOutput output, StreamId masterId, ReadOnlySpan<byte> pack)
    {
        Span<byte> id = stackalloc byte[IdSize];
        Put(id, masterId);
        output.String(id);
        output.String(pack);
    }

    /// <summary>Writes what stands behind the nodes; the groups follow.</summary>
    public static void WriteState(IValueOutput output, StreamView stream)
    {
        output.Number((ulong)stream.Length);
        WriteId(output, stream.LastId);
        WriteId(output, stream.FirstId);
        WriteId(output, stream.MaxDeletedId);
        output.Number((ulong)stream.EntriesAdded);
        output.Number((ulong)stream.GroupCount);
    }

    /// <summary>Writes the next part of a group.</summary>
    public static void WritePart(IValueOutput output, in StreamGroupPart part)
    {
        switch (part.Kind)
        {
            case StreamGroupPartKind.Group:
                BeginGroup(output, part.Name, part.LastId, part.EntriesRead, part.Count);
                break;
            case StreamGroupPartKind.Pending:
                foreach (var delivery in part.Deliveries)
                    WriteDelivery(output, delivery);
                break;
            case StreamGroupPartKind.Consumers:
                output.Number((ulong)part.Count);
                break;
            case StreamGroupPartKind.Consumer:
                BeginConsumer(output, part.Name, part.SeenAtMs, part.Count);
                break;
            case StreamGroupPartKind.ConsumerPending:
                foreach (var delivery in part.Deliveries)
                    WriteRawId(output, delivery.Id);
                break;
        }
    }

    private static void WriteGroup(IValueOutput output, StreamGroup group)
    {
        BeginGroup(output, group.Name, group.LastId, group.EntriesRead, group.PendingCount);
        for (var pending = group.SeekPending(StreamId.Min); pending.Exists; pending = pending.Next)
            WriteDelivery(output, new StreamDelivery(pending.Id, pending.DeliveredAtMs, pending.Deliveries));
        output.Number((ulong)group.ConsumerCount);
        foreach (var consumer in group.ConsumersByName())
        {
            BeginConsumer(output, consumer.Name, consumer.SeenAtMs, consumer.PendingCount);
            for (var pending = consumer.SeekPending(StreamId.Min); pending.Exists; pending = pending.Next)
                WriteRawId(output, pending.Id);
        }
    }

    private static void BeginGroup(IValueOutput output, ReadOnlySpan<byte> name, StreamId lastId, long entriesRead, long pendingCount)
    {
        output.String(name);
        WriteId(output, lastId);
        output.Number((ulong)entriesRead);
        output.Number((ulong)pendingCount);
    }

    private static void WriteDelivery(IValueOutput output, in StreamDelivery delivery)
    {
        WriteRawId(output, delivery.Id);
        output.Int64(delivery.DeliveredAtMs);
        output.Number((ulong)delivery.Deliveries);
    }

    private static void BeginConsumer(IValueOutput output, ReadOnlySpan<byte> name, long seenAtMs, long pendingCount)
    {
        output.String(name);
        output.Int64(seenAtMs);
        output.Number((ulong)pendingCount);
    }

    private static void WriteRawId(IValueOutput output, StreamId id)
    {
        Span<byte> bytes = stackalloc byte[IdSize];
        Put(bytes, id);
        output.Bytes(bytes);
    }

    private static void WriteId(IValueOutput output, StreamId id)
    {
        output.Number(id.Ms);
        output.Number(id.Sequence);
    }

    private static void Put(Span<byte> target, StreamId id)
    {
        BinaryPrimitives.WriteUInt64BigEndian(target, id.Ms);
        BinaryPrimitives.WriteUInt64BigEndian(target[sizeof(ulong)..], id.Sequence);
    }
}
