using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values.Lists;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>
/// Snapshot iteration over a large list, node by node. Order matters and nodes may be added or removed, so the walk first records every node's address: 8 bytes
/// per node, which usually holds several kilobytes. An unvisited node is copied before it changes.
/// </summary>
internal sealed unsafe class ListSnapshotIterator : LargeValueSnapshotIterator
{
    private readonly nint[] _nodes;
    private readonly Dictionary<nint, ListNode> _changed = [];
    private int _next;

    public ListSnapshotIterator(DatabaseContents contents, KeyValueMemoryBlock entry, byte bit, NativeHeap heap)
        : base(contents, entry, bit, heap)
    {
        var root = (LargeListHeader*)entry.ValueAddress;
        _nodes = new nint[root->NodeCount];
        var node = root->First;
        for (var i = 0; i < _nodes.Length; i++, node = node.Next)
        {
            _nodes[i] = (nint)node.Address;
            Count += new QuicklistNodeEnumerator(node.Entries, node.Count).CountNodes();
        }
    }

    /// <summary>Copies a list node that is about to be changed or freed, if the snapshot has not visited it.</summary>
    public void BeforeChange(ListNode node)
    {
        if (!IsUnseen(node.SnapshotMarks))
        {
            return;
        }

        var copy = ListNode.Create(Heap, node.Length);
        copy.Append(node.Entries, node.Count);
        _changed.Add((nint)node.Address, copy);
        node.SnapshotMarks ^= Bit;
    }

    /// <inheritdoc/>
    /// <remarks>Each step of the snapshot visits one list node.</remarks>
    public override bool Step<TState>(int database, ref TState state, SnapshotPartVisitor<TState>? visit)
    {
        if (_next == _nodes.Length)
        {
            return true;
        }

        // Look for the snapshot's copy of the list node first. If there is one, the original address must not be read, because it may have been freed or
        // reused.
        var address = _nodes[_next++];
        var isCopy = _changed.Remove(address, out var node);
        if (!isCopy)
        {
            node = ListNode.At((byte*)address);
        }

        visit?.Invoke(ref state, database, Part(SnapshotPartKind.Element) with { Entries = node.Entries, EntryCount = node.Count });
        if (isCopy)
        {
            node.Free(Heap);
        }
        else
        {
            node.SnapshotMarks ^= Bit;
        }

        return _next == _nodes.Length;
    }
}
