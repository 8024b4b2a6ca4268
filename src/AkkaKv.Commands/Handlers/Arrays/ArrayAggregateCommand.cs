using System.Text;
using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Commands.Text;
using AkkaKv.Keyspace.Values.Arrays;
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
            context.Reply.Integer(ArrayElement.Count(elements, context.Args[^1]));
        }
        else if (operation >= Operation.And)
        {
            CombineBits(context.Reply, elements, operation);
        }
        else
        {
            CombineNumbers(context.Reply, elements, operation, isReverse: start > end);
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
            if (IntegerSummary.TryOf(leaf, out IntegerSummary integers) || TrySummariseBits(leaf, out integers))
            {
                (and, or, xor, hasResult) = (and & integers.And, or | integers.Or, xor ^ integers.Xor, true);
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

    private static bool TrySummariseBits(ReadOnlySpan<ArrayElement> leaf, out IntegerSummary summary)
    {
        (long and, long or, long xor, bool hasResult) = (-1, 0, 0, false);
        foreach (ArrayElement element in leaf)
        {
            if (ArrayNumbers.Truncate(element) is { } bits)
            {
                (and, or, xor, hasResult) = (and & bits, or | bits, xor ^ bits, true);
            }
        }

        summary = new IntegerSummary { And = and, Or = or, Xor = xor };
        return hasResult;
    }

    private static void CombineNumbers(ReplyWriter reply, ArrayEnumerator elements, Operation operation, bool isReverse)
    {
        // Redis writes a number with more digits in scientific notation.
        const long PlainLimit = 100_000_000_000_000_000;
        long? integer = CombineIntegers(ref elements, operation, out ReadOnlySpan<ArrayElement> leaf);
        if (leaf.IsEmpty && integer is > -PlainLimit and < PlainLimit)
        {
            reply.BulkInteger(integer.Value);
            return;
        }

        ExtendedFloat? result = integer is null ? null : ArrayNumbers.Of(integer.Value);
        for (bool hasLeaf = !leaf.IsEmpty; hasLeaf; hasLeaf = elements.MoveNextLeaf(out leaf))
        {
            if (!TryCombineLeaf(ref result, leaf, operation, isReverse))
            {
                reply.Bulk("nan"u8);
                return;
            }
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

    /// <summary>Combines the first leaves, as long as they have only integers that Redis adds without rounding.</summary>
    /// <param name="elements">The range.</param>
    /// <param name="operation">SUM, MIN or MAX.</param>
    /// <param name="leaf">The first leaf that is left; empty if there is none.</param>
    private static long? CombineIntegers(ref ArrayEnumerator elements, Operation operation, out ReadOnlySpan<ArrayElement> leaf)
    {
        // The 64 numbers of a leaf cannot overflow a sum within these limits.
        const long SumLimit = 1L << 62, NumberLimit = SumLimit / 64;
        long? result = null;
        while (elements.MoveNextLeaf(out leaf) && IntegerSummary.TryOf(leaf, out IntegerSummary integers)
            && (operation != Operation.Sum || (integers is { Min: > -NumberLimit, Max: < NumberLimit } && Math.Abs(result ?? 0) < SumLimit)))
        {
            result = operation == Operation.Sum ? (result ?? 0) + integers.Sum
                : operation == Operation.Min ? Math.Min(result ?? long.MaxValue, integers.Min)
                : Math.Max(result ?? long.MinValue, integers.Max);
        }

        return result;
    }

    /// <summary>Takes the elements in the order of the range, on which a rounded sum depends. Returns false if opposite infinities are added.</summary>
    private static bool TryCombineLeaf(ref ExtendedFloat? result, ReadOnlySpan<ArrayElement> leaf, Operation operation, bool isReverse)
    {
        leaf = operation == Operation.Sum ? leaf : ArrayNumbers.NarrowToExtreme(leaf, isMin: operation == Operation.Min);
        (int at, int step) = isReverse ? (leaf.Length - 1, -1) : (0, 1);
        for (; (uint)at < leaf.Length; at += step)
        {
            if (operation == Operation.Sum && result is { } start && leaf[at] is { IsInteger: true } or { IsBinaryFraction: true })
            {
                result = ArrayNumbers.AddExact(start, leaf, ref at, step);
            }

            if ((uint)at >= leaf.Length || ArrayNumbers.Read(leaf[at]) is not { } number)
            {
                continue;
            }

            if (operation == Operation.Sum && result is { IsInfinite: true } sum && number.IsInfinite && sum.IsNegative != number.IsNegative)
            {
                return false;
            }

            result = result is not { } before ? number : operation switch
            {
                Operation.Sum => before + number,
                Operation.Min => number.IsBelow(before) ? number : before,
                _ => before.IsBelow(number) ? number : before,
            };
        }

        return true;
    }
}
