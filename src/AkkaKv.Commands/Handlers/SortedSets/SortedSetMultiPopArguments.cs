using AkkaKv.Definitions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.SortedSets;

/// <summary>The arguments of ZMPOP and BZMPOP: numkeys key [key ...] MIN|MAX [COUNT count].</summary>
/// <param name="FirstKey">The argument index of the first key.</param>
/// <param name="KeyCount">The number of sorted set keys in the request.</param>
/// <param name="FromTop">Whether the members with the highest scores are popped.</param>
/// <param name="Count">The number of members to pop.</param>
internal readonly record struct SortedSetMultiPopArguments(int FirstKey, int KeyCount, bool FromTop, long Count)
{
    /// <summary>Parses the arguments of ZMPOP or BZMPOP, starting at numkeys. On failure, writes the error.</summary>
    public static bool TryRead(CommandContext context, int numkeysIndex, out SortedSetMultiPopArguments request)
    {
        request = default;
        if (!DecimalNumber.TryParse(context.Args[numkeysIndex], out long keys) || keys < 1)
        {
            return context.Refuse("ERR numkeys should be greater than 0"u8);
        }

        long where = numkeysIndex + 1 + Math.Min(keys, context.Args.Count);
        if (where >= context.Args.Count || !TryReadEnd(context, (int)where, out bool fromTop))
        {
            return context.Refuse(CommonErrorReplies.Syntax);
        }

        long count = -1;
        for (int i = (int)where + 1; i < context.Args.Count; i += 2)
        {
            if (count != -1 || i + 1 == context.Args.Count || !context.IsWord(i, "COUNT"u8))
            {
                return context.Refuse(CommonErrorReplies.Syntax);
            }

            if (!DecimalNumber.TryParse(context.Args[i + 1], out count) || count < 1)
            {
                return context.Refuse("ERR count should be greater than 0"u8);
            }
        }

        request = new SortedSetMultiPopArguments(numkeysIndex + 1, (int)keys, fromTop, count == -1 ? 1 : count);
        return true;
    }

    private static bool TryReadEnd(CommandContext context, int index, out bool fromTop)
    {
        fromTop = context.IsWord(index, "MAX"u8);
        return fromTop || context.IsWord(index, "MIN"u8);
    }
}
