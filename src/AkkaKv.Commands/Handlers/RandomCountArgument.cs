using AkkaKv.Definitions;

namespace AkkaKv.Commands.Handlers;

/// <summary>The count argument of SRANDMEMBER, HRANDFIELD and ZRANDMEMBER. A negative count draws exactly that many elements, with repetition.</summary>
internal static class RandomCountArgument
{
    // The most random elements that a negative count may request. Redis has no limit, so a huge count fills its memory and blocks other clients.
    private const long RepetitionsMax = 1 << 24;

    /// <summary>Parses the count argument of a command such as SRANDMEMBER. On failure, writes the error reply and returns false.</summary>
    public static bool TryRead(CommandContext context, out long count)
    {
        if (!context.TryReadInteger(2, out count))
        {
            return false;
        }

        if (count == long.MinValue)
        {
            return context.Refuse("ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807"u8);
        }

        return true;
    }

    /// <summary>Reads the count and the optional keyword after it, such as WITHVALUES. On failure the error is written.</summary>
    public static bool TryRead(CommandContext context, ReadOnlySpan<byte> word, out long count, out bool hasWord)
    {
        hasWord = context.Args.Count > 3;
        if (!TryRead(context, out count))
        {
            return false;
        }

        if (context.Args.Count > 4 || (hasWord && !context.IsWord(3, word)))
        {
            return context.Refuse(CommonErrorReplies.Syntax);
        }

        if (hasWord && count is < -(long.MaxValue / 2) or > long.MaxValue / 2)
        {
            return context.Refuse("ERR value is out of range"u8);
        }

        return true;
    }

    /// <summary>If a negative count asks for more random elements than the limit allows, writes the error reply and returns true.</summary>
    public static bool RefuseRepetitions(CommandContext context, long count)
    {
        if (count >= -RepetitionsMax)
        {
            return false;
        }

        context.Reply.Error($"ERR value is out of range, value must between {-RepetitionsMax} and {long.MaxValue}");
        return true;
    }
}
