namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>Enumerates elements of a sorted set in order, upwards or downwards; valid until the next change to its database.</summary>
public ref struct SortedSetEnumerator
{
    private readonly ReadOnlySpan<byte> _pack;
    private readonly bool _isLarge;
    private readonly bool _downwards;
    private int _at;
    private SortedSetTreeCursor _cursor;
    private long _left;
    private bool _hasBegun;

    internal SortedSetEnumerator(SortedSetTreeCursor first, long count, bool downwards)
    {
        _isLarge = true;
        _cursor = first;
        _left = count;
        _downwards = downwards;
    }

    internal SortedSetEnumerator(ReadOnlySpan<byte> pack, int first, long count, bool downwards)
    {
        _pack = pack;
        _at = first;
        _left = count;
        _downwards = downwards;
    }

    /// <summary>The sorted set member at the enumerator's position.</summary>
    public readonly CollectionElement Member => _isLarge ? new CollectionElement(_cursor.Element.Key) : PackedSortedSet.MemberAt(_pack, _at);

    /// <summary>The member's score.</summary>
    public readonly double Score => _isLarge ? _cursor.Score : PackedSortedSet.ScoreAt(_pack, _at);

    /// <summary>Returns the enumerator itself, from which <c>foreach</c> reads the current sorted set member and its score.</summary>
    public readonly SortedSetEnumerator Current => this;

    /// <summary>Advances to the next sorted set member; false at the end.</summary>
    public bool MoveNext()
    {
        if (_left <= 0)
        {
            return false;
        }

        _left--;
        if (!_hasBegun)
        {
            _hasBegun = true;
            return true;
        }

        if (_isLarge)
        {
            if (_downwards)
            {
                _cursor.MovePrevious();
            }
            else
            {
                _cursor.MoveNext();
            }

            return _cursor.Exists;
        }

        _at = _downwards ? PackedSortedSet.Previous(_pack, _at) : PackedSortedSet.Next(_pack, _at);
        return _at >= 0;
    }
}
