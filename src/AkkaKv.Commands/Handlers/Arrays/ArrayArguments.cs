using System.Buffers.Text;
using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Arrays;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Arrays;

/// <summary>Reads the keys and indexes of array commands, and writes indexes and values. A method that returns false has written the error.</summary>
internal static class ArrayArguments
{
    /// <summary>Reads the array at the command's key, which may be missing.</summary>
    public static bool TryReadArray(this CommandContext context, out ArrayView array)
    {
        bool isArray = context.TryRead(context.Args[1], DataType.Array, out KeyValueEntry entry);
        array = isArray ? new ArrayView(entry) : default;
        return isArray;
    }

    public static bool TryReadIndex(this CommandContext context, int position, out ulong index, ulong max = ArrayView.IndexMax) =>
        context.Require(TryParse(context.Args[position], out index) && index <= max, "ERR invalid array index"u8);

    /// <summary>Checks the indexes from the third argument on, so that a command fails before its first effect.</summary>
    public static bool AreIndexes(this CommandContext context, int step)
    {
        for (int position = 2; position < context.Args.Count; position += step)
        {
            if (!context.TryReadIndex(position, out _))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>An index that <see cref="AreIndexes"/> has checked.</summary>
    public static ulong IndexAt(this CommandContext context, int position) => TryParse(context.Args[position], out ulong index) ? index : 0;

    public static bool TryReadLimit(this CommandContext context, int position, out long limit) =>
        context.TryReadInteger(position, out limit) && context.Require(limit > 0, "ERR LIMIT must be positive"u8);

    /// <summary>Writes an index or a length. One beyond RESP's signed integers is a big number, which routers and scripts can read.</summary>
    public static void Index(this ReplyWriter reply, ulong index)
    {
        if (index <= long.MaxValue)
        {
            reply.Integer((long)index);
            return;
        }

        Span<byte> digits = stackalloc byte[DecimalNumber.MaxLength];
        Utf8Formatter.TryFormat(index, digits, out int length);
        reply.BigNumber(digits[..length]);
    }

    public static void ValueAt(this ReplyWriter reply, in ArrayView array, ulong index)
    {
        if (array.TryGet(index, out ArrayElement element))
        {
            reply.Value(element);
        }
        else
        {
            reply.NullBulk();
        }
    }

    public static void Value(this ReplyWriter reply, ArrayElement element) => reply.Bulk(element.ToText(stackalloc byte[ArrayElement.BufferLength]));

    /// <summary>As in Redis, an index may have blanks, a sign and zeros before it.</summary>
    private static bool TryParse(ReadOnlySpan<byte> text, out ulong index)
    {
        if (Utf8Parser.TryParse(text, out index, out int length) && length == text.Length)
        {
            return true;
        }

        text = text.TrimStart(" \t\n\v\f\r"u8);
        ReadOnlySpan<byte> digits = text is [(byte)'+' or (byte)'-', .. var rest] ? rest : text;
        return Utf8Parser.TryParse(digits, out index, out length) && length == digits.Length && (index == 0 || text[0] != '-');
    }
}
