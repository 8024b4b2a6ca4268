using System.Diagnostics;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>
/// A bidirectional cursor over the elements of a sorted set's tree; valid until the tree changes. The <c>default</c> value points to no element.
/// </summary>
internal unsafe struct SortedSetTreeCursor
{
    private SortedSetTreeNode* _leaf;
    private int _index;

    public SortedSetTreeCursor(SortedSetTreeNode* leaf, int index)
    {
        Debug.Assert(leaf->IsLeaf && (uint)index < leaf->Count);
        _leaf = leaf;
        _index = index;
    }

    /// <summary>Whether the cursor points to an element of the sorted set.</summary>
    public readonly bool Exists => _leaf != null;

    public readonly double Score => _leaf->At(_index)->Score;

    public readonly KeyValueMemoryBlock Element => _leaf->At(_index)->Element;

    /// <summary>Moves to the next element, or past the end.</summary>
    public void MoveNext()
    {
        if (++_index < _leaf->Count)
        {
            return;
        }

        _leaf = _leaf->Next;
        _index = 0;
    }

    /// <summary>Moves to the previous element, or before the start.</summary>
    public void MovePrevious()
    {
        if (--_index >= 0)
        {
            return;
        }

        _leaf = _leaf->Previous;
        if (_leaf != null)
        {
            _index = _leaf->Count - 1;
        }
    }
}
