namespace AkkaKv.Protocol;

/// <summary>
/// Parses RESP requests in a receive buffer. It is resumable: a request may arrive in any number of pieces, and no complete argument is parsed twice. It never
/// allocates for an announced length, and in steady state not at all.
/// </summary>
/// <remarks>
/// Errors and limits are those of processMultibulkBuffer and processInlineBuffer in Redis 7.0's networking.c.
/// </remarks>
public sealed class RequestParser
{
    // The request that is not complete yet. Offsets are relative to its first byte, so the buffer may be compacted between calls.
    private ArgumentRange[] _pending = [];
    private int _pendingCount;
    private bool _inRequest;
    private long _itemsLeft;
    private int _offset;

    // The address of the pending request's argument that was received outside the buffer.
    private nint _elsewhere;

    /// <summary>Whether the client has still to authenticate, in which case Redis allows it short requests only.</summary>
    public bool Unauthenticated { get; set; }

    /// <summary>The longest argument in bytes: <c>proto-max-bulk-len</c>.</summary>
    public long BulkLengthMax { get; set; } = RequestLimits.BulkLengthDefaultMax;

    /// <summary>
    /// The most items that a request may announce. A host that limits the receive buffer sets it to what can fit there at all
    /// (<see cref="RequestLimits.ItemBytesMin"/> each), so that a count that can never be fulfilled is refused at once.
    /// </summary>
    public long MultibulkMax { get; set; } = RequestLimits.MultibulkMax;

    /// <summary>After <see cref="ParseStatus.Error"/>: the error's text as the client must read it, without the leading '-' or line end.</summary>
    public string ErrorMessage { get; private set; } = "";

    /// <summary>
    /// After <see cref="ParseStatus.Error"/>: whether the request would be allowed after authentication. If an earlier request authenticates the client, this
    /// one must be parsed again.
    /// </summary>
    public bool IsErrorOfUnauthenticated { get; private set; }

    /// <summary>
    /// After <see cref="ParseStatus.NeedMore"/>: how long the pending request is at least, in bytes from the consumed position. A hint for
    /// growing the receive buffer once a part of it has arrived; it comes from the wire and must not be trusted for an allocation.
    /// </summary>
    public long BytesNeeded { get; private set; }

    /// <summary>
    /// After <see cref="ParseStatus.NeedMore"/>: the length of the incomplete argument, or 0 if that is unknown or only its line end is missing. It starts at
    /// <see cref="AwaitedOffset"/> from the consumed position.
    /// </summary>
    public int AwaitedLength { get; private set; }

    /// <summary>The offset of the incomplete argument from the consumed position; see <see cref="AwaitedLength"/>.</summary>
    public int AwaitedOffset { get; private set; }

    /// <summary>Whether the host may receive the awaited argument outside the buffer. This is allowed for one argument per request.</summary>
    public bool MayReceiveElsewhere => AwaitedLength > 0 && _elsewhere == 0;

    /// <summary>
    /// Reports that the host has received the awaited argument and its line end at another address, where they must stay until the batch is done. Later bytes
    /// go into the buffer at <see cref="AwaitedOffset"/>. If this was the last argument, the next <see cref="Parse"/> returns the request.
    /// </summary>
    public void ReceivedElsewhere(nint address)
    {
        AddPending(ArgumentRange.Elsewhere, AwaitedLength);
        _elsewhere = address;
        _offset = AwaitedOffset;
        _itemsLeft--;
        AwaitedLength = 0;
    }

    /// <summary>
    /// Drops the partial request, which the host has read itself. Unlike <see cref="Reset"/>, this keeps the parser's memory for the next request.
    /// </summary>
    public void SkipPending() => (_inRequest, _elsewhere, _pendingCount) = (false, 0, 0);

    /// <summary>Discards a partially parsed request.</summary>
    public void Reset()
    {
        _inRequest = false;
        _elsewhere = 0;
        AwaitedLength = 0;
        _pendingCount = 0;
        _pending = [];
        BytesNeeded = 0;
        ErrorMessage = "";
    }

    /// <summary>
    /// Appends every complete request in [<paramref name="start"/>, <paramref name="end"/>) to <paramref name="batch"/>, also those before
    /// an error. An inline command's arguments are unquoted in place, so its bytes may change.
    /// </summary>
    /// <param name="buffer">The receive buffer.</param>
    /// <param name="start">The first byte that no earlier call consumed; a pending request begins here.</param>
    /// <param name="end">The offset at which the received bytes end.</param>
    /// <param name="batch">Receives the parsed requests; may already hold earlier requests from the same buffer.</param>
    /// <param name="consumed">The position up to which bytes are consumed: the caller may drop everything before it once the batch is done.</param>
    public ParseStatus Parse(byte[] buffer, int start, int end, RequestBatch batch, out int consumed)
    {
        batch.Use(buffer);
        ReadOnlySpan<byte> bytes = buffer.AsSpan(0, end);
        consumed = start;
        BytesNeeded = 0;
        AwaitedLength = 0;
        bool allowsShort = !Unauthenticated && BulkLengthMax >= ShortRequestParser.NumberMax && MultibulkMax >= ShortRequestParser.NumberMax;
        while (consumed < end)
        {
            if (allowsShort && !_inRequest && (consumed = ShortRequestParser.Parse(bytes, consumed, batch)) == end)
            {
                break;
            }

            ParseStatus status = _inRequest || bytes[consumed] == '*'
                ? ParseArray(bytes, batch, ref consumed)
                : ParseInline(buffer.AsSpan(0, end), batch, ref consumed);
            if (status != ParseStatus.Ok)
            {
                return status;
            }
        }

        return ParseStatus.Ok;
    }

    private ParseStatus ParseArray(ReadOnlySpan<byte> bytes, RequestBatch batch, ref int consumed)
    {
        int start = consumed;
        int position;
        if (_inRequest)
        {
            position = start + _offset;
        }
        else
        {
            position = start;
            switch (ReadLength(bytes, ref position, out long count))
            {
                case LineStatus.NeedMore:
                    BytesNeeded = bytes.Length - start + 1;
                    return ParseStatus.NeedMore;
                case LineStatus.TooLong:
                    return Fail("too big mbulk count string");
                case LineStatus.NotANumber:
                    return Fail("invalid multibulk length");
            }

            if (count > MultibulkMax)
            {
                return Fail("invalid multibulk length");
            }

            if (count > RequestLimits.UnauthenticatedMultibulkMax && Unauthenticated)
            {
                return Fail("unauthenticated multibulk length", isOfUnauthenticated: true);
            }

            if (count <= 0)
            {
                consumed = position;
                return ParseStatus.Ok;
            }

            _itemsLeft = count;
        }

        int firstRange = batch.RangeCount;
        while (_itemsLeft > 0)
        {
            int itemStart = position;
            if (position == bytes.Length)
            {
                return Suspend(batch, firstRange, itemStart - start, 1);
            }

            if (bytes[position] != '$')
            {
                // Redis looks for the line's end before it looks at its first byte.
                return bytes[position..].Contains((byte)'\r')
                    ? Fail($"expected '$', got '{Printable(bytes[position])}'")
                    : bytes.Length - position > RequestLimits.LineMax
                        ? Fail("too big bulk count string")
                        : Suspend(batch, firstRange, itemStart - start, bytes.Length - itemStart + 1);
            }

            switch (ReadLength(bytes, ref position, out long length))
            {
                case LineStatus.NeedMore:
                    return Suspend(batch, firstRange, itemStart - start, bytes.Length - itemStart + 1);
                case LineStatus.TooLong:
                    return Fail("too big bulk count string");
                case LineStatus.NotANumber:
                    return Fail("invalid bulk length");
            }

            if (length < 0 || length > BulkLengthMax)
            {
                return Fail("invalid bulk length");
            }

            if (length > RequestLimits.UnauthenticatedBulkMax && Unauthenticated)
            {
                // After the client authenticates, parsing resumes at this argument, so the earlier arguments must not be read twice.
                Suspend(batch, firstRange, itemStart - start, position - itemStart);
                return Fail("unauthenticated bulk length", isOfUnauthenticated: true);
            }

            if (bytes.Length - position < length + 2)
            {
                // If only the line end is missing, receiving the argument outside the buffer gains nothing.
                if (bytes.Length - position < length)
                {
                    AwaitedLength = (int)length;
                    AwaitedOffset = position - start;
                }

                return Suspend(batch, firstRange, itemStart - start, position - itemStart + length + 2);
            }

            // A request that arrives in several pieces collects its arguments outside the batch of parsed requests until it is complete, so that resuming the
            // parse copies nothing.
            if (_inRequest)
            {
                AddPending(position - start, (int)length);
            }
            else
            {
                batch.AddRange(position - start, (int)length);
            }

            position += (int)length + 2;
            _itemsLeft--;
        }

        if (_inRequest)
        {
            batch.AddRanges(_pending.AsSpan(0, _pendingCount));
            _inRequest = false;
            _pendingCount = 0;
            if (_pending.Length > 1024)
            {
                _pending = [];
            }
        }

        if (_elsewhere == 0)
        {
            batch.AddRequest(firstRange, start, position - start);
        }
        else
        {
            batch.AddRequest(firstRange, start, rawLength: 0);
            batch.AddAddress(_elsewhere);
            _elsewhere = 0;
        }

        consumed = position;
        return ParseStatus.Ok;
    }

    private ParseStatus ParseInline(Span<byte> bytes, RequestBatch batch, ref int consumed)
    {
        int length = bytes[consumed..].IndexOf((byte)'\n');
        if (length < 0)
        {
            if (bytes.Length - consumed > RequestLimits.LineMax)
            {
                return Fail("too big inline request");
            }

            BytesNeeded = bytes.Length - consumed + 1;
            return ParseStatus.NeedMore;
        }

        int firstRange = batch.RangeCount;
        Span<byte> line = bytes.Slice(consumed, length);
        if (line.EndsWith("\r"u8))
        {
            line = line[..^1];
        }

        if (!InlineSplitter.Split(line, batch))
        {
            batch.DropRangesFrom(firstRange);
            return Fail("unbalanced quotes in request");
        }

        if (batch.RangeCount > firstRange)
        {
            batch.AddRequest(firstRange, consumed, rawLength: 0);
        }

        consumed += length + 1;
        return ParseStatus.Ok;
    }

    private ParseStatus Suspend(RequestBatch batch, int firstRange, int offset, long itemBytes)
    {
        if (!_inRequest)
        {
            ReadOnlySpan<ArgumentRange> ranges = batch.RangesFrom(firstRange);
            if (_pending.Length < ranges.Length)
            {
                _pending = new ArgumentRange[Math.Max(8, ranges.Length)];
            }

            ranges.CopyTo(_pending);
            _pendingCount = ranges.Length;
            batch.DropRangesFrom(firstRange);
            _inRequest = true;
        }

        _offset = offset;
        BytesNeeded = offset + itemBytes;
        return ParseStatus.NeedMore;
    }

    private void AddPending(int offset, int length)
    {
        if (_pendingCount == _pending.Length)
        {
            Array.Resize(ref _pending, Math.Max(8, _pending.Length * 2));
        }

        _pending[_pendingCount++] = new ArgumentRange(offset, length);
    }

    private ParseStatus Fail(string what, bool isOfUnauthenticated = false)
    {
        IsErrorOfUnauthenticated = isOfUnauthenticated;
        ErrorMessage = "ERR Protocol error: " + what;
        return ParseStatus.Error;
    }

    /// <summary>Reads the number after the type byte at <paramref name="position"/> and advances past its line end.</summary>
    private static LineStatus ReadLength(ReadOnlySpan<byte> bytes, ref int position, out long value)
    {
        // Nearly every length has one to three digits: read it and its line end in one go.
        value = 0;
        int digit = position + 1;
        int digitsEnd = Math.Min(bytes.Length - 1, digit + 9);
        while (digit < digitsEnd && (uint)(bytes[digit] - '0') <= 9)
        {
            value = value * 10 + (bytes[digit] - '0');
            digit++;
        }

        int digits = digit - position - 1;
        if (digits > 0 && digit < bytes.Length - 1 && bytes[digit] == '\r' && (digits == 1 || bytes[position + 1] != '0'))
        {
            position = digit + 2;
            return LineStatus.Number;
        }

        int length = bytes[position..].IndexOf((byte)'\r');
        if (length < 0)
        {
            return bytes.Length - position > RequestLimits.LineMax ? LineStatus.TooLong : LineStatus.NeedMore;
        }

        if (position + length + 2 > bytes.Length)
        {
            return LineStatus.NeedMore;
        }

        if (!DecimalNumber.TryParse(bytes.Slice(position + 1, length - 1), out value))
        {
            return LineStatus.NotANumber;
        }

        position += length + 2;
        return LineStatus.Number;
    }

    // Redis's error replies never contain line ends: it writes blanks instead.
    private static char Printable(byte value) => value is (byte)'\r' or (byte)'\n' ? ' ' : (char)value;

    private enum LineStatus
    {
        Number,
        NeedMore,
        TooLong,
        NotANumber,
    }
}
