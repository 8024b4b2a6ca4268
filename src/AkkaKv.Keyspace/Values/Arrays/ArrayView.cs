using System.Numerics;

namespace AkkaKv.Keyspace.Values.Arrays;

/// <summary>Reads an array: strings at indexes from 0 to <see cref="IndexMax"/>, with any holes between them. A missing key reads as an empty array.</summary>
public readonly unsafe struct ArrayView
{
    /// <summary>The greatest index. It leaves room for the length.</summary>
    public const ulong IndexMax = ulong.MaxValue - 1;

    private readonly ArrayHeader _header;

    /// <summary>Opens the array of an entry, until that changes. The entry may come from the database or a snapshot.</summary>
    public ArrayView(KeyValueEntry entry) => _header = entry.Exists ? *ArrayHeader.Of(entry.Block) : default;

    internal ArrayView(in ArrayHeader header) => _header = header;

    /// <summary>The number of elements.</summary>
    public long Count => _header.Count;

    /// <summary>The index that ARINSERT writes next; above <see cref="IndexMax"/> if none is left.</summary>
    public ulong Next => _header.Next;

    /// <summary>The greatest index of an element plus one.</summary>
    public ulong Length
    {
        get
        {
            var elements = Between(IndexMax, 0);
            return elements.MoveNext() ? elements.Index + 1 : 0;
        }
    }

    /// <summary>Finds the element at an index; false for a hole.</summary>
    public bool TryGet(ulong index, out ArrayElement element)
    {
        var node = index <= _header.IndexMax ? _header.Root : null;
        for (var shift = _header.Shift; node != null && ((node->Mask >> ArrayNode.BitOf(index, shift)) & 1) != 0; shift -= ArrayNode.Bits)
        {
            var slot = ArrayNode.SlotOf(node, ArrayNode.BitOf(index, shift));
            if (shift == 0)
            {
                element = new ArrayElement(*slot);
                return true;
            }

            node = (ArrayNode*)*slot;
        }

        element = default;
        return false;
    }

    /// <summary>The elements from one index to another, which are both included; downwards if the first is the greater.</summary>
    public ArrayEnumerator Between(ulong start, ulong end) => new(_header, start, end);
}

/// <summary>Enumerates the elements in a range of an array. Its time follows the elements, not the holes.</summary>
public unsafe struct ArrayEnumerator
{
    private readonly ArrayNode* _root;
    private readonly int _shift;
    private readonly ulong _end;
    private readonly bool _isReverse;
    private ArrayNode* _leaf;
    private ulong* _slot;
    private ulong _unvisited;

    internal ArrayEnumerator(in ArrayHeader header, ulong start, ulong end)
    {
        _root = Math.Min(start, end) <= header.IndexMax ? header.Root : null;
        (_shift, _isReverse, Index, _end) = (header.Shift, start > end, Math.Min(start, header.IndexMax), Math.Min(end, header.IndexMax));
    }

    /// <summary>The index of the current element.</summary>
    public ulong Index { get; private set; }

    /// <summary>The current element.</summary>
    public readonly ArrayElement Element => new(*_slot);

    /// <summary>Moves to the next element. Do not call it again after it has returned false.</summary>
    public bool MoveNext()
    {
        if (_unvisited == 0 && !TryEnterNextLeaf())
        {
            return false;
        }

        var bit = ArrayNode.FirstOf(_unvisited, _isReverse);
        _unvisited ^= 1UL << bit;
        _slot = ArrayNode.SlotOf(_leaf, bit);
        Index = (Index & ~(ArrayNode.Width - 1UL)) | (uint)bit;
        return _isReverse ? Index >= _end : Index <= _end;
    }

    /// <summary>
    /// Moves over the range's elements in the next leaf, and returns them in ascending order. Do not mix it with <see cref="MoveNext"/>.
    /// </summary>
    public bool MoveNextLeaf(out ReadOnlySpan<ArrayElement> elements)
    {
        elements = default;
        if (!TryEnterNextLeaf() || (_isReverse ? Index < _end : Index > _end))
        {
            return false;
        }

        var mask = Index / ArrayNode.Width == _end / ArrayNode.Width ? ArrayNode.From(_unvisited, ArrayNode.BitOf(_end, 0), !_isReverse) : _unvisited;
        elements = new ReadOnlySpan<ArrayElement>(ArrayNode.SlotOf(_leaf, BitOperations.TrailingZeroCount(mask)), BitOperations.PopCount(mask));
        return true;
    }

    private bool TryEnterNextLeaf()
    {
        var index = Index;
        if (_root == null || (_leaf != null && index / ArrayNode.Width == _end / ArrayNode.Width))
        {
            return false;
        }

        if (_leaf != null)
        {
            index = _isReverse ? (index & ~(ArrayNode.Width - 1UL)) - 1 : (index | (ArrayNode.Width - 1UL)) + 1;
        }

        _leaf = ArrayNode.Seek(_root, _shift, ref index, _isReverse);
        if (_leaf != null)
        {
            (Index, _unvisited) = (index, ArrayNode.From(_leaf->Mask, ArrayNode.BitOf(index, 0), _isReverse));
        }

        return _leaf != null;
    }
}
