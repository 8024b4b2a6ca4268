using System.Buffers.Text;
using System.Text;
using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Commands.Text;
using AkkaKv.Keyspace.Values.Arrays;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Arrays;

/// <summary>AROP key start end SUM | MIN | MAX | AND | OR | XOR | MATCH value | USED. Values that are no numbers count only for the last two.</summary>
internal static class ArrayAggregateCommand
{
    private static readonly string[] Names = Enum.GetNames<Operation>();

    private enum Operation
    {
        Sum,
        Min,
        Max,
        And,
        Or,
        Xor,
        Match,
        Used,
    }

    public static void Run(CommandContext context)
    {
        if (!context.TryReadIndex(2, out ulong start) || !context.TryReadIndex(3, out ulong end) || !TryReadOperation(context, out Operation operation)
            || !context.TryReadArray(out ArrayView array))
        {
            return;
        }

        ArrayEnumerator elements = array.Between(start, end);
        if (operation == Operation.Used)
        {
            long count = 0;
            while (elements.MoveNextLeaf(out ReadOnlySpan<ArrayElement> leaf))
            {
                count += leaf.Length;
            }

            context.Reply.Integer(count);
        }
        else if (operation == Operation.Match)
        {
            long count = 0;
            ReadOnlySpan<byte> wanted = context.Args[context.Args.Count - 1];
            while (elements.MoveNext())
            {
                count += elements.Value.SequenceEqual(wanted) ? 1 : 0;
            }

            context.Reply.Integer(count);
        }
        else if (operation >= Operation.And)
        {
            CombineBits(context.Reply, elements, operation);
        }
        else if (!TryCombineIntegers(context.Reply, elements, operation))
        {
            CombineNumbers(context.Reply, elements, operation);
        }
    }

    private static bool TryReadOperation(CommandContext context, out Operation operation)
    {
        int index = 0;
        while (index < Names.Length && !Ascii.EqualsIgnoreCase(context.Args[4], Names[index]))
        {
            index++;
        }

        operation = (Operation)index;
        return context.Require(index < Names.Length, "ERR unknown operation"u8) && (operation == Operation.Match
            ? context.Require(context.Args.Count == 6, "ERR MATCH requires a value argument"u8)
            : context.RequireArity(context.Args.Count == 5));
    }

    private static void CombineBits(ReplyWriter reply, ArrayEnumerator elements, Operation operation)
    {
        (long and, long or, long xor, bool hasResult) = (-1, 0, 0, false);
        while (elements.MoveNextLeaf(out ReadOnlySpan<ArrayElement> leaf))
        {
            foreach (ref readonly ArrayElement element in leaf)
            {
                if ((element.TryReadInteger(out long integer) ? integer : Truncate(element.Value)) is { } bits)
                {
                    (and, or, xor, hasResult) = (and & bits, or | bits, xor ^ bits, true);
                }
            }
        }

        if (hasResult)
        {
            reply.Integer(operation == Operation.And ? and : operation == Operation.Or ? or : xor);
        }
        else
        {
            reply.NullBulk();
        }
    }

    private static long? Truncate(ReadOnlySpan<byte> text) => TryParse(text, out ExtendedFloat number) && number.TryTruncate(out long bits) ? bits : null;

    /// <summary>The fast way for a range of integers whose result has at most 17 digits after each leaf. Returns false, without a reply, for others.</summary>
    private static bool TryCombineIntegers(ReplyWriter reply, ArrayEnumerator elements, Operation operation)
    {
        // The 64 numbers of a leaf cannot overflow a sum below this limit, and Redis adds them without rounding.
        const long Limit = 100_000_000_000_000_000;
        var numbers = new IntegerSummary();
        while (elements.MoveNextLeaf(out ReadOnlySpan<ArrayElement> leaf))
        {
            if (!numbers.TryAdd(leaf) || numbers.Min <= -Limit || numbers.Max >= Limit || (operation == Operation.Sum && Math.Abs(numbers.Sum) >= Limit))
            {
                return false;
            }
        }

        if (numbers.Min <= numbers.Max)
        {
            reply.BulkInteger(operation == Operation.Sum ? numbers.Sum : operation == Operation.Min ? numbers.Min : numbers.Max);
        }

        return numbers.Min <= numbers.Max;
    }

    private static void CombineNumbers(ReplyWriter reply, ArrayEnumerator elements, Operation operation)
    {
        ExtendedFloat? result = null;
        while (elements.MoveNext())
        {
            if (!TryParse(elements.Value, out ExtendedFloat number))
            {
                continue;
            }

            if (operation == Operation.Sum && result is { IsInfinite: true } sum && number.IsInfinite && sum.IsNegative != number.IsNegative)
            {
                reply.Bulk("nan"u8);
                return;
            }

            result = result is not { } before ? number : operation switch
            {
                Operation.Sum => before.IsInfinite ? before : number.IsInfinite ? number : before + number,
                Operation.Min => IsLess(number, before) ? number : before,
                _ => IsLess(before, number) ? number : before,
            };
        }

        if (result is { } total)
        {
            reply.Bulk(ExtendedFloatDigits.Format(total));
        }
        else
        {
            reply.NullBulk();
        }
    }

    private static bool IsLess(ExtendedFloat one, ExtendedFloat other) => one.IsInfinite || other.IsInfinite
        ? (one.IsInfinite ? one.IsNegative ? -1 : 1 : 0) < (other.IsInfinite ? other.IsNegative ? -1 : 1 : 0)
        : one.IsBelow(other);

    /// <summary>Redis stores some texts as doubles, and then calculates with the double instead of the more exact value of the text.</summary>
    private static bool TryParse(ReadOnlySpan<byte> text, out ExtendedFloat number)
    {
        const long TagBits = 3;
        Span<byte> stored = stackalloc byte[ArrayFloatText.LengthMax];
        if (text.Contains((byte)'.') && !text.ContainsAny((byte)'e', (byte)'E') && Utf8Parser.TryParse(text, out double value, out _)
            && double.IsNormal(value) && (BitConverter.DoubleToInt64Bits(value) & TagBits) == 0
            && text.SequenceEqual(stored[..ArrayFloatText.Format(value, stored)]))
        {
            int exponent = Math.ILogB(value) - 52;
            number = ExtendedFloat.Round(value < 0, (UInt128)(ulong)Math.ScaleB(Math.Abs(value), -exponent), exponent, more: false);
            return true;
        }

        return ExtendedFloatReader.TryParse(text, out number);
    }
}
