using System.Diagnostics.CodeAnalysis;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Lists;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>
/// Tracks which snapshots are iterating over which large values of one heap. Writers look up a value's snapshot iterators by an id in the value's header
/// (<c>link</c>), which is 0 while no snapshot is iterating over the value.
/// </summary>
internal sealed unsafe class LargeValueSnapshotRegistry
{
    private readonly Dictionary<uint, LargeValueSnapshotState> _walked = [];
    private uint _lastLink;

    /// <summary>Registers a snapshot's iteration over a large value.</summary>
    public void Add(LargeValueSnapshotIterator walk)
    {
        var link = LinkOf(walk.Block);
        if (*link == 0)
        {
            *link = NextLink();
            _walked.Add(*link, new LargeValueSnapshotState());
        }

        _walked[*link].Walks.Add(walk);
    }

    /// <summary>Notifies the snapshots iterating over a value before one of its elements is changed or removed.</summary>
    public void BeforeChange(uint link, KeyValueMemoryBlock element)
    {
        foreach (var walk in _walked[link].Walks)
        {
            ((HashTableSnapshotIterator)walk).BeforeChange(element);
        }
    }

    /// <summary>Notifies the snapshots iterating over a list before one of its nodes is changed or freed.</summary>
    public void BeforeChange(uint link, ListNode node)
    {
        foreach (var walk in _walked[link].Walks)
        {
            ((ListSnapshotIterator)walk).BeforeChange(node);
        }
    }

    /// <summary>Notifies the snapshots iterating over a stream before one of its nodes is changed or freed.</summary>
    public void BeforeChange(uint link, StreamBlock node)
    {
        foreach (var walk in _walked[link].Walks)
        {
            ((StreamSnapshotIterator)walk).BeforeChange(node);
        }
    }

    /// <summary>Notifies the snapshots iterating over a stream before one of its consumer groups is changed.</summary>
    public void BeforeChange(uint link, KeyValueMemoryBlock group, KeyValueMemoryBlock consumer, StreamId? delivery)
    {
        foreach (var walk in _walked[link].Walks)
        {
            ((StreamSnapshotIterator)walk).BeforeChange(group, consumer, delivery);
        }
    }

    /// <summary>Notifies the snapshots iterating over a stream before one of its producers is changed or freed.</summary>
    public void BeforeProducerChange(uint link, KeyValueMemoryBlock producer)
    {
        foreach (var walk in _walked[link].Walks)
        {
            ((StreamSnapshotIterator)walk).BeforeProducerChange(producer);
        }
    }

    /// <summary>Call before a stream consumer is freed, after snapshots have been notified of the change to each of its pending entries.</summary>
    public void BeforeRemoval(uint link, KeyValueMemoryBlock group, KeyValueMemoryBlock consumer)
    {
        foreach (var walk in _walked[link].Walks)
        {
            ((StreamSnapshotIterator)walk).BeforeRemoval(group, consumer);
        }
    }

    /// <summary>
    /// Keeps a removed consumer group's memory allocated until all snapshots have finished iterating over its stream. The caller wraps the group in a temporary
    /// stream that belongs to no key.
    /// </summary>
    public void Keep(uint link, KeyValueMemoryBlock group) => _walked[link].Groups.Add(group);

    /// <summary>Updates the snapshot iterators of a large value after its key has moved to a new memory block.</summary>
    public void Moved(KeyValueMemoryBlock successor)
    {
        if (!TryFind(successor, out var walked))
        {
            return;
        }

        foreach (var walk in walked.Walks)
        {
            walk.Block = successor;
        }
    }

    /// <summary>
    /// Call when a large value's key is removed. Returns true if a snapshot is still iterating over the value, which must then not be freed; <see cref="End"/>
    /// frees it later.
    /// </summary>
    public bool Keep(KeyValueMemoryBlock entry)
    {
        if (!TryFind(entry, out var walked))
        {
            return false;
        }

        walked.HasNoKey = true;
        return true;
    }

    /// <summary>Ends a snapshot's iteration over a large value, and frees the values that only this iteration still needed.</summary>
    public void End(LargeValueSnapshotIterator walk, ValueReclaimer reclaimer)
    {
        var link = LinkOf(walk.Block);
        var walked = _walked[*link];
        walked.Walks.Remove(walk);
        if (walked.Walks.Count > 0)
        {
            return;
        }

        _walked.Remove(*link);
        *link = 0;
        foreach (var group in walked.Groups)
        {
            reclaimer.Free(group);
        }

        if (walked.HasNoKey)
        {
            reclaimer.Free(walk.Block);
        }
    }

    private static uint* LinkOf(KeyValueMemoryBlock entry) => ValueTypeRegistry.PartsOf(entry.Type).SnapshotLinkOf(entry);

    private bool TryFind(KeyValueMemoryBlock entry, [NotNullWhen(true)] out LargeValueSnapshotState? walked)
    {
        walked = null;
        if (!ValueTypeRegistry.HasParts(entry.Type))
        {
            return false;
        }

        var link = LinkOf(entry);
        return *link != 0 && _walked.TryGetValue(*link, out walked);
    }

    private uint NextLink()
    {
        do
        {
            _lastLink++;
        }
        while (_lastLink == 0 || _walked.ContainsKey(_lastLink));
        return _lastLink;
    }

    private sealed class LargeValueSnapshotState
    {
        public List<LargeValueSnapshotIterator> Walks { get; } = [];

        public List<KeyValueMemoryBlock> Groups { get; } = [];

        public bool HasNoKey { get; set; }
    }
}
