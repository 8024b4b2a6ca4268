using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>Edits a stream's groups, consumers and pending entries. Group and consumer arguments must belong to this stream.</summary>
public readonly unsafe ref struct StreamGroupEditor
{
    private readonly StoredValueHandle _location;

    internal StreamGroupEditor(StoredValueHandle location)
    {
        _location = location;
    }

    private StreamValueHeader* Root => (StreamValueHeader*)_location.Address;

    private NativeHeap Heap => _location.Heap;

    /// <summary>Adds a consumer group. If the name is taken, returns false and gives the existing group in <paramref name="group"/>.</summary>
    public bool TryCreate(ReadOnlySpan<byte> name, StreamId lastId, long entriesRead, out StreamGroup group)
    {
        group = new StreamView(_location.Block, _location.Hasher).FindGroup(name);
        if (group.Exists)
        {
            return false;
        }

        _location.BeginPartialChange()?.SaveGroup(name, group);
        var before = Heap.UsedBytes;
        group = new StreamGroup(ConsumerGroupState.Create(&Root->Groups, Heap, _location.Hasher, name), _location.Hasher);
        group.State->LastId = lastId;
        group.State->EntriesRead = entriesRead;
        Root->Bytes += Heap.UsedBytes - before;
        return true;
    }

    /// <summary>Removes a group. Its pending entries are freed incrementally.</summary>
    public void Destroy(StreamGroup group)
    {
        BeginChange(group)?.SaveWholeGroup(group);
        var before = Heap.UsedBytes;
        Root->NackedCount -= group.NackedCount;
        var detached = StreamValueHeader.Detach(Root, group.Element, Heap, _location.Hasher);
        Root->Bytes += Heap.UsedBytes - before - detached.Cost - ValueTypeRegistry.StructureOf(detached).CostOf(detached);
        if (Root->SnapshotLink != 0)
        {
            Heap.Walks.Keep(Root->SnapshotLink, detached);
        }
        else
        {
            _location.Reclaimer.Free(detached);
        }
    }

    /// <summary>Sets a consumer group's last delivered entry id and its count of entries read.</summary>
    public void SetPosition(StreamGroup group, StreamId lastId, long entriesRead)
    {
        BeginChange(group)?.SaveGroup(group.Name, group);
        group.State->LastId = lastId;
        group.State->EntriesRead = entriesRead;
    }

    /// <summary>Adds a new consumer to a consumer group.</summary>
    public StreamConsumer CreateConsumer(StreamGroup group, ReadOnlySpan<byte> name, long nowMs)
    {
        BeginChange(group)?.SaveConsumer(group, name, consumer: default);
        var before = Heap.UsedBytes;
        var consumer = new StreamConsumer(ConsumerState.Create(&group.State->Consumers, Heap, _location.Hasher, name));
        consumer.State->SeenAtMs = nowMs;
        consumer.State->ActiveAtMs = StreamConsumer.NeverActive;
        EndChange(group, before);
        return consumer;
    }

    /// <summary>Removes a consumer with all its pending entries.</summary>
    public void DeleteConsumer(StreamGroup group, StreamConsumer consumer)
    {
        BeginRemoval(group, consumer);
        var before = Heap.UsedBytes;
        var own = new StreamIdTree(&consumer.State->Pending, Heap);
        var all = new StreamIdTree(&group.State->Pending, Heap);
        for (var last = own.Last; last.Exists; last = own.Last)
        {
            if (group.State->IsOrderedByTime)
            {
                new StreamIdTree(&group.State->ByTime, Heap).Remove(((PendingEntryState*)last.Value)->TimeKey);
            }

            PendingEntryState.Free((PendingEntryState*)last.Value, Heap);
            all.Remove(last.Id);
            own.Remove(last.Id);
        }

        new CollectionElementHashTable(&group.State->Consumers, Heap, _location.Hasher).Remove(consumer.Name);
        EndChange(group, before);
    }

    /// <summary>Records when a consumer was last seen.</summary>
    public void SetSeen(StreamGroup group, StreamConsumer consumer, long nowMs)
    {
        BeginChange(group, consumer)?.SaveConsumer(group, consumer.Name, consumer);
        consumer.State->SeenAtMs = nowMs;
        consumer.State->ActiveAtMs = Math.Min(consumer.State->ActiveAtMs, nowMs);
    }

    /// <summary>Notes when a consumer last got an entry.</summary>
    public void SetActive(StreamGroup group, StreamConsumer consumer, long activeAtMs)
    {
        BeginChange(group, consumer)?.SaveConsumer(group, consumer.Name, consumer);
        consumer.State->ActiveAtMs = activeAtMs;
    }

    /// <summary>Makes an entry pending for a consumer, taking it from any previous consumer.</summary>
    public void SetPending(StreamGroup group, StreamConsumer consumer, StreamId id, long deliveredAtMs, long deliveries)
    {
        var all = new StreamIdTree(&group.State->Pending, Heap);
        var position = all.Find(id);
        if (position.Exists)
        {
            BeginChange(group, new PendingEntry(position).Consumer, id);
        }

        BeginChange(group, consumer, id)?.SavePending(group, id, new PendingEntry(position));
        var before = Heap.UsedBytes;
        var state = position.Exists ? (PendingEntryState*)position.Value : PendingEntryState.Create(Heap);
        var changesOwner = state->Consumer != consumer.Element.Address;
        if (position.Exists)
        {
            Unlink(group, state, changesOwner);
        }
        else
        {
            all.Insert(id, (byte*)state);
        }

        *state = new PendingEntryState
        {
            Id = id,
            Serial = group.State->NextSerial++,
            DeliveredAtMs = deliveredAtMs,
            Deliveries = deliveries,
            Consumer = consumer.Element.Address,
        };
        if (!consumer.Exists)
        {
            new StreamIdTree(&group.State->Nacked, Heap).Insert(state->TimeKey, (byte*)state);
            Root->NackedCount++;
        }
        else
        {
            if (changesOwner)
            {
                new StreamIdTree(&consumer.State->Pending, Heap).Insert(id, (byte*)state);
            }

            if (group.State->IsOrderedByTime)
            {
                new StreamIdTree(&group.State->ByTime, Heap).Insert(state->TimeKey, (byte*)state);
            }
        }

        EndChange(group, before);
    }

    /// <summary>
    /// Marks a stream entry as nacked: pending in the group but owned by no consumer. It is queued behind the entries that were nacked earlier.
    /// </summary>
    public void Nack(StreamGroup group, StreamId id, long deliveries) => SetPending(group, default, id, deliveredAtMs: 0, deliveries);

    /// <summary>Removes a pending entry. False if it was not pending.</summary>
    public bool RemovePending(StreamGroup group, StreamId id)
    {
        var all = new StreamIdTree(&group.State->Pending, Heap);
        var position = all.Find(id);
        if (!position.Exists)
        {
            return false;
        }

        BeginChange(group, new PendingEntry(position).Consumer, id)?.SavePending(group, id, new PendingEntry(position));
        var before = Heap.UsedBytes;
        var state = (PendingEntryState*)position.Value;
        Unlink(group, state, fromConsumer: true);
        all.Remove(id);
        PendingEntryState.Free(state, Heap);
        EndChange(group, before);
        return true;
    }

    /// <summary>
    /// Returns a consumer group's pending entries whose last delivery was at or before the given time. The first call for a group builds an index of all its
    /// pending entries by delivery time.
    /// </summary>
    public IdlePendingEntries DeliveredBy(StreamGroup group, long timeMs)
    {
        if (!group.State->IsOrderedByTime)
        {
            // Build the tree that orders pending entries by delivery time. Running snapshots never read this tree, so no old state has to be preserved for
            // them.
            var before = Heap.UsedBytes;
            var byTime = new StreamIdTree(&group.State->ByTime, Heap);
            group.State->IsOrderedByTime = true;
            for (var pending = group.SeekPending(StreamId.Min); pending.Exists; pending = pending.Next)
            {
                if (!pending.IsNacked)
                {
                    byTime.Insert(pending.State->TimeKey, (byte*)pending.State);
                }
            }

            EndChange(group, before);
        }

        return new IdlePendingEntries(group.State, timeMs);
    }

    /// <summary>Removes a pending entry from the group's time-ordered indexes, and optionally from its consumer's pending entries.</summary>
    private void Unlink(StreamGroup group, PendingEntryState* state, bool fromConsumer)
    {
        if (state->Consumer == null)
        {
            new StreamIdTree(&group.State->Nacked, Heap).Remove(state->TimeKey);
            Root->NackedCount--;
            return;
        }

        if (group.State->IsOrderedByTime)
        {
            new StreamIdTree(&group.State->ByTime, Heap).Remove(state->TimeKey);
        }

        if (fromConsumer)
        {
            new StreamIdTree(&ConsumerState.Of(new KeyValueMemoryBlock(state->Consumer))->Pending, Heap).Remove(state->Id);
        }
    }

    /// <summary>
    /// Call before changing a consumer group. Running snapshots that have not yet written the part being changed (the group's read position, a consumer or a
    /// pending entry) keep a copy of its old state. If this returns the undo log, the caller must save that part there.
    /// </summary>
    private UndoLog? BeginChange(StreamGroup group, StreamConsumer consumer = default, StreamId? delivery = null)
    {
        var undo = _location.BeginPartialChange();
        if (Root->SnapshotLink != 0)
        {
            Heap.Walks.BeforeChange(Root->SnapshotLink, group.Element, consumer.Element, delivery);
        }

        return undo;
    }

    private void BeginRemoval(StreamGroup group, StreamConsumer consumer)
    {
        BeginChange(group, consumer)?.SaveWholeConsumer(group, consumer);
        if (Root->SnapshotLink == 0)
        {
            return;
        }

        for (var pending = consumer.SeekPending(StreamId.Min); pending.Exists; pending = pending.Next)
        {
            BeginChange(group, consumer, pending.Id);
        }

        Heap.Walks.BeforeRemoval(Root->SnapshotLink, group.Element, consumer.Element);
    }

    private void EndChange(StreamGroup group, long before)
    {
        var added = Heap.UsedBytes - before;
        Root->Bytes += added;
        group.State->Bytes += added;
    }
}
