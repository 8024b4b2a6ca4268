using System.Buffers.Text;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Unicode;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>Writes samples and labels as RedisTimeSeries does.</summary>
internal static class SampleReplies
{
    private const int TextLengthMax = 40;

    /// <summary>.NET writes a number from here on with an exponent.</summary>
    private const double PlainMax = 1e15;

    /// <summary>Writes a value's shortest digits: a double in RESP3, and in RESP2 a simple string such as <c>2.5</c> or <c>1E-1</c>.</summary>
    public static void SampleValue(this ReplyWriter reply, double value)
    {
        Span<byte> text = stackalloc byte[TextLengthMax];
        reply.Literal(text[..Encode(value, reply.RespVersion, text)]);
    }

    /// <summary>Writes a sample, or an empty array if there is none.</summary>
    public static void OneSample(this ReplyWriter reply, Sample? sample)
    {
        reply.Array(sample is null ? 0 : 2);
        if (sample is var (time, value))
        {
            reply.Integer(time);
            reply.SampleValue(value);
        }
    }

    public static void Rows(this ReplyWriter reply, SampleRows rows)
    {
        reply.Array(rows.Count);
        reply.RowItems(rows);
    }

    /// <summary>Writes rows without the header of their array. A value that repeats in its column, as in empty buckets, is formatted once.</summary>
    public static void RowItems(this ReplyWriter reply, SampleRows rows)
    {
        int width = rows.Width;
        int nextRepeat = 0;
        Span<byte> texts = stackalloc byte[width * TextLengthMax];
        Span<int> lengths = stackalloc int[width];
        for (int row = 0; row < rows.StoredCount; row++)
        {
            reply.Array(1 + width);
            reply.Integer(rows.Times[row]);
            for (int column = 0; column < width; column++)
            {
                int at = (row * width) + column;
                Span<byte> text = texts.Slice(column * TextLengthMax, TextLengthMax);
                if (row == 0 || BitConverter.DoubleToInt64Bits(rows.Values[at]) != BitConverter.DoubleToInt64Bits(rows.Values[at - width]))
                {
                    lengths[column] = Encode(rows.Values[at], reply.RespVersion, text);
                }

                reply.Literal(text[..lengths[column]]);
            }

            if (rows.RepeatsOf(row, ref nextRepeat) is { Count: > 0 } repeats && !reply.Muted)
            {
                WriteRepeats(reply.Output, rows.Times[row], repeats, texts, lengths);
            }
        }
    }

    public static void Labels(this ReplyWriter reply, LabelSet labels)
    {
        reply.BeginNamedItems(labels.Count);
        while (labels.MoveNext())
        {
            reply.NamedItem(labels.Name, fields: 1);
            reply.Bulk(labels.Value);
        }
    }

    /// <summary>Begins a map, which in RESP2 is an array with one array for each item.</summary>
    public static void BeginNamedItems(this ReplyWriter reply, int count)
    {
        if (reply.RespVersion == 2)
        {
            reply.Array(count);
        }
        else
        {
            reply.Map(count);
        }
    }

    /// <summary>Begins an item of <see cref="BeginNamedItems"/>. In RESP3, several fields form an array of their own.</summary>
    public static void NamedItem(this ReplyWriter reply, ReadOnlySpan<byte> name, int fields)
    {
        if (reply.RespVersion == 2)
        {
            reply.Array(1 + fields);
        }

        reply.Bulk(name);
        if (reply.RespVersion != 2 && fields > 1)
        {
            reply.Array(fields);
        }
    }

    /// <summary>Writes rows that differ only in their times, by changing the digits in one encoded row.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void WriteRepeats(OutputBuffer output, long time, RepeatedRows repeats, ReadOnlySpan<byte> texts, ReadOnlySpan<int> lengths)
    {
        Span<byte> row = stackalloc byte[texts.Length + TextLengthMax];
        Utf8.TryWrite(row, CultureInfo.InvariantCulture, $"*{1 + lengths.Length}\r\n:", out int timeAt);
        int digitCount = 0;
        int length = 0;
        for (long left = repeats.Count; left > 0; left--)
        {
            time += repeats.StepMs;
            Utf8Formatter.TryFormat(time, row[timeAt..], out int written);
            if (written != digitCount)
            {
                digitCount = written;
                "\r\n"u8.CopyTo(row[(timeAt + digitCount)..]);
                length = timeAt + digitCount + 2;
                for (int column = 0; column < lengths.Length; column++)
                {
                    texts.Slice(column * TextLengthMax, lengths[column]).CopyTo(row[length..]);
                    length += lengths[column];
                }
            }

            output.Write(row[..length]);
        }
    }

    private static int Encode(double value, int respVersion, Span<byte> text)
    {
        text[0] = (byte)(respVersion == 2 ? '+' : ',');
        int end = 1 + (respVersion == 2 ? Format(value, text[1..]) : ShortestDoubleFormatter.Format(double.IsNaN(value) ? Math.Abs(value) : value, text[1..]));
        "\r\n"u8.CopyTo(text[end..]);
        return end + 2;
    }

    private static int Format(double value, Span<byte> text)
    {
        if (double.IsNaN(value))
        {
            "NaN"u8.CopyTo(text);
            return "NaN"u8.Length;
        }

        if (value == 0 || double.IsInfinity(value))
        {
            return ShortestDoubleFormatter.FormatDigits(value, text);
        }

        int length;
        if (Math.Abs(value) < PlainMax && value == (long)value)
        {
            Utf8Formatter.TryFormat((long)value, text, out length);
            return length;
        }

        value.TryFormat(text, out length, provider: CultureInfo.InvariantCulture);
        int sign = value < 0 ? 1 : 0;
        return Math.Abs(value) is >= 1 and < PlainMax ? length : sign + ToScientific(text[sign..], length - sign);
    }

    /// <summary>Rewrites a positive number, such as <c>0.015</c> or <c>1.5E-07</c>, with one digit before the point and the shortest exponent.</summary>
    private static int ToScientific(Span<byte> text, int length)
    {
        int exponent = 0;
        if (text[..length].IndexOf((byte)'E') is >= 0 and int mark)
        {
            exponent = int.Parse(text[(mark + 1)..length], CultureInfo.InvariantCulture);
            length = mark;
        }

        Span<byte> digits = stackalloc byte[TextLengthMax];
        (int count, int point) = (0, text[..length].IndexOf((byte)'.'));
        exponent += (point < 0 ? length : point) - 1;
        foreach (byte digit in text[..length])
        {
            if (digit == '0' && count == 0)
            {
                exponent--;
            }
            else if (digit != '.')
            {
                digits[count++] = digit;
            }
        }

        digits = digits[..count].TrimEnd((byte)'0');
        (text[0], text[1]) = (digits[0], (byte)'.');
        digits[1..].CopyTo(text[2..]);
        length = digits.Length == 1 ? 1 : digits.Length + 1;
        text[length++] = (byte)'E';
        Utf8Formatter.TryFormat(exponent, text[length..], out int written);
        return length + written;
    }
}
