using AkkaKv.Definitions;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.SortedSets;

/// <summary>Parses sorted set scores and range bounds. Each TryRead method writes the error reply when it returns false.</summary>
/// <remarks>
/// Redis 8.8 or Valkey would drop a command with a number that is hexadecimal or empty, or has leading blanks or a zero byte. Such a command is propagated with
/// that number in decimal.
/// </remarks>
internal static class ScoreArguments
{
    private static ReadOnlySpan<byte> InvalidScoreRange => "ERR min or max is not a float"u8;

    private static ReadOnlySpan<byte> InvalidMemberRange => "ERR min or max not valid string range item"u8;

    /// <summary>Parses a floating-point argument: a score, increment, coordinate or distance.</summary>
    public static bool TryReadDouble(this CommandContext context, int index, out double value)
    {
        if (context.TryParseDouble(index, out value))
        {
            return true;
        }

        return context.Refuse(CommonErrorReplies.NotAFloat);
    }

    /// <summary>Parses a floating-point argument like <see cref="TryReadDouble"/>, but leaves the error reply to the caller.</summary>
    public static bool TryParseDouble(this CommandContext context, int index, out double value)
    {
        ReadOnlySpan<byte> text = context.Args[index];
        if (!DoubleReader.TryParse(text, out value))
        {
            return false;
        }

        RespellUnlessPortable(context, index, text, value);
        return true;
    }

    /// <summary>Parses a score range with bounds such as "1.5", "(1.5" or "-inf".</summary>
    public static bool TryReadScoreRange(this CommandContext context, int minIndex, int maxIndex, out ScoreRange range)
    {
        range = default;
        if (!TryReadLimit(context, minIndex, out double min, out bool withoutMin)
            || !TryReadLimit(context, maxIndex, out double max, out bool withoutMax))
        {
            return context.Refuse(InvalidScoreRange);
        }

        range = new ScoreRange(min, max, withoutMin, withoutMax);
        return true;
    }

    /// <summary>Parses a lexicographic range with bounds such as "[a", "(a", "-" or "+".</summary>
    public static bool TryReadMemberRange(this CommandContext context, int minIndex, int maxIndex, out LexMemberRange range)
    {
        if (TryReadLimit(context.Args[minIndex], out LexRangeLimit min) && TryReadLimit(context.Args[maxIndex], out LexRangeLimit max))
        {
            range = new LexMemberRange(min, max);
            return true;
        }

        range = default;
        return context.Refuse(InvalidMemberRange);
    }

    private static bool TryReadLimit(CommandContext context, int index, out double value, out bool excluded)
    {
        ReadOnlySpan<byte> text = context.Args[index];
        excluded = !text.IsEmpty && text[0] == '(';
        text = excluded ? text[1..] : text;
        if (!DoubleReader.TryParseLimit(text, out value))
        {
            return false;
        }

        RespellUnlessPortable(context, index, text, value);
        return true;
    }

    private static void RespellUnlessPortable(CommandContext context, int index, ReadOnlySpan<byte> text, double value)
    {
        if (!DoubleReader.IsPortable(text))
        {
            context.Effects.PropagateAsDecimal(index, value);
        }
    }

    private static bool TryReadLimit(ReadOnlySpan<byte> text, out LexRangeLimit limit)
    {
        limit = default;
        if (text.IsEmpty)
        {
            return false;
        }

        bool isAlone = text.Length == 1 || text[1] == 0;
        switch (text[0])
        {
            case (byte)'[':
                limit = LexRangeLimit.At(text[1..], excluded: false);
                return true;
            case (byte)'(':
                limit = LexRangeLimit.At(text[1..], excluded: true);
                return true;
            case (byte)'-' when isAlone:
                limit = LexRangeLimit.Lowest;
                return true;
            case (byte)'+' when isAlone:
                limit = LexRangeLimit.Highest;
                return true;
            default:
                return false;
        }
    }
}
