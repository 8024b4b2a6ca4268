using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>
/// Snapshot iteration over one consumer group, in RDB order: its pending entries, each consumer with its pending entries, then the nacked entries.
/// </summary>
internal sealed unsafe class ConsumerGroupSnapshotIterator : PendingEntriesSnapshotIterator
{
    private readonly ConsumerGroupState* _state;
    private readonly ConsumerGroupState _start;
    private readonly NativeHeap _owner;
    private readonly NestedSnapshotIterators<ConsumerSnapshotIterator> _consumers;
    private readonly PendingEntriesSnapshotIterator _nacked;
    private ConsumerSnapshotIterator? _consumer;
    private bool _isBegun;
    private bool _isAtConsumers;
    private bool _isAtNacked;

    /// <summary>Begins a snapshot iteration over a consumer group in its current state.</summary>
    /// <param name="element">The memory block that stores the consumer group.</param>
    /// <param name="owner">The heap that holds the consumer group.</param>
    /// <param name="bit">The bit that this snapshot uses in each entry to record that it has visited the entry.</param>
    /// <param name="heap">The heap in which the snapshot keeps copies of data that change before it has saved them.</param>
    public ConsumerGroupSnapshotIterator(KeyValueMemoryBlock element, NativeHeap owner, byte bit, NativeHeap heap)
        : base(element, &ConsumerGroupState.Of(element)->Pending, heap)
    {
        _state = ConsumerGroupState.Of(element);
        _start = *_state;
        _owner = owner;
        _nacked = new PendingEntriesSnapshotIterator(element, &_state->Nacked, heap);
        _consumers = new NestedSnapshotIterators<ConsumerSnapshotIterator>(owner, bit, consumer => new ConsumerSnapshotIterator(consumer, heap));
    }

    /// <summary>
    /// Call before a consumer or one of its pending entries changes, so that the snapshot can save the old state. An entry that XNACK released has no consumer.
    /// </summary>
    public void BeforeChange(KeyValueMemoryBlock consumer, StreamId? delivery)
    {
        var walk = consumer.IsNull ? null : _consumers.Find(consumer);
        if (delivery is not { } id)
        {
            return;
        }

        BeforeChange(id);
        walk?.BeforeChange(id);
        if (consumer.IsNull && new PendingEntry(new StreamIdTree(&_state->Pending, null).Find(id)) is { Exists: true, IsNacked: true } nacked)
        {
            _nacked.BeforeChange(nacked.State->TimeKey);
        }
    }

    /// <summary>Call before a consumer is freed, after the old state of all its pending entries has been saved for the snapshot.</summary>
    public void BeforeRemoval(KeyValueMemoryBlock consumer)
    {
        if (_consumers.Find(consumer) is not { } walk)
        {
            return;
        }

        _consumers.Forget(walk);
        walk.BeforeRemoval();
    }

    /// <summary>
    /// Gets the next part of a consumer group for the snapshot. The part's kind is <see cref="StreamGroupPartKind.None"/> if this call found nothing to save.
    /// Returns false when the whole group has been visited.
    /// </summary>
    /// <param name="buffer">The buffer that receives pending entries, if the next part of the consumer group's snapshot contains any.</param>
    /// <param name="part">Receives the next part of the consumer group to save, such as its header or a batch of pending entries.</param>
    public bool TryNext(Span<PendingStreamEntrySnapshot> buffer, out ConsumerGroupSnapshotPart part)
    {
        part = default;
        if (!_isBegun)
        {
            _isBegun = true;
            part = new ConsumerGroupSnapshotPart(StreamGroupPartKind.Group)
            {
                Name = Name,
                Count = PendingCount,
                LastId = _start.LastId,
                EntriesRead = _start.EntriesRead,
            };
            return true;
        }

        if (!IsDone)
        {
            part = new ConsumerGroupSnapshotPart(StreamGroupPartKind.Pending) { Deliveries = buffer[..Next(buffer)] };
            return true;
        }

        if (!_isAtConsumers)
        {
            _isAtConsumers = true;
            part = new ConsumerGroupSnapshotPart(StreamGroupPartKind.Consumers) { Count = _start.Consumers.Count };
            return true;
        }

        if (!_isAtNacked)
        {
            _isAtNacked = !TryNextOfConsumers(buffer, out part);
            if (_isAtNacked)
            {
                part = new ConsumerGroupSnapshotPart(StreamGroupPartKind.NackedCount) { Count = _nacked.PendingCount };
            }

            return true;
        }

        if (_nacked.IsDone)
        {
            return false;
        }

        part = new ConsumerGroupSnapshotPart(StreamGroupPartKind.Nacked) { Deliveries = buffer[.._nacked.Next(buffer)] };
        return true;
    }

    private bool TryNextOfConsumers(Span<PendingStreamEntrySnapshot> buffer, out ConsumerGroupSnapshotPart part)
    {
        part = default;
        if (_consumer is { IsDone: false })
        {
            part = new ConsumerGroupSnapshotPart(StreamGroupPartKind.ConsumerPending) { Deliveries = buffer[.._consumer.Next(buffer)] };
            return true;
        }

        if (_consumer != null)
        {
            _consumers.Forget(_consumer);
        }

        if (!_consumers.TryNext(new HashTable(&_state->Consumers, _owner, hasher: null), out _consumer))
        {
            return false;
        }

        if (_consumer != null)
        {
            part = new ConsumerGroupSnapshotPart(StreamGroupPartKind.Consumer)
            {
                Name = _consumer.Name,
                Count = _consumer.PendingCount,
                SeenAtMs = _consumer.SeenAtMs,
                ActiveAtMs = _consumer.ActiveAtMs,
            };
        }

        return true;
    }
}

/// <summary>Snapshot iteration over one consumer's pending entries.</summary>
internal sealed unsafe class ConsumerSnapshotIterator(KeyValueMemoryBlock element, NativeHeap heap)
    : PendingEntriesSnapshotIterator(element, &ConsumerState.Of(element)->Pending, heap)
{
    /// <summary>The consumer's last-seen time at the snapshot's start, Unix milliseconds.</summary>
    public long SeenAtMs { get; } = ConsumerState.Of(element)->SeenAtMs;

    /// <summary>The consumer's <see cref="StreamConsumer.ActiveAtMs"/> at the snapshot's start.</summary>
    public long ActiveAtMs { get; } = ConsumerState.Of(element)->ActiveAtMs;
}
