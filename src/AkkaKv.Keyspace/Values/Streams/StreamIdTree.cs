using System.Diagnostics;
using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>The state of an <see cref="StreamIdTree"/>. All zero is an empty tree.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct IdTreeHeader
{
    public IdTreeNode* Top;
    public long Count;
}

/// <summary>
/// A B+ tree in native memory that maps stream ids to pointers. It indexes the nodes that store a stream's entries, and the pending entries of groups and
/// consumers. Inserting ids in ascending order fills the tree's nodes completely; an underfull one is merged with a sibling. The tree does not own the memory
/// pointed to.
/// </summary>
/// <param name="root">The root of the stream id tree.</param>
/// <param name="heap">The heap that holds the tree's nodes; may be null if the tree is only read.</param>
internal readonly unsafe struct StreamIdTree(IdTreeHeader* root, NativeHeap? heap)
{
    // The maximum height of the stream id tree. Every tree node except the rightmost ones has at least 8 ids, so a tree of this height would not fit into any
    // memory.
    private const int MaxHeight = 24;
    private const int UnderfullCount = IdTreeNode.MaxCapacity / 4;
    private const int MergedCountMax = IdTreeNode.MaxCapacity * 3 / 4;

    /// <summary>The number of stream ids in the tree.</summary>
    public long Count => root->Count;

    /// <summary>A cursor at the smallest stream id in the tree.</summary>
    public IdTreeCursor First => root->Top == null ? default : new IdTreeCursor(Edge(last: false), 0);

    /// <summary>A cursor at the largest stream id in the tree.</summary>
    public IdTreeCursor Last
    {
        get
        {
            if (root->Top == null)
            {
                return default;
            }

            var leaf = Edge(last: true);
            return new IdTreeCursor(leaf, leaf->Count - 1);
        }
    }

    /// <summary>Finds a stream id in the tree, and returns a cursor at it.</summary>
    public IdTreeCursor Find(StreamId id)
    {
        var position = Seek(id);
        return position.Exists && position.Id == id ? position : default;
    }

    /// <summary>Finds the smallest stream id in the tree that is at least the given id.</summary>
    public IdTreeCursor Seek(StreamId id)
    {
        if (root->Top == null)
        {
            return default;
        }

        var leaf = LeafOf(id);
        var index = IdTreeNode.CountBelow(leaf, id);
        return index < leaf->Count ? new IdTreeCursor(leaf, index)
            : leaf->Next == null ? default
            : new IdTreeCursor(leaf->Next, 0);
    }

    /// <summary>Finds the largest stream id in the tree that is at most the given id.</summary>
    public IdTreeCursor SeekBack(StreamId id)
    {
        var position = Seek(id);
        return !position.Exists ? Last : position.Id == id ? position : position.Previous;
    }

    /// <summary>Inserts a new stream id with its value into the tree.</summary>
    public void Insert(StreamId id, byte* value)
    {
        Debug.Assert(!Find(id).Exists);
        root->Count++;
        if (root->Top == null)
        {
            root->Top = IdTreeNode.CreateFirst(heap!);
        }

        var branches = stackalloc IdTreeNode*[MaxHeight];
        var indexes = stackalloc int[MaxHeight];
        var leaf = Descend(id, branches, indexes, out var height);
        for (var level = 0; level < height; level++)
        {
            // If the new id is smaller than the first id of an inner B+ tree node, lower that first id: it must stay a lower bound of all ids in the node's
            // subtree.
            if (indexes[level] == 0 && id < IdTreeNode.Ids(branches[level])[0])
            {
                IdTreeNode.Ids(branches[level])[0] = id;
            }
        }

        if (leaf->IsFull && leaf->Capacity < IdTreeNode.MaxCapacity)
        {
            root->Top = leaf = IdTreeNode.Enlarge(leaf, heap!);
        }

        InsertAt(leaf, IdTreeNode.CountBelow(leaf, id), id, (nint)value, branches, indexes, height);
    }

    /// <summary>Removes a stream id from the tree. False if the id is not there.</summary>
    public bool Remove(StreamId id)
    {
        if (root->Top == null)
        {
            return false;
        }

        var branches = stackalloc IdTreeNode*[MaxHeight];
        var indexes = stackalloc int[MaxHeight];
        var node = Descend(id, branches, indexes, out var height);
        var index = IdTreeNode.CountBelow(node, id);
        if (index == node->Count || IdTreeNode.Ids(node)[index] != id)
        {
            return false;
        }

        root->Count--;
        IdTreeNode.Remove(node, index);
        while (height > 0 && node->Count <= UnderfullCount)
        {
            var branch = branches[--height];
            if (!TryJoin(branch, indexes[height]))
            {
                break;
            }

            node = branch;
        }

        CollapseRoot();
        return true;
    }

    private void InsertAt(IdTreeNode* node, int index, StreamId id, nint value, IdTreeNode** branches, int* indexes, int height)
    {
        while (node->IsFull)
        {
            // Split the full tree node in half. If the id goes at its end, leave the node full instead, so that ascending ids pack the tree densely.
            var right = IdTreeNode.Create(heap!, node->Level);
            var kept = index == node->Count ? node->Count : node->Count / 2;
            IdTreeNode.Move(node, kept, right, node->Count - kept);
            if (node->Level == 0)
            {
                LinkAfter(node, right);
            }

            if (index > kept || right->Count == 0)
            {
                IdTreeNode.Insert(right, index - kept, id, value);
            }
            else
            {
                IdTreeNode.Insert(node, index, id, value);
            }

            // Insert the B+ tree node created by the split into its parent node, or into a new root.
            id = IdTreeNode.Ids(right)[0];
            value = (nint)right;
            if (height == 0)
            {
                var top = IdTreeNode.Create(heap!, node->Level + 1);
                IdTreeNode.Insert(top, 0, IdTreeNode.Ids(node)[0], (nint)node);
                IdTreeNode.Insert(top, 1, id, value);
                root->Top = top;
                return;
            }

            node = branches[--height];
            index = indexes[height] + 1;
        }

        IdTreeNode.Insert(node, index, id, value);
    }

    /// <summary>
    /// Merges an underfull child of a B+ tree node with a sibling, or removes the child if it is empty. Returns false if neither is possible.
    /// </summary>
    private bool TryJoin(IdTreeNode* branch, int index)
    {
        var child = ChildAt(branch, index);
        if (child->Count == 0)
        {
            TakeOut(branch, index);
            return true;
        }

        if (index + 1 < branch->Count && child->Count + ChildAt(branch, index + 1)->Count <= MergedCountMax)
        {
            index++;
        }
        else if (index == 0 || child->Count + ChildAt(branch, index - 1)->Count > MergedCountMax)
        {
            return false;
        }

        var right = ChildAt(branch, index);
        IdTreeNode.Move(right, 0, ChildAt(branch, index - 1), right->Count);
        TakeOut(branch, index);
        return true;
    }

    private void TakeOut(IdTreeNode* branch, int index)
    {
        var child = ChildAt(branch, index);
        if (child->Level == 0)
        {
            Unlink(child);
        }

        IdTreeNode.Free(child, heap!);
        IdTreeNode.Remove(branch, index);
    }

    private void CollapseRoot()
    {
        while (root->Top != null && (root->Top->Count == 0 || (root->Top->Level > 0 && root->Top->Count == 1)))
        {
            var top = root->Top;
            root->Top = top->Count == 0 ? null : ChildAt(top, 0);
            IdTreeNode.Free(top, heap!);
        }
    }

    private IdTreeNode* Edge(bool last)
    {
        var node = root->Top;
        while (node->Level > 0)
        {
            node = ChildAt(node, last ? node->Count - 1 : 0);
        }

        return node;
    }

    private IdTreeNode* LeafOf(StreamId id)
    {
        var node = root->Top;
        while (node->Level > 0)
        {
            node = ChildAt(node, IdTreeNode.ChildOf(node, id));
        }

        return node;
    }

    private IdTreeNode* Descend(StreamId id, IdTreeNode** branches, int* indexes, out int height)
    {
        height = 0;
        var node = root->Top;
        for (; node->Level > 0; height++)
        {
            branches[height] = node;
            indexes[height] = IdTreeNode.ChildOf(node, id);
            node = ChildAt(node, indexes[height]);
        }

        return node;
    }

    private static IdTreeNode* ChildAt(IdTreeNode* branch, int index) => (IdTreeNode*)IdTreeNode.Values(branch)[index];

    private static void LinkAfter(IdTreeNode* leaf, IdTreeNode* right)
    {
        right->Previous = leaf;
        right->Next = leaf->Next;
        if (leaf->Next != null)
        {
            leaf->Next->Previous = right;
        }

        leaf->Next = right;
    }

    private static void Unlink(IdTreeNode* leaf)
    {
        if (leaf->Previous != null)
        {
            leaf->Previous->Next = leaf->Next;
        }

        if (leaf->Next != null)
        {
            leaf->Next->Previous = leaf->Previous;
        }
    }
}
