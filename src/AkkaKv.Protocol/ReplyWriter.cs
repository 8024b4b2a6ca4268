using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Runtime.CompilerServices;

namespace AkkaKv.Protocol;

/// <summary>
/// Writes replies into an <see cref="OutputBuffer"/>. With <see cref="RespVersion"/> 2 the types that only RESP3 has are written as Redis
/// writes them to such clients: a map as an array of twice as many items, a set or push as an array, a double or big number as a bulk string,
/// a boolean as 0 or 1, both nulls as -1 lengths.
/// </summary>
public sealed class ReplyWriter(OutputBuffer output)
{
    // The buffer space in bytes that suffices for any RESP item of bounded size, such as a 64-bit integer, or a double (24 characters) with its bulk string
    // header.
    private const int ItemMax = 64;

    // Redis searches only this many bytes for the end of an error code.
    private const int ErrorCodeLengthMax = 30;

    // Whole numbers of this magnitude or more need more than 17 digits, so they are not formatted as plain integers.
    private const double WholeLimit = 1e17;

    private byte[] _lastErrorCode = [];
    private int _lastErrorCodeLength;

    /// <summary>The buffer that receives the replies. The caller may replace it with another buffer between two replies.</summary>
    public OutputBuffer Output { get; set; } = output;

    /// <summary>The RESP version that the client chose with HELLO: 2 or 3.</summary>
    public int RespVersion { get; set; } = 2;

    /// <summary>Whether doubles have their shortest form, as since Redis 7.2, instead of 17 significant digits.</summary>
    public bool ShortestDoubles { get; set; }

    /// <summary>Whether replies are dropped instead of written (CLIENT REPLY OFF, the link from a master).</summary>
    public bool Muted { get; set; }

    /// <summary>Whether the reader is the other end of a channel, which takes <see cref="ErrorMarks"/> off.</summary>
    public bool MarksErrors { get; set; }

    /// <summary>How many error replies were written since the count was last set to 0; muted ones are counted too.</summary>
    public int ErrorCount { get; set; }

    /// <summary>
    /// The first word of the last error reply, such as <c>WRONGTYPE</c>. As in Redis, it is <c>ERR</c> if the error has only one word or that word is longer
    /// than 30 bytes. Empty before the first error.
    /// </summary>
    public ReadOnlySpan<byte> LastErrorCode => _lastErrorCode.AsSpan(0, _lastErrorCodeLength);

    /// <summary>Writes the reply <c>+OK</c>.</summary>
    public void Ok() => Literal("+OK\r\n"u8);

    /// <summary>Writes a simple string reply. <paramref name="text"/> must not contain line ends.</summary>
    public void SimpleString(ReadOnlySpan<byte> text) => Line((byte)'+', text);

    /// <summary>
    /// An error reply, its code first (<c>ERR …</c>). Line ends become blanks, because they would end the reply. Only an error that is a request's whole
    /// reply may have a <paramref name="kind"/>.
    /// </summary>
    public void Error(ReadOnlySpan<byte> text, ErrorKind kind = ErrorKind.None)
    {
        ErrorCount++;
        RememberCode(text);
        if (Muted)
        {
            return;
        }

        if (MarksErrors && kind != ErrorKind.None)
        {
            ErrorMarks.Write(Output, kind);
        }

        Output.Write("-"u8);
        ReadOnlySpan<byte> rest = text;
        while (!rest.IsEmpty)
        {
            int lineEnd = rest.IndexOfAny((byte)'\r', (byte)'\n');
            if (lineEnd < 0)
            {
                Output.Write(rest);
                break;
            }

            Output.Write(rest[..lineEnd]);
            Output.Write(" "u8);
            rest = rest[(lineEnd + 1)..];
        }

        Output.Write("\r\n"u8);
    }

    /// <summary>An error reply from text; each character is one byte (Latin-1), so that bytes of a request can be quoted unchanged.</summary>
    public void Error(string text, ErrorKind kind = ErrorKind.None)
    {
        byte[] rented = ArrayPool<byte>.Shared.Rent(text.Length);
        int length = System.Text.Encoding.Latin1.GetBytes(text, rented);
        Error(rented.AsSpan(0, length), kind);
        ArrayPool<byte>.Shared.Return(rented);
    }

    /// <summary>An error that is a request's whole reply.</summary>
    public void Error(TypedError error) => Error(error.Text, error.Kind);

    /// <summary>Writes a 64-bit integer reply.</summary>
    public void Integer(long value)
    {
        if ((ulong)value <= 1)
        {
            Literal(value == 0 ? ":0\r\n"u8 : ":1\r\n"u8);
            return;
        }

        Header((byte)':', value);
    }

    /// <summary>Writes a bulk string reply.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Bulk(ReadOnlySpan<byte> value)
    {
        if (Muted)
        {
            return;
        }

        if (value.Length > ShortBulkWriter.LengthMax || Output.TailWith(ShortBulkWriter.Room) is not { } tail)
        {
            AnyBulk(value);
            return;
        }

        Output.Advance(tail, ShortBulkWriter.Write(tail.Bytes.AsSpan(tail.End, ShortBulkWriter.Room), value));
    }

    /// <summary>
    /// Writes a bulk string reply without copying the value. Takes ownership of the value's memory, which the output buffer disposes of later.
    /// </summary>
    public void Bulk(IMemoryOwner<byte> value)
    {
        if (Muted)
        {
            value.Dispose();
            return;
        }

        Output.Advance(WriteHeader(Output.GetSpan(ItemMax), (byte)'$', value.Memory.Length));
        Output.Append(value);
        Output.Write("\r\n"u8);
    }

    /// <summary>Writes text as a bulk string reply, in UTF-8.</summary>
    public void Bulk(string text)
    {
        int length = System.Text.Encoding.UTF8.GetMaxByteCount(text.Length);
        if (length <= 256)
        {
            Span<byte> bytes = stackalloc byte[256];
            Bulk(bytes[..System.Text.Encoding.UTF8.GetBytes(text, bytes)]);
            return;
        }

        byte[] rented = ArrayPool<byte>.Shared.Rent(length);
        Bulk(rented.AsSpan(0, System.Text.Encoding.UTF8.GetBytes(text, rented)));
        ArrayPool<byte>.Shared.Return(rented);
    }

    /// <summary>A bulk string that holds the decimal digits of <paramref name="value"/>.</summary>
    public void BulkInteger(long value)
    {
        Span<byte> digits = stackalloc byte[DecimalNumber.MaxLength];
        Utf8Formatter.TryFormat(value, digits, out int length);
        Bulk(digits[..length]);
    }

    /// <summary>The null that stands for a missing string: <c>$-1</c>, in RESP3 <c>_</c>.</summary>
    public void NullBulk() => Literal(RespVersion == 2 ? "$-1\r\n"u8 : "_\r\n"u8);

    /// <summary>The null that stands for a missing array: <c>*-1</c>, in RESP3 <c>_</c>.</summary>
    public void NullArray() => Literal(RespVersion == 2 ? "*-1\r\n"u8 : "_\r\n"u8);

    /// <summary>Begins an array of <paramref name="count"/> replies.</summary>
    public void Array(long count) => Header((byte)'*', count);

    /// <summary>Begins a map of <paramref name="count"/> pairs: key, value, key, value.</summary>
    public void Map(long count) => AggregateHeader((byte)'%', count, itemsPerEntry: 2);

    /// <summary>Begins a set of <paramref name="count"/> replies.</summary>
    public void Set(long count) => AggregateHeader((byte)'~', count, itemsPerEntry: 1);

    /// <summary>Begins a RESP push message of <paramref name="count"/> items.</summary>
    public void Push(long count) => AggregateHeader((byte)'>', count, itemsPerEntry: 1);

    /// <summary>
    /// Begins an array reply whose length is not known yet: write the items, then call <see cref="EndArray"/>. This can waste up to one segment of the output
    /// buffer, so count the items first where that is cheap.
    /// </summary>
    public DeferredLengthReply BeginArray() => new(Muted ? null : Output.OpenGap());

    /// <summary>Completes the unfinished reply <paramref name="open"/> as a RESP array of <paramref name="count"/> items.</summary>
    public void EndArray(in DeferredLengthReply open, long count) => End(open, (byte)'*', count);

    /// <summary>Completes the unfinished reply <paramref name="open"/> as a RESP map of <paramref name="count"/> pairs.</summary>
    public void EndMap(in DeferredLengthReply open, long count) =>
        End(open, RespVersion == 2 ? (byte)'*' : (byte)'%', RespVersion == 2 ? count * 2 : count);

    /// <summary>Completes the unfinished reply <paramref name="open"/> as a RESP set of <paramref name="count"/> items.</summary>
    public void EndSet(in DeferredLengthReply open, long count) => End(open, RespVersion == 2 ? (byte)'*' : (byte)'~', count);

    /// <summary>
    /// Writes a double reply; in RESP2 a bulk string. It has 17 significant digits, like C's <c>%.17g</c>, unless <see cref="ShortestDoubles"/> is set.
    /// Infinities are written as <c>inf</c> and <c>-inf</c>.
    /// </summary>
    public void Double(double value)
    {
        Span<byte> text = stackalloc byte[32];
        int length = ShortestDoubles ? ShortestDoubleFormatter.Format(value, text) : FormatDouble(value, text);
        if (RespVersion == 2)
        {
            Bulk(text[..length]);
        }
        else
        {
            Line((byte)',', text[..length]);
        }
    }

    /// <summary>Writes a boolean reply; in RESP2 the integer 1 or 0.</summary>
    public void Boolean(bool value)
    {
        if (RespVersion == 2)
        {
            Integer(value ? 1 : 0);
        }
        else
        {
            Literal(value ? "#t\r\n"u8 : "#f\r\n"u8);
        }
    }

    /// <summary>Writes a RESP3 big number reply, given the integer's decimal digits; in RESP2 a bulk string.</summary>
    public void BigNumber(ReadOnlySpan<byte> digits)
    {
        if (RespVersion == 2)
        {
            Bulk(digits);
        }
        else
        {
            Line((byte)'(', digits);
        }
    }

    /// <summary>Writes a verbatim string reply with a three-letter format (<c>txt</c>, <c>mkd</c>); in RESP2 a bulk string without the format.</summary>
    public void Verbatim(ReadOnlySpan<byte> text, ReadOnlySpan<byte> format)
    {
        if (format.Length != 3)
        {
            throw new ArgumentException("A verbatim string's format has three letters.", nameof(format));
        }

        if (RespVersion == 2)
        {
            Bulk(text);
            return;
        }

        if (Muted)
        {
            return;
        }

        Header((byte)'=', text.Length + 4);
        Output.Write(format);
        Output.Write(":"u8);
        Output.Write(text);
        Output.Write("\r\n"u8);
    }

    /// <summary>Writes bytes that are already encoded as one or more complete replies.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Literal(ReadOnlySpan<byte> reply)
    {
        if (Muted)
        {
            return;
        }

        reply.CopyTo(Output.GetSpan(Math.Max(ItemMax, reply.Length)));
        Output.Advance(reply.Length);
    }

    /// <summary>Writes <paramref name="value"/> as Redis 7.0's replies do; returns the length. 32 bytes always suffice.</summary>
    public static int FormatDouble(double value, Span<byte> destination)
    {
        if (double.IsInfinity(value) || double.IsNaN(value))
        {
            ReadOnlySpan<byte> name = double.IsNaN(value) ? "nan"u8 : value > 0 ? "inf"u8 : "-inf"u8;
            name.CopyTo(destination);
            return name.Length;
        }

        // Fast path for whole numbers, by far the most common case. Negative zero keeps its sign.
        int length;
        if (Math.Abs(value) < WholeLimit && value == (long)value && (value != 0 || !double.IsNegative(value)))
        {
            Utf8Formatter.TryFormat((long)value, destination, out length);
        }
        else if ((length = FixedPointFormatter.FormatSignificant(value, destination)) == 0)
        {
            value.TryFormat(destination, out length, "g17", CultureInfo.InvariantCulture);
        }

        return length;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void AnyBulk(ReadOnlySpan<byte> value)
    {
        Span<byte> span = Output.GetSpan(ItemMax);
        int header = WriteHeader(span, (byte)'$', value.Length);
        if (span.Length >= header + value.Length + 2)
        {
            value.CopyTo(span[header..]);
            span[header + value.Length] = (byte)'\r';
            span[header + value.Length + 1] = (byte)'\n';
            Output.Advance(header + value.Length + 2);
            return;
        }

        Output.Advance(header);
        Output.Write(value);
        Output.Write("\r\n"u8);
    }

    private void RememberCode(ReadOnlySpan<byte> text)
    {
        if (_lastErrorCode.Length == 0)
        {
            _lastErrorCode = new byte[ErrorCodeLengthMax];
        }

        int length = text[..Math.Min(text.Length, ErrorCodeLengthMax + 1)].IndexOfAny(" \r\n"u8);
        ReadOnlySpan<byte> code = length < 0 ? "ERR"u8 : text[..length];
        code.CopyTo(_lastErrorCode);
        _lastErrorCodeLength = code.Length;
    }

    private void AggregateHeader(byte resp3Type, long count, int itemsPerEntry)
    {
        if (RespVersion == 2)
        {
            Header((byte)'*', count * itemsPerEntry);
        }
        else
        {
            Header(resp3Type, count);
        }
    }

    private void End(in DeferredLengthReply open, byte type, long count)
    {
        if (open.Gap is null)
        {
            return;
        }

        Span<byte> header = stackalloc byte[OutputBuffer.GapSize];
        Output.FillGap(open.Gap, header[..WriteHeader(header, type, count)]);
    }

    private void Line(byte type, ReadOnlySpan<byte> text)
    {
        if (Muted)
        {
            return;
        }

        Span<byte> span = Output.GetSpan(text.Length + 3);
        span[0] = type;
        text.CopyTo(span[1..]);
        span[text.Length + 1] = (byte)'\r';
        span[text.Length + 2] = (byte)'\n';
        Output.Advance(text.Length + 3);
    }

    private void Header(byte type, long number)
    {
        if (Muted)
        {
            return;
        }

        Output.Advance(WriteHeader(Output.GetSpan(ItemMax), type, number));
    }

    internal static int WriteHeader(Span<byte> span, byte type, long number)
    {
        span[0] = type;
        if ((ulong)number < 10)
        {
            span[1] = (byte)('0' + number);
            span[2] = (byte)'\r';
            span[3] = (byte)'\n';
            return 4;
        }

        if ((ulong)number < 100)
        {
            (uint tens, uint ones) = Math.DivRem((uint)number, 10);
            span[4] = (byte)'\n';
            span[3] = (byte)'\r';
            span[2] = (byte)('0' + ones);
            span[1] = (byte)('0' + tens);
            return 5;
        }

        Utf8Formatter.TryFormat(number, span[1..], out int digits);
        span[digits + 1] = (byte)'\r';
        span[digits + 2] = (byte)'\n';
        return digits + 3;
    }
}

/// <summary>An array, map or set reply whose length header is written later, once the number of items is known.</summary>
public readonly struct DeferredLengthReply
{
    internal DeferredLengthReply(OutputSegment? gap) => Gap = gap;

    internal OutputSegment? Gap { get; }
}
