namespace AkkaKv.Protocol;

/// <summary>
/// Parses RESP requests in a receive buffer. A request may arrive in any number of fragments, and no complete argument is parsed twice. The parser never
/// allocates memory just because a client declared a length, and allocates nothing in steady state.
/// </summary>
/// <remarks>
/// Errors and limits are those of processMultibulkBuffer and processInlineBuffer in Redis 7.0's networking.c.
/// </remarks>
public sealed class RequestParser
{
    // The arguments parsed so far of a partially received request. Their offsets are relative to the request's first byte, so the receive buffer may be
    // compacted between calls.
    private ArgumentRange[] _pending = [];
    private int _pendingCount;
    private bool _inRequest;
    private long _itemsLeft;
    private int _offset;

    // The memory address of the one argument of the incomplete request that was received outside the receive buffer; 0 if there is none.
    private nint _externalAddress;

    /// <summary>Whether the client has still to authenticate, in which case Redis allows it short requests only.</summary>
    public bool Unauthenticated { get; set; }

    /// <summary>The longest argument in bytes: <c>proto-max-bulk-len</c>.</summary>
    public long BulkLengthMax { get; set; } = RequestLimits.BulkLengthDefaultMax;

    /// <summary>
    /// The maximum argument count that a request may declare. A caller with a limited receive buffer sets it to the most arguments that could fit there, at
    /// <see cref="RequestLimits.ItemBytesMin"/> each, so that an impossible count is rejected at once.
    /// </summary>
    public long MultibulkMax { get; set; } = RequestLimits.MultibulkMax;

    /// <summary>After <see cref="ParseStatus.Error"/>: the error's text as the client must read it, without the leading '-' or line end.</summary>
    public string ErrorMessage { get; private set; } = "";

    /// <summary>
    /// After <see cref="ParseStatus.Error"/>: whether the request would be allowed after authentication. If there are earlier requests, it must be parsed
    /// again when they have run.
    /// </summary>
    public bool IsErrorOfUnauthenticated { get; private set; }

    /// <summary>
    /// After <see cref="ParseStatus.NeedMore"/>: the minimum total length of the incomplete request, in bytes. It is a hint for growing the receive buffer as
    /// data arrives. The value comes from the client, so it must not be trusted as an allocation size.
    /// </summary>
    public long BytesNeeded { get; private set; }

    /// <summary>
    /// After <see cref="ParseStatus.NeedMore"/>: the full length of the partially received argument, or 0 if the length is not known yet or only the line end
    /// is missing. The argument starts <see cref="AwaitedOffset"/> bytes after the first unconsumed byte.
    /// </summary>
    public int AwaitedLength { get; private set; }

    /// <summary>The offset of the partially received argument from the first unconsumed byte of the receive buffer; see <see cref="AwaitedLength"/>.</summary>
    public int AwaitedOffset { get; private set; }

    /// <summary>
    /// Whether the caller may receive the rest of the incomplete argument into separate memory instead of the receive buffer. This is allowed for one argument
    /// per request.
    /// </summary>
    public bool MayUseExternalBuffer => AwaitedLength > 0 && _externalAddress == 0;

    /// <summary>
    /// Tells the parser that the caller has received the incomplete argument and its CRLF at the given address, outside the receive buffer. That memory must
    /// stay valid until the batch has been executed. Further input goes into the receive buffer at <see cref="AwaitedOffset"/>. If the argument completes the
    /// request, the next <see cref="Parse"/> returns the request.
    /// </summary>
    public void SetExternalArgument(nint address)
    {
        AddPending(ArgumentRange.Elsewhere, AwaitedLength);
        _externalAddress = address;
        _offset = AwaitedOffset;
        _itemsLeft--;
        AwaitedLength = 0;
    }

    /// <summary>Discards the partially parsed request, because the caller has parsed it by other means.</summary>
    public void SkipPending() => (_inRequest, _externalAddress, _pendingCount) = (false, 0, 0);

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

            // A request of two bytes takes a hundred times that once it is parsed and answered. The caller comes back when the batch has run.
            if (Unauthenticated && batch.Count >= RequestLimits.UnauthenticatedBatchMax)
            {
                return Fail("unauthenticated pipeline length", isOfUnauthenticated: true);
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
                case LineParseStatus.NeedMore:
                    BytesNeeded = bytes.Length - start + 1;
                    return ParseStatus.NeedMore;
                case LineParseStatus.TooLong:
                    return Fail("too big mbulk count string");
                case LineParseStatus.NotANumber:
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
                // Like Redis, report a missing '$' only once the whole line has arrived.
                return bytes[position..].Contains((byte)'\r')
                    ? Fail($"expected '$', got '{Printable(bytes[position])}'")
                    : bytes.Length - position > RequestLimits.LineMax
                        ? Fail("too big bulk count string")
                        : Suspend(batch, firstRange, itemStart - start, bytes.Length - itemStart + 1);
            }

            switch (ReadLength(bytes, ref position, out long length))
            {
                case LineParseStatus.NeedMore:
                    return Suspend(batch, firstRange, itemStart - start, bytes.Length - itemStart + 1);
                case LineParseStatus.TooLong:
                    return Fail("too big bulk count string");
                case LineParseStatus.NotANumber:
                    return Fail("invalid bulk length");
            }

            if (length < 0 || length > BulkLengthMax)
            {
                return Fail("invalid bulk length");
            }

            if (length > RequestLimits.UnauthenticatedBulkMax && Unauthenticated)
            {
                // Save the parser's position before failing. If an earlier request authenticates the client, parsing resumes at this argument, and the previous
                // arguments must not be read twice.
                Suspend(batch, firstRange, itemStart - start, position - itemStart);
                return Fail("unauthenticated bulk length", isOfUnauthenticated: true);
            }

            if (bytes.Length - position < length + 2)
            {
                // Let the caller receive the argument outside the receive buffer only if some of its data is still missing. That gains nothing if only the line
                // end is missing.
                if (bytes.Length - position < length)
                {
                    AwaitedLength = (int)length;
                    AwaitedOffset = position - start;
                }

                return Suspend(batch, firstRange, itemStart - start, position - itemStart + length + 2);
            }

            // If a request arrives in several reads, its arguments are collected in a separate list and added to the batch only when the request is complete.
            // Resuming the parse then needs no copying.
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

        if (_externalAddress == 0)
        {
            batch.AddRequest(firstRange, start, position - start);
        }
        else
        {
            batch.AddRequest(firstRange, start, rawLength: 0);
            batch.AddAddress(_externalAddress);
            _externalAddress = 0;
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

        if (!InlineCommandSplitter.Split(line, batch))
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
    private static LineParseStatus ReadLength(ReadOnlySpan<byte> bytes, ref int position, out long value)
    {
        // Fast path for short numbers, since nearly every RESP length has one to three digits: parse the digits and the line end in a single pass.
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
            return LineParseStatus.Number;
        }

        int length = bytes[position..].IndexOf((byte)'\r');
        if (length < 0)
        {
            return bytes.Length - position > RequestLimits.LineMax ? LineParseStatus.TooLong : LineParseStatus.NeedMore;
        }

        if (position + length + 2 > bytes.Length)
        {
            return LineParseStatus.NeedMore;
        }

        if (!DecimalNumber.TryParse(bytes.Slice(position + 1, length - 1), out value))
        {
            return LineParseStatus.NotANumber;
        }

        position += length + 2;
        return LineParseStatus.Number;
    }

    // Redis's error replies never contain line ends: it writes blanks instead.
    private static char Printable(byte value) => value is (byte)'\r' or (byte)'\n' ? ' ' : (char)value;

    private enum LineParseStatus
    {
        Number,
        NeedMore,
        TooLong,
        NotANumber,
    }
}
