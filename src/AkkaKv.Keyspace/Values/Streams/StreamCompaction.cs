using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>Moves a stream's entries and pending entries out of sparse pages. The small records of groups, consumers and producers stay.</summary>
internal static unsafe class StreamCompaction
{
    /// <inheritdoc cref="Types.IMultiBlockValueOperations.CompactSome"/>
    public static bool CompactSome(StreamValueHeader* stream, NativeHeap heap, CompactionCursor cursor)
    {
        // A snapshot remembers the addresses of the blocks.
        if (stream->SnapshotLink != 0 || cursor.Part > stream->Groups.Count)
        {
            return true;
        }

        var groups = new TableEnumerator(&stream->Groups);
        for (var part = 0; part < cursor.Part; part++)
        {
            groups.MoveNext();
        }

        var group = cursor.Part == 0 ? null : ConsumerGroupState.Of(groups.Current);
        var tree = group == null ? &stream->Nodes : &group->Pending;
        var position = new StreamIdTree(tree, heap).Seek(new StreamId(cursor.Position, cursor.Sequence));
        for (var left = CompactionCursor.BlocksPerStep; left > 0 && position.Exists; left--, position = position.Next)
        {
            var block = group == null ? heap.Compact(position.Value, *position.Value) : CompactPending(group, position.Value, heap);
            position = Repoint(tree, position.Id, block, heap);
        }

        var next = position.Exists ? position.Id : default;
        cursor.Advance(next.Ms, next.Sequence);
        return false;
    }

    private static void* CompactPending(ConsumerGroupState* group, byte* block, NativeHeap heap)
    {
        var pending = (PendingEntryState*)heap.Compact(block, SizeClasses.ClassOf(sizeof(PendingEntryState)));
        if (pending->Consumer == null)
        {
            Repoint(&group->Nacked, pending->TimeKey, pending, heap);
            return pending;
        }

        Repoint(&ConsumerState.Of(new KeyValueMemoryBlock(pending->Consumer))->Pending, pending->Id, pending, heap);
        if (group->IsOrderedByTime)
        {
            Repoint(&group->ByTime, pending->TimeKey, pending, heap);
        }

        return pending;
    }

    /// <summary>Sets the value of an id that is in the tree, and compacts the nodes that lead to it.</summary>
    private static IdTreeCursor Repoint(IdTreeHeader* tree, StreamId id, void* value, NativeHeap heap)
    {
        var node = tree->Top = (IdTreeNode*)heap.Compact(tree->Top, tree->Top->SizeClass);
        while (node->Level > 0)
        {
            var child = (IdTreeNode**)IdTreeNode.Values(node) + IdTreeNode.ChildOf(node, id);
            node = *child = (IdTreeNode*)heap.Compact(*child, (*child)->SizeClass);
        }

        if (node->Previous != null)
        {
            node->Previous->Next = node;
        }

        if (node->Next != null)
        {
            node->Next->Previous = node;
        }

        return new IdTreeCursor(node, IdTreeNode.CountBelow(node, id)) { Value = (byte*)value };
    }
}
