using System.Text;
using AkkaKv.Commands.Handlers.Strings;
using AkkaKv.Definitions;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Bitmaps;

/// <summary>BITCOUNT and BITPOS.</summary>
/// <remarks>
/// For BITCOUNT and BITPOS, Redis 8 validates the range arguments before it looks up the key. Redis 7.0 looks up the key first, and ignores the range if the
/// key is missing.
/// </remarks>
internal static class BitRangeCommands
{
    /// <summary>BITCOUNT key [start [end [BYTE | BIT]]].</summary>
    public static void Count(CommandContext context)
    {
        BitmapRangeArguments range = default;
        bool rangeFirst = context.Settings.RepliesAsRedis8;
        if ((rangeFirst && !TryReadCountRange(context, out range)) || !context.TryReadString(context.Args[1], out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            context.Reply.Integer(0);
            return;
        }

        if (!rangeFirst && !TryReadCountRange(context, out range))
        {
            return;
        }

        ReadOnlySpan<byte> value = entry.StringValue;
        (long start, long end, bool inBits) = range;
        bool any = ByteRange.TryClamp(ref start, ref end, inBits ? value.Length * 8L : value.Length);
        (long first, long last) = ToBits(start, end, inBits);
        context.Reply.Integer(any ? BitRange.Count(value, first, last) : 0);
    }

    /// <summary>BITPOS key bit [start [end [BYTE | BIT]]].</summary>
    public static void Position(CommandContext context)
    {
        if (!context.TryReadInteger(2, out long wanted))
        {
            return;
        }

        if (wanted is not (0 or 1))
        {
            context.Reply.Error("ERR The bit argument must be 1 or 0."u8);
            return;
        }

        BitmapRangeArguments range = default;
        bool rangeFirst = context.Settings.RepliesAsRedis8;
        if ((rangeFirst && !TryReadPositionRange(context, out range)) || !context.TryReadString(context.Args[1], out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            // BITPOS treats a missing key as an endless run of zeros: the first 0 bit is at offset 0, and there is no 1 bit.
            context.Reply.Integer(wanted == 0 ? 0 : -1);
            return;
        }

        if (!rangeFirst && !TryReadPositionRange(context, out range))
        {
            return;
        }

        ReadOnlySpan<byte> value = entry.StringValue;
        (long start, long end, bool inBits) = range;
        if (!ByteRange.TryClampEach(ref start, ref end, inBits ? value.Length * 8L : value.Length))
        {
            context.Reply.Integer(-1);
            return;
        }

        (long first, long last) = ToBits(start, end, inBits);
        long found = BitRange.Find(value, wanted == 1, first, last);

        // If BITPOS has no end argument, the string is treated as padded with zero bits, so a search for a 0 bit always succeeds.
        bool hasEnd = context.Args.Count >= 5;
        context.Reply.Integer(found < 0 && wanted == 0 && !hasEnd ? value.Length * 8L : found);
    }

    private static bool TryReadCountRange(CommandContext context, out BitmapRangeArguments range)
    {
        range = default;
        int count = context.Args.Count;
        long start = 0;
        long end = -1;

        // Only Valkey accepts a range with a start but no end. It is refused at 8.8, where the errors are those of Redis 8.
        if (count > 5 || (count == 3 && (context.Settings.RepliesAsRedis8 || !DecimalNumber.TryParse(context.Args[2], out start))))
        {
            return context.Refuse(CommonErrorReplies.Syntax);
        }

        if (count >= 4 && (!context.TryReadInteger(2, out start) || !context.TryReadInteger(3, out end)))
        {
            return false;
        }

        // If both offsets are negative and start is greater than end, Redis 7.0 replies without validating the BYTE or BIT argument.
        bool inBits = false;
        bool ignoresUnit = start < 0 && end < 0 && start > end && !context.Settings.RepliesAsRedis8;
        if (!ignoresUnit && !TryParseUnit(context, 4, out inBits))
        {
            return false;
        }

        range = new BitmapRangeArguments(start, end, inBits);
        return true;
    }

    private static bool TryReadPositionRange(CommandContext context, out BitmapRangeArguments range)
    {
        range = default;
        int count = context.Args.Count;
        if (count > 6)
        {
            return context.Refuse(CommonErrorReplies.Syntax);
        }

        long start = 0;
        long end = -1;
        if ((count >= 4 && !context.TryReadInteger(3, out start))
            || !TryParseUnit(context, 5, out bool inBits)
            || (count >= 5 && !context.TryReadInteger(4, out end)))
        {
            return false;
        }

        range = new BitmapRangeArguments(start, end, inBits);
        return true;
    }

    private static (long First, long Last) ToBits(long start, long end, bool inBits) =>
        inBits ? (start, end) : (start * 8, end * 8 + 7);

    /// <summary>Parses the optional BYTE or BIT after start and end. On failure, writes the error and returns false.</summary>
    private static bool TryParseUnit(CommandContext context, int argument, out bool inBits)
    {
        inBits = false;
        if (context.Args.Count <= argument)
        {
            return true;
        }

        ReadOnlySpan<byte> word = context.Args[argument];
        inBits = Ascii.EqualsIgnoreCase(word, "BIT"u8);
        if (inBits || Ascii.EqualsIgnoreCase(word, "BYTE"u8))
        {
            return true;
        }

        return context.Refuse(CommonErrorReplies.Syntax);
    }

    private readonly record struct BitmapRangeArguments(long Start, long End, bool InBits);
}
