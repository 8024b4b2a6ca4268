using AkkaKv.Keyspace.Undo;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>Saves and restores a stream's nodes, groups, consumers, pending entries and producers. New limits for producers copy the whole stream.</summary>
internal static unsafe class StreamUndo
{
    private const byte Counters = 0;
    private const byte Node = 1;
    private const byte Group = 2;
    private const byte Consumer = 3;
    private const byte Pending = 4;
    private const byte ProducerCounters = 5;
    private const byte Producer = 6;

    /// <summary>Saves the stream's length and ids.</summary>
    public static void SaveCounters(this UndoLog undo, StreamValueHeader* stream) =>
        undo.AddPart(Counters, new SavedCounters(stream->Length, stream->EntriesAdded, stream->LastId, stream->FirstId, stream->MaxDeletedId));

    public static void SaveNode(this UndoLog undo, IdTreeCursor node) =>
        undo.AddPartOnce((node.Id.Ms, node.Id.Sequence), Node, node.Id, new StreamBlock(node.Value).Pack);

    /// <summary>Saves that no node begins at the id of an entry that is about to be added.</summary>
    public static void SaveMissingNode(this UndoLog undo, StreamId id) => undo.AddPart(Node, id);

    /// <summary>Saves a group's position, or that there is no such group.</summary>
    public static void SaveGroup(this UndoLog undo, ReadOnlySpan<byte> name, StreamGroup group) =>
        undo.AddPart(Group, group.Exists ? new SavedGroup(Exists: true, group.LastId, group.EntriesRead) : default, name);

    /// <summary>Saves a consumer's times, or that there is no such consumer.</summary>
    public static void SaveConsumer(this UndoLog undo, StreamGroup group, ReadOnlySpan<byte> name, StreamConsumer consumer) =>
        undo.AddPart(Consumer, consumer.Exists ? new SavedConsumer(Exists: true, consumer.SeenAtMs, consumer.ActiveAtMs) : default, group.Name, name);

    /// <summary>Saves a delivery, or that the entry is not pending.</summary>
    public static void SavePending(this UndoLog undo, StreamGroup group, StreamId id, PendingEntry pending)
    {
        var saved = new SavedPending(pending.Exists, pending.Exists ? *pending.State : new PendingEntryState { Id = id });
        undo.AddPart(Pending, saved, group.Name, pending is { Exists: true, IsNacked: false } ? pending.Consumer.Name : default);
    }

    public static void SaveWholeConsumer(this UndoLog undo, StreamGroup group, StreamConsumer consumer)
    {
        undo.SaveAllFrom(group, consumer.SeekPending(StreamId.Min));
        undo.SaveConsumer(group, consumer.Name, consumer);
    }

    public static void SaveWholeGroup(this UndoLog undo, StreamGroup group)
    {
        undo.SaveAllFrom(group, group.FirstNacked);
        foreach (var consumer in group.ConsumersByName())
        {
            undo.SaveWholeConsumer(group, consumer);
        }

        undo.SaveGroup(group.Name, group);
    }

    public static void SaveProducerCounters(this UndoLog undo, IdempotentProducersHeader* producers) => undo.AddPart(ProducerCounters, producers->State);

    /// <summary>Saves that a producer, which may be new, is about to get an id. If that evicts its oldest id, the record has it.</summary>
    public static void SaveProducer(this UndoLog undo, IdempotentProducersHeader* producers, ReadOnlySpan<byte> name, KeyValueMemoryBlock element)
    {
        var producer = new IdempotentProducerView(element);
        var evicts = !element.IsNull && producer.IdCount >= producers->MaxSize;
        undo.AddPart(Producer, new SavedProducer(producers->Added, evicts ? producer.Oldest.EntryId : null), name, evicts ? producer.Oldest.Name : default);
    }

    public static void Apply(Database database, KeyValueEntry entry, UndoRecord record)
    {
        var stream = database.EditStream(entry);
        switch (record.Operation)
        {
            case Counters:
                var header = (StreamValueHeader*)entry.Block.ValueAddress;
                (header->Length, header->EntriesAdded, header->LastId, header->FirstId, header->MaxDeletedId) = record.State<SavedCounters>();
                break;
            case Node:
                stream.ReplaceNode(record.State<StreamId>(), record.Bytes);
                break;
            case Group:
                RestoreGroup(stream, record.Name, record.State<SavedGroup>());
                break;
            case Consumer:
                RestoreConsumer(stream.Groups, stream.View.FindGroup(record.Name), record.Bytes, record.State<SavedConsumer>());
                break;
            case ProducerCounters:
                stream.Producers.SetCounters(record.State<IdempotencyState>().Added, record.State<IdempotencyState>().Duplicates);
                break;
            case Producer when stream.View.Idempotency.Added != record.State<SavedProducer>().Added:
                stream.Producers.UndoRecording(record.Name, record.Bytes, record.State<SavedProducer>().EvictedEntryId);
                break;
            case Pending:
                RestorePending(stream.Groups, stream.View.FindGroup(record.Name), record.Bytes, record.State<SavedPending>());
                break;
        }
    }

    private static void SaveAllFrom(this UndoLog undo, StreamGroup group, PendingEntry pending)
    {
        for (; pending.Exists; pending = pending.Next)
        {
            undo.SavePending(group, pending.Id, pending);
        }
    }

    private static void RestoreGroup(StreamEditor stream, ReadOnlySpan<byte> name, SavedGroup saved)
    {
        stream.Groups.TryCreate(name, saved.LastId, saved.EntriesRead, out var group);
        if (saved.Exists)
        {
            stream.Groups.SetPosition(group, saved.LastId, saved.EntriesRead);
        }
        else
        {
            stream.Groups.Destroy(group);
        }
    }

    private static void RestoreConsumer(StreamGroupEditor groups, StreamGroup group, ReadOnlySpan<byte> name, SavedConsumer saved)
    {
        var consumer = group.FindConsumer(name) is { Exists: true } found ? found : groups.CreateConsumer(group, name, saved.SeenAtMs);
        if (saved.Exists)
        {
            groups.SetSeen(group, consumer, saved.SeenAtMs);
            groups.SetActive(group, consumer, saved.ActiveAtMs);
        }
        else
        {
            groups.DeleteConsumer(group, consumer);
        }
    }

    private static void RestorePending(StreamGroupEditor groups, StreamGroup group, ReadOnlySpan<byte> consumer, SavedPending saved)
    {
        var pending = saved.State;
        if (!saved.Exists)
        {
            groups.RemovePending(group, pending.Id);
            return;
        }

        // The serial number keeps the entry's place among those of the same millisecond.
        var next = Math.Max(group.State->NextSerial, pending.Serial + 1);
        group.State->NextSerial = pending.Serial;
        groups.SetPending(group, pending.Consumer == null ? default : group.FindConsumer(consumer), pending.Id, pending.DeliveredAtMs, pending.Deliveries);
        group.State->NextSerial = next;
    }

    private readonly record struct SavedCounters(long Length, long EntriesAdded, StreamId LastId, StreamId FirstId, StreamId MaxDeletedId);

    private readonly record struct SavedGroup(bool Exists, StreamId LastId, long EntriesRead);

    private readonly record struct SavedConsumer(bool Exists, long SeenAtMs, long ActiveAtMs);

    private readonly record struct SavedPending(bool Exists, PendingEntryState State);

    private readonly record struct SavedProducer(long Added, StreamId? EvictedEntryId);
}
