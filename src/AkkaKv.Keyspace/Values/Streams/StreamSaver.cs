using System.Buffers.Binary;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>
/// Writes streams in Redis's RDB format: the listpacks unchanged, the metadata, and then each consumer group with its pending entries and consumers. RDB type
/// 26 adds the consumers' active times and, at the end, the idempotent producers; type 27 also adds each group's entries released by XNACK.
/// </summary>
/// <remarks>
/// A stream gets the oldest type that holds it, so that older servers can load it: 26 only with idempotent ids or limits other than 100 and 100, and 27 only
/// with released entries. Files and payloads with these two types have RDB version 14 instead of 10.
/// </remarks>
internal static class StreamSaver
{
    private const int IdSize = 2 * sizeof(ulong);

    public static void Write(IRdbValueOutput output, StreamView stream)
    {
        output.Number((ulong)stream.NodeCount);
        for (var nodes = stream.Nodes; nodes.MoveNext();)
        {
            WriteNode(output, nodes.MasterId, nodes.Pack);
        }

        WriteState(output, stream);
        foreach (var group in stream.GroupsByName())
        {
            WriteGroup(output, group, stream.RdbType);
        }

        if (stream.RdbType < RdbValueType.StreamListpacks4)
        {
            return;
        }

        BeginProducers(output, stream.Idempotency);
        foreach (var producer in stream.ProducersByName())
        {
            WriteProducer(output, producer);
        }

        EndProducers(output, stream.Idempotency);
    }

    /// <summary>Writes the stream's RDB fields that precede its idempotent producers.</summary>
    public static void BeginProducers(IRdbValueOutput output, in IdempotencyState state)
    {
        output.Number((ulong)(state.HasLimits ? state.DurationSeconds : IdempotencyState.DefaultLimit));
        output.Number((ulong)(state.HasLimits ? state.MaxSize : IdempotencyState.DefaultLimit));
        output.Number((ulong)state.ProducerCount);
    }

    /// <summary>Writes an idempotent XADD producer in RDB format, with its recorded ids from oldest to newest.</summary>
    public static void WriteProducer(IRdbValueOutput output, IdempotentProducerView producer)
    {
        output.String(producer.Name);
        output.Number((ulong)producer.IdCount);
        for (var id = producer.Oldest; id.Exists; id = id.Next)
        {
            output.String(id.Name);
            WriteId(output, id.EntryId);
        }
    }

    /// <summary>Writes a stream's counters of added and duplicate idempotent entries, which follow the list of producers in the RDB format.</summary>
    public static void EndProducers(IRdbValueOutput output, in IdempotencyState state)
    {
        output.Number((ulong)state.Added);
        output.Number((ulong)state.Duplicates);
    }

    /// <summary>Writes a stream node in RDB format. The node count must precede the first node.</summary>
    public static void WriteNode(IRdbValueOutput output, StreamId masterId, ReadOnlySpan<byte> pack)
    {
        Span<byte> id = stackalloc byte[IdSize];
        Put(id, masterId);
        output.String(id);
        output.StreamNode(pack);
    }

    /// <summary>Writes a stream's metadata, which in the RDB format comes after the listpacks of entries and before the consumer groups.</summary>
    public static void WriteState(IRdbValueOutput output, StreamView stream)
    {
        output.Number((ulong)stream.Length);
        WriteId(output, stream.LastId);
        WriteId(output, stream.FirstId);
        WriteId(output, stream.MaxDeletedId);
        output.Number((ulong)stream.EntriesAdded);
        output.Number((ulong)stream.GroupCount);
    }

    /// <summary>Writes the next part of a consumer group in RDB format.</summary>
    public static void WritePart(IRdbValueOutput output, in ConsumerGroupSnapshotPart part, byte type)
    {
        switch (part.Kind)
        {
            case StreamGroupPartKind.Group:
                BeginGroup(output, part.Name, part.LastId, part.EntriesRead, part.Count);
                break;
            case StreamGroupPartKind.Pending:
                foreach (var delivery in part.Deliveries)
                {
                    WriteDelivery(output, delivery);
                }

                break;
            case StreamGroupPartKind.Consumers:
            case StreamGroupPartKind.NackedCount when type >= RdbValueType.StreamListpacks5:
                output.Number((ulong)part.Count);
                break;
            case StreamGroupPartKind.Consumer:
                BeginConsumer(output, type, part.Name, part.SeenAtMs, part.ActiveAtMs, part.Count);
                break;
            case StreamGroupPartKind.ConsumerPending or StreamGroupPartKind.Nacked:
                foreach (var delivery in part.Deliveries)
                {
                    WriteRawId(output, delivery.Id);
                }

                break;
        }
    }

    private static void WriteGroup(IRdbValueOutput output, StreamGroup group, byte type)
    {
        BeginGroup(output, group.Name, group.LastId, group.EntriesRead, group.PendingCount);
        for (var pending = group.SeekPending(StreamId.Min); pending.Exists; pending = pending.Next)
        {
            WriteDelivery(output, new PendingStreamEntrySnapshot(pending.Id, pending.DeliveredAtMs, pending.Deliveries));
        }

        output.Number((ulong)group.ConsumerCount);
        foreach (var consumer in group.ConsumersByName())
        {
            BeginConsumer(output, type, consumer.Name, consumer.SeenAtMs, consumer.ActiveAtMs, consumer.PendingCount);
            for (var pending = consumer.SeekPending(StreamId.Min); pending.Exists; pending = pending.Next)
            {
                WriteRawId(output, pending.Id);
            }
        }

        if (type < RdbValueType.StreamListpacks5)
        {
            return;
        }

        output.Number((ulong)group.NackedCount);
        for (var nacked = group.FirstNacked; nacked.Exists; nacked = nacked.Next)
        {
            WriteRawId(output, nacked.Id);
        }
    }

    private static void BeginGroup(IRdbValueOutput output, ReadOnlySpan<byte> name, StreamId lastId, long entriesRead, long pendingCount)
    {
        output.String(name);
        WriteId(output, lastId);
        output.Number((ulong)entriesRead);
        output.Number((ulong)pendingCount);
    }

    private static void WriteDelivery(IRdbValueOutput output, in PendingStreamEntrySnapshot delivery)
    {
        WriteRawId(output, delivery.Id);
        output.Int64(delivery.DeliveredAtMs);
        output.Number((ulong)delivery.Deliveries);
    }

    private static void BeginConsumer(IRdbValueOutput output, byte type, ReadOnlySpan<byte> name, long seenAtMs, long activeAtMs, long pendingCount)
    {
        output.String(name);
        output.Int64(seenAtMs);
        if (type >= RdbValueType.StreamListpacks3)
        {
            output.Int64(activeAtMs);
        }

        output.Number((ulong)pendingCount);
    }

    private static void WriteRawId(IRdbValueOutput output, StreamId id)
    {
        Span<byte> bytes = stackalloc byte[IdSize];
        Put(bytes, id);
        output.Bytes(bytes);
    }

    private static void WriteId(IRdbValueOutput output, StreamId id)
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
