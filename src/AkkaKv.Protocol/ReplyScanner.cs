namespace AkkaKv.Protocol;

/// <summary>
/// Finds where replies end in a byte stream without building values, so that a router can forward them. It can resume at any byte, and a long string need not
/// stay in one buffer.
/// </summary>
public sealed class ReplyScanner
{
    // The usual maximum nesting depth of a reply. Only JSON documents and the results of scripts nest deeper.
    private const int UsualDepthMax = 16;

    // For each nesting level of the reply being scanned, the number of items that are still to come.
    private long[] _left = new long[UsualDepthMax];
    private int _depth;
    private long _payloadLeft;
    private bool _attributed;

    /// <summary>The type byte of the reply that was last begun at the top level ('-' for an error, '&gt;' for a push).</summary>
    public byte Type { get; private set; }

    /// <summary>Whether the most recently begun top-level reply is a null.</summary>
    public bool IsNull { get; private set; }

    /// <summary>Whether the scanner is in the middle of a reply.</summary>
    public bool InReply => _depth > 0 || _payloadLeft > 0;

    /// <summary>Discards the state of a partially scanned reply.</summary>
    public void Reset()
    {
        _depth = 0;
        _payloadLeft = 0;
        _attributed = false;
    }

    /// <summary>
    /// Scans for the end of a RESP reply, advancing <paramref name="position"/>. Returns <see cref="ParseStatus.Ok"/> if a reply, possibly begun in an earlier
    /// call, ends at the new position. Returns <see cref="ParseStatus.NeedMore"/> if the reply is unfinished: the bytes before the new position may be
    /// forwarded, and the rest, at most one partial line, must be passed again with more bytes.
    /// </summary>
    public ParseStatus Scan(ReadOnlySpan<byte> bytes, ref int position)
    {
        while (true)
        {
            if (_payloadLeft > 0)
            {
                int taken = (int)Math.Min(_payloadLeft, bytes.Length - position);
                position += taken;
                _payloadLeft -= taken;
                if (_payloadLeft > 0)
                {
                    return ParseStatus.NeedMore;
                }

                if (CompleteOne())
                {
                    return ParseStatus.Ok;
                }

                continue;
            }

            ParseStatus status = ReplyHeader.Read(bytes, ref position, out ReplyHeader header);
            if (status != ParseStatus.Ok)
            {
                return status;
            }

            if (header.Type != '|' && (_depth == 0 || (_attributed && _depth == 1 && _left[0] == 1)))
            {
                (Type, IsNull) = (header.Type, header.IsNull);
            }

            if (header.HasPayload && header.Number >= 0)
            {
                _payloadLeft = header.Number + 2;
                continue;
            }

            if (header.ItemCount > 0)
            {
                if (_depth == _left.Length && !TryDeepen())
                {
                    return ParseStatus.Error;
                }

                if (header.Type == '|')
                {
                    MakeRoomForAttribute();
                }

                _left[_depth++] = header.ItemCount;
                continue;
            }

            if (header.Type != '|' && CompleteOne())
            {
                return ParseStatus.Ok;
            }
        }
    }

    /// <summary>Expects one more item on the current nesting level, because a RESP3 attribute comes in addition to the reply that it annotates.</summary>
    private void MakeRoomForAttribute()
    {
        if (_depth > 0)
        {
            _left[_depth - 1]++;
        }
        else
        {
            _left[_depth++] = 2;
            _attributed = true;
        }
    }

    private bool TryDeepen()
    {
        Array.Resize(ref _left, Math.Min(2 * _left.Length, ReplyReader.DepthMax));
        return _depth < _left.Length;
    }

    /// <summary>Counts one fully scanned RESP item. Returns true if it completes the top-level reply.</summary>
    private bool CompleteOne()
    {
        while (_depth > 0)
        {
            if (--_left[_depth - 1] > 0)
            {
                return false;
            }

            _depth--;
        }

        _attributed = false;
        return true;
    }
}
