using System.Diagnostics.CodeAnalysis;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Lists;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>
/// Which snapshots walk which large values of one heap. A value that is walked has a number in its root, by which whoever changes it finds the walks; 0, almost always, says
/// that there is none.
/// </summary>
internal sealed unsafe class ValueWalks
{
    private readonly Dictionary<uint, Walked> _walked = [];
    private uint _lastLink;

    /// <summary>A walk through the value of its block begins.</summary>
    public void Add(ValueWalk walk)
    {
        var link = LinkOf(walk.Block);
        if (*link == 0)
        {
            *link = NextLink();
            _walked.Add(*link, new Walked());
        }

        _walked[*link].Walks.Add(walk);
    }

    /// <summary>To be called before an element of a value with that link is changed or removed.</summary>
    public void BeforeChange(uint link, EntryBlock element)
    {
        foreach (var walk in _walked[link].Walks)
            ((TableWalk)walk).BeforeChange(element);
    }

    /// <summary>To be called before a node of a list with that link is changed or freed.</summary>
    public void BeforeChange(uint link, ListNode node)
    {
        foreach (var walk in _walked[link].Walks)
            ((ListWalk)walk).BeforeChange(node);
    }

    /// <summary>To be called before a node of a stream with that link is changed or freed.</summary>
    public void BeforeChange(uint link, StreamBlock node)
    {
        foreach (var walk in _walked[link].Walks)
            ((StreamWalk)walk).BeforeChange(node);
    }

    /// <summary>To be called before a group of a stream with that link is changed.</summary>
    public void BeforeChange(uint link, EntryBlock group, EntryBlock consumer, StreamId? delivery)
    {
        foreach (var walk in _walked[link].Walks)
            ((StreamWalk)walk).BeforeChange(group, consumer, delivery);
    }

    /// <summary>To be called before a producer of a stream with that link is changed or freed.</summary>
    public void BeforeProducerChange(uint link, EntryBlock producer)
    {
        foreach (var walk in _walked[link].Walks)
            ((StreamWalk)walk).BeforeProducerChange(producer);
    }

    /// <summary>To be called before a consumer of a group, of which every delivery has been changed, is freed.</summary>
    public void BeforeRemoval(uint link, EntryBlock group, EntryBlock consumer)
    {
        foreach (var walk in _walked[link].Walks)
            ((StreamWalk)walk).BeforeRemoval(group, consumer);
    }

    /// <summary>A group has been taken out of a stream with that link, and is all that is in this stream without a key: it is freed when the walks are done.</summary>
    public void Keep(uint link, EntryBlock group) => _walked[link].Groups.Add(group);

    /// <summary>The block of a key has a successor with the same root.</summary>
    public void Moved(EntryBlock successor)
    {
        if (!TryFind(successor, out var walked))
            return;
        foreach (var walk in walked.Walks)
            walk.Block = successor;
    }

    /// <summary>A value has lost its key. True: it is walked and must stay; <see cref="End"/> frees it.</summary>
    public bool Keep(EntryBlock entry)
    {
        if (!TryFind(entry, out var walked))
            return false;
        walked.HasNoKey = true;
        return true;
    }

    /// <summary>A walk is done. What was kept for it, and for nobody else, is freed.</summary>
    public void End(ValueWalk walk, Reclaimer reclaimer)
    {
        var link = LinkOf(walk.Block);
        var walked = _walked[*link];
        walked.Walks.Remove(walk);
        if (walked.Walks.Count > 0)
            return;
        _walked.Remove(*link);
        *link = 0;
        foreach (var group in walked.Groups)
            reclaimer.Free(group);
        if (walked.HasNoKey)
            reclaimer.Free(walk.Block);
    }

    private static uint* LinkOf(EntryBlock entry) => ValueTypes.PartsOf(entry.Type).SnapshotLinkOf(entry);

    private bool TryFind(EntryBlock entry, [NotNullWhen(true)] out Walked? walked)
    {
        walked = null;
        if (!ValueTypes.HasParts(entry.Type))
            return false;
        var link = LinkOf(entry);
        return *link != 0 && _walked.TryGetValue(*link, out walked);
    }

    private uint NextLink()
    {
        do
            _lastLink++;
        while (_lastLink == 0 || _walked.ContainsKey(_lastLink));
        return _lastLink;
    }

    private sealed class Walked
    {
        public List<ValueWalk> Walks { get; } = [];

        public List<EntryBlock> Groups { get; } = [];

        public bool HasNoKey { get; set; }
    }
}
