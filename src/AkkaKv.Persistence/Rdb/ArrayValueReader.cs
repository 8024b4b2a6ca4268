using System.Buffers.Text;
using AkkaKv.Keyspace.Values.Arrays;
using AkkaKv.Protocol;

namespace AkkaKv.Persistence.Rdb;

/// <summary>A sink that also takes arrays, each of which ends with <see cref="IRdbValueSink.EndValue"/>. Other sinks refuse them.</summary>
internal interface IArrayValueSink
{
    /// <summary>Begins an array of at least one element. <paramref name="next"/> is the index that ARINSERT writes next.</summary>
    void BeginArray(ReadOnlySpan<byte> key, ulong next, in RdbKeyMetadata facts);

    void OnArrayElement(ulong index, ReadOnlySpan<byte> value);
}

/// <summary>Reads the parts of an array, as <see cref="RdbValueReader"/> reads those of other types.</summary>
internal static class ArrayValueReader
{
    private const ulong IntegerTag = 1;
    private const ulong DoubleTag = 2;
    private const ulong ShortTextTag = 3;

    public static bool TryBegin(IArrayValueSink sink, scoped ReadOnlySpan<byte> key, in RdbKeyMetadata facts, ref RdbCursor cursor, out ulong count)
    {
        ulong lastInserted = 0;
        if (!cursor.TryNumber(out count) || !cursor.TryNumber(out var hasInserted) || (hasInserted == 1 && !cursor.TryNumber(out lastInserted)))
        {
            return false;
        }

        if (hasInserted > 1 || lastInserted > ArrayView.IndexMax)
        {
            throw new RdbRefusedException("an array with an impossible index for insertions");
        }

        if (count > 0)
        {
            sink.BeginArray(key, lastInserted + hasInserted, facts);
        }

        return true;
    }

    public static bool TryElement(IArrayValueSink sink, RdbStringReader strings, ref RdbCursor cursor)
    {
        if (!cursor.TryNumber(out var index) || !cursor.TryNumber(out var tag))
        {
            return false;
        }

        if (index > ArrayView.IndexMax || tag > ShortTextTag)
        {
            throw new RdbRefusedException($"an array with an element of the kind {tag} at the index {index}");
        }

        if (tag is IntegerTag or DoubleTag)
        {
            if (!cursor.TryInt64(out var bits))
            {
                return false;
            }

            Span<byte> text = stackalloc byte[ArrayFloatText.LengthMax];
            int length;
            if (tag == IntegerTag)
            {
                Utf8Formatter.TryFormat(bits, text, out length);
            }
            else
            {
                length = ArrayFloatText.Format(BitConverter.Int64BitsToDouble(bits), text);
            }

            sink.OnArrayElement(index, text[..length]);
            return true;
        }

        if (!strings.TryRead(ref cursor, out var value))
        {
            return false;
        }

        sink.OnArrayElement(index, value);
        return true;
    }
}

/// <summary>The text of an element that Redis stores as a double. It does so only if that gives back the text which the client sent.</summary>
public static class ArrayFloatText
{
    /// <summary>A buffer size that fits any such text.</summary>
    public const int LengthMax = ShortestDoubleFormatter.MaxLength + 2;

    /// <summary>Writes the shortest digits, with <c>.0</c> after a whole number, and returns the length.</summary>
    public static int Format(double value, Span<byte> text)
    {
        var length = ShortestDoubleFormatter.Format(value, text);
        if (text[..length].ContainsAny(".en"u8))
        {
            return length;
        }

        ".0"u8.CopyTo(text[length..]);
        return length + 2;
    }
}
