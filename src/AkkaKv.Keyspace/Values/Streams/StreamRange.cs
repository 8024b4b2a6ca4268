namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>
/// Enumerates a stream's entries in an inclusive id range, forwards or backwards, skipping deleted entries. Only the stream's consumer groups may change
/// meanwhile.
/// </summary>
public ref struct StreamRange
{
    private readonly StreamId _first;
    private readonly StreamId _last;
    private readonly bool _backwards;
    private IdTreeCursor _position;
    private StreamNode _node;
    private StreamNodeEntry _entry;
    private int _next;

    internal unsafe StreamRange(StreamIdTree nodes, StreamId first, StreamId last, bool backwards)
    {
        _first = first;
        _last = last;
        _backwards = backwards;
        var position = nodes.SeekBack(backwards ? last : first);
        if (!position.Exists && !backwards)
        {
            position = nodes.First;
        }

        Enter(first > last ? default : position);
    }

    /// <summary>The entry at the enumerator's position.</summary>
    public readonly StreamEntry Current => new(_node, _entry);

    /// <summary>
    /// The location of the current stream entry: the position of its listpack in the stream's tree of listpacks, and the entry's offsets within that listpack.
    /// </summary>
    internal readonly (IdTreeCursor Place, StreamNodeEntry Entry) Found => (_position, _entry);

    /// <summary>The enumerator itself, for foreach.</summary>
    public readonly StreamRange GetEnumerator() => this;

    /// <summary>Advances to the next stream entry in the range; false at the end.</summary>
    public bool MoveNext()
    {
        while (_position.Exists)
        {
            if (_next < 0)
            {
                Enter(_backwards ? _position.Previous : _position.Next);
                continue;
            }

            _entry = _node.EntryAt(_next);
            _next = _backwards ? _node.Before(_next) : _node.NextEntryOffset(_entry);

            // Skip a deleted stream entry before checking for the end of the range, because after XSETID it may be followed by entries with lower ids.
            if (_entry.IsDeleted)
            {
                continue;
            }

            if (_backwards ? _entry.Id < _first : _entry.Id > _last)
            {
                _position = default;
                return false;
            }

            if (_entry.Id >= _first && _entry.Id <= _last)
            {
                return true;
            }
        }

        return false;
    }

    private unsafe void Enter(IdTreeCursor position)
    {
        _position = position;
        if (!position.Exists)
        {
            return;
        }

        _node = StreamNode.Of(position);
        var end = _node.Pack.Length - 1;
        if (_backwards)
        {
            _next = _node.Before(end);
        }
        else
        {
            _next = _node.EntriesAt is var at && at < end ? at : -1;
        }
    }
}
