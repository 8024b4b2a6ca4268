using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>
/// Iterates over a large stream for a snapshot, in this order: its listpack nodes, its metadata (copied when the iteration starts), its consumer groups, and
/// its idempotent producers.
/// </summary>
internal sealed unsafe class StreamSnapshotIterator : LargeValueSnapshotIterator
{
    private const int DeliveryBatchSize = 64;

    private readonly (StreamId Id, nint Block)[] _nodes;
    private readonly Dictionary<nint, StreamBlock> _changed = [];
    private readonly KeyValueMemoryBlock _start;
    private readonly NestedSnapshotIterators<ConsumerGroupSnapshotIterator> _groups;
    private readonly PendingStreamEntrySnapshot[] _deliveries = new PendingStreamEntrySnapshot[DeliveryBatchSize];
    private readonly IdempotencyState _idempotency;
    private readonly StreamProducerSnapshotIterator _producers;
    private ConsumerGroupSnapshotIterator? _group;
    private bool _isAtProducers;
    private bool _isStateVisited;
    private int _next;

    public StreamSnapshotIterator(DatabaseContents contents, KeyValueMemoryBlock entry, byte bit, NativeHeap heap)
        : base(contents, entry, bit, heap)
    {
        var root = (StreamValueHeader*)entry.ValueAddress;
        _nodes = new (StreamId, nint)[root->Nodes.Count];
        var position = new StreamIdTree(&root->Nodes, null).First;
        for (var i = 0; i < _nodes.Length; i++, position = position.Next)
        {
            _nodes[i] = (position.Id, (nint)position.Value);
        }

        (Count, StreamBytes) = (_nodes.Length, root->Bytes);
        var view = new StreamView(entry, contents.Hasher);
        (StreamRdbType, _idempotency) = (view.RdbType, view.Idempotency);
        _producers = new StreamProducerSnapshotIterator(contents, bit, heap);

        _start = KeyValueMemoryBlock.Create(heap, default, sizeof(StreamValueHeader), sizeof(StreamValueHeader), expirySpace: false);
        _start.SetTypeAndLayout(DataType.Stream, ValueLayout.Structured);
        var state = *root;
        (state.Nodes, state.Groups, state.SnapshotLink) = (default, new HashTableHeader { Count = root->Groups.Count }, 0);
        state.Producers = null;
        *(StreamValueHeader*)_start.ValueAddress = state;
        _groups = new NestedSnapshotIterators<ConsumerGroupSnapshotIterator>(
            contents.Heap, bit, group => new ConsumerGroupSnapshotIterator(group, contents.Heap, bit, heap));
    }

    /// <summary>Call before a listpack node of the stream is changed or freed. Copies the node if the snapshot has not saved it yet.</summary>
    public void BeforeChange(StreamBlock node)
    {
        if (!IsUnseen(node.SnapshotMarks))
        {
            return;
        }

        _changed.Add((nint)node.Address, StreamBlock.Create(Heap, node.Pack));
        node.SnapshotMarks ^= Bit;
    }

    /// <summary>
    /// Saves a consumer group's old state for the snapshot before the group is changed or removed. If a consumer or a pending entry is given, its old state is
    /// saved too.
    /// </summary>
    public void BeforeChange(KeyValueMemoryBlock group, KeyValueMemoryBlock consumer, StreamId? delivery)
    {
        if (_groups.Find(group) is { } walk)
        {
            walk.BeforeChange(consumer, delivery);
        }
    }

    /// <summary>Call before a consumer is freed, after the old state of all its pending entries has been saved for the snapshot.</summary>
    public void BeforeRemoval(KeyValueMemoryBlock group, KeyValueMemoryBlock consumer) => _groups.Find(group)?.BeforeRemoval(consumer);

    /// <summary>Call before a stream's record of an idempotent XADD producer is changed or freed, so that the snapshot can copy the old state.</summary>
    public void BeforeProducerChange(KeyValueMemoryBlock producer) => _producers.CopyIfUnseen(producer);

    /// <inheritdoc/>
    /// <remarks>
    /// Each call advances the stream's snapshot by one listpack node, a few dozen pending entries of a consumer group, or one idempotent producer.
    /// </remarks>
    public override bool Step<TState>(int database, ref TState state, SnapshotPartVisitor<TState>? visit)
    {
        if (_next < _nodes.Length)
        {
            VisitNode(database, ref state, visit);
            return false;
        }

        if (!_isStateVisited)
        {
            _isStateVisited = true;
            visit?.Invoke(ref state, database, Part(SnapshotPartKind.Stream) with { Stream = new StreamView(_start, Contents.Hasher) });
            return false;
        }

        if (_isAtProducers)
        {
            return StepProducers(database, ref state, visit);
        }

        if (_group != null && _group.TryNext(_deliveries, out var part))
        {
            if (part.Kind != StreamGroupPartKind.None)
            {
                visit?.Invoke(ref state, database, Part(SnapshotPartKind.Group) with { Group = part });
            }

            return false;
        }

        if (_group != null)
        {
            _groups.Forget(_group);
        }

        if (_groups.TryNext(new HashTable(&((StreamValueHeader*)Block.ValueAddress)->Groups, Contents.Heap, Contents.Hasher), out _group))
        {
            return false;
        }

        if (StreamRdbType < RdbValueType.StreamListpacks4)
        {
            return true;
        }

        _isAtProducers = true;
        visit?.Invoke(ref state, database, Part(SnapshotPartKind.Idempotency) with { Idempotency = _idempotency });
        return _idempotency.ProducerCount == 0;
    }

    /// <inheritdoc/>
    public override LargeValueSnapshotPart End() => base.End() with { Idempotency = _idempotency };

    /// <inheritdoc/>
    public override void Free()
    {
        _start.FreeBlocks(Heap);
        base.Free();
    }

    private bool StepProducers<TState>(int database, ref TState state, SnapshotPartVisitor<TState>? visit)
    {
        if (!_producers.TryNext(((StreamValueHeader*)Block.ValueAddress)->Producers, out var producer))
        {
            return true;
        }

        if (!producer.IsNull)
        {
            visit?.Invoke(ref state, database, Part(SnapshotPartKind.Producer) with { Producer = new IdempotentProducerView(producer) });
        }

        return false;
    }

    private void VisitNode<TState>(int database, ref TState state, SnapshotPartVisitor<TState>? visit)
    {
        // Prefer the snapshot's own copy of the stream's listpack node. If a copy exists, the original's memory may have been freed or reused.
        var (id, address) = _nodes[_next++];
        var isCopy = _changed.Remove(address, out var node);
        if (!isCopy)
        {
            node = new StreamBlock((byte*)address);
        }

        visit?.Invoke(ref state, database, Part(SnapshotPartKind.Element) with { StreamNodeId = id, Entries = node.Pack });
        if (isCopy)
        {
            node.Free(Heap);
        }
        else
        {
            node.SnapshotMarks ^= Bit;
        }
    }
}
