using System.Buffers.Text;

namespace AkkaKv.Protocol;

/// <summary>
/// Parses RESP2 and RESP3 replies incrementally. It allocates only for bytes that have arrived, never for an announced length. Attributes are skipped.
/// </summary>
public sealed class ReplyReader
{
    /// <summary>
    /// The maximum nesting depth accepted in a RESP reply. It exceeds anything a node can send: a script's reply has up to 2,000 levels, and EXEC adds one.
    /// </summary>
    public const int DepthMax = 2048;

    private readonly Stack<PartiallyReadAggregateReply> _open = new();

    /// <summary>The longest string that is accepted, in bytes.</summary>
    public long BulkLengthMax { get; set; } = RequestLimits.BulkLengthDefaultMax;

    /// <summary>After <see cref="ParseStatus.Error"/>, describes how the reply violates the protocol.</summary>
    public string ErrorMessage { get; private set; } = "";

    /// <summary>
    /// Reads the next reply from <paramref name="position"/> and advances past the bytes used. With <see cref="ParseStatus.Ok"/>, <paramref name="value"/> is
    /// the reply. With <see cref="ParseStatus.NeedMore"/>, the bytes before the position may be dropped, and the next call must continue there.
    /// </summary>
    public ParseStatus Read(ReadOnlySpan<byte> bytes, ref int position, out RespValue value)
    {
        while (true)
        {
            ParseStatus status = ReadOne(bytes, ref position, out RespValue? current);
            if (status != ParseStatus.Ok)
            {
                value = RespValue.Null;
                return status;
            }

            while (current is not null)
            {
                if (_open.Count == 0)
                {
                    value = current;
                    return ParseStatus.Ok;
                }

                PartiallyReadAggregateReply frame = _open.Peek();
                frame.Items.Add(current);
                current = frame.Items.Count == frame.ItemCount ? Close(_open.Pop()) : null;
            }
        }
    }

    /// <summary>Reads one RESP item. The value is null if the item opens an aggregate, such as an array.</summary>
    private ParseStatus ReadOne(ReadOnlySpan<byte> bytes, ref int position, out RespValue? value)
    {
        value = null;
        int next = position;
        ParseStatus status = ReplyHeader.Read(bytes, ref next, out ReplyHeader header);
        if (status != ParseStatus.Ok)
        {
            return status == ParseStatus.Error ? Fail($"unexpected reply line beginning with byte {bytes[position]}") : status;
        }

        if (header.ItemCount > 0)
        {
            if (_open.Count == DepthMax)
            {
                return Fail("the reply is nested too deep");
            }

            _open.Push(new PartiallyReadAggregateReply(header.Type, header.ItemCount));
            position = next;
            return ParseStatus.Ok;
        }

        if (header.HasPayload && header.Number >= 0)
        {
            if (header.Number > BulkLengthMax)
            {
                return Fail("a string in the reply is too long");
            }

            int length = (int)header.Number;
            if (bytes.Length - next < (long)length + 2)
            {
                return ParseStatus.NeedMore;
            }

            if (bytes[next + length] != '\r' || bytes[next + length + 1] != '\n')
            {
                return Fail("a string in the reply does not end where its length says");
            }

            value = OfPayload(header.Type, bytes.Slice(next, length));
            next += length + 2;
        }
        else
        {
            value = OfLine(header, bytes.Slice(header.TextStart, header.TextLength));
            if (value is null && header.Type != '|')
            {
                return Fail($"unreadable value after '{(char)header.Type}' in the reply");
            }
        }

        position = next;
        return ParseStatus.Ok;
    }

    private static RespValue OfPayload(byte type, ReadOnlySpan<byte> payload) => type switch
    {
        (byte)'!' => RespValue.OfBytes(RespKind.Error, payload),
        (byte)'=' => RespValue.OfBytes(RespKind.Verbatim, payload.Length >= 4 && payload[3] == ':' ? payload[4..] : payload),
        _ => RespValue.OfBytes(RespKind.Bulk, payload),
    };

    private static RespValue? OfLine(in ReplyHeader header, ReadOnlySpan<byte> text)
    {
        switch (header.Type)
        {
            case (byte)'+':
                return RespValue.OfBytes(RespKind.SimpleString, text);
            case (byte)'-':
                return RespValue.OfBytes(RespKind.Error, text);
            case (byte)'(':
                return RespValue.OfBytes(RespKind.BigNumber, text);
            case (byte)':':
                return RespValue.OfInteger(RespKind.Integer, header.Number);
            case (byte)'#':
                return text.SequenceEqual("t"u8) || text.SequenceEqual("f"u8)
                    ? RespValue.OfInteger(RespKind.Boolean, text[0] == 't' ? 1 : 0)
                    : null;
            case (byte)',':
                return TryParseDouble(text, out double number) ? RespValue.OfDouble(number, text) : null;
            case (byte)'$' or (byte)'_':
                return RespValue.Null;
            case (byte)'*':
                return header.Number < 0 ? RespValue.Null : RespValue.OfItems(RespKind.Array, []);
            case (byte)'%':
                return RespValue.OfItems(RespKind.Map, []);
            case (byte)'~':
                return RespValue.OfItems(RespKind.Set, []);
            case (byte)'>':
                return RespValue.OfItems(RespKind.Push, []);
            default:
                return null;
        }
    }

    private static bool TryParseDouble(ReadOnlySpan<byte> text, out double value)
    {
        if (text.SequenceEqual("inf"u8) || text.SequenceEqual("-inf"u8))
        {
            value = text[0] == '-' ? double.NegativeInfinity : double.PositiveInfinity;
            return true;
        }

        if (text.SequenceEqual("nan"u8))
        {
            value = double.NaN;
            return true;
        }

        return Utf8Parser.TryParse(text, out value, out int used) && used == text.Length;
    }

    /// <summary>
    /// Converts a fully read RESP aggregate into a value. Returns null for a RESP3 attribute, which is skipped in favour of the reply that follows it.
    /// </summary>
    private static RespValue? Close(PartiallyReadAggregateReply frame) => frame.Type switch
    {
        (byte)'|' => null,
        (byte)'%' => RespValue.OfItems(RespKind.Map, [.. frame.Items]),
        (byte)'~' => RespValue.OfItems(RespKind.Set, [.. frame.Items]),
        (byte)'>' => RespValue.OfItems(RespKind.Push, [.. frame.Items]),
        _ => RespValue.OfItems(RespKind.Array, [.. frame.Items]),
    };

    private ParseStatus Fail(string what)
    {
        ErrorMessage = what;
        return ParseStatus.Error;
    }

    private sealed record PartiallyReadAggregateReply(byte Type, long ItemCount)
    {
        public List<RespValue> Items { get; } = [];
    }
}
