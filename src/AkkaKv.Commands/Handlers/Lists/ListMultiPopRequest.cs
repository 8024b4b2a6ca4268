using AkkaKv.Definitions;

namespace AkkaKv.Commands.Handlers.Lists;

/// <summary>The arguments that LMPOP and BLMPOP share: numkeys key… LEFT|RIGHT [COUNT n].</summary>
/// <param name="FirstKey">The argument index of the first key.</param>
/// <param name="KeyCount">The number of list keys in the request.</param>
/// <param name="End">The end of the list to pop from.</param>
/// <param name="Count">How many elements to take at most.</param>
internal readonly record struct ListMultiPopRequest(int FirstKey, int KeyCount, ListEnd End, long Count)
{
    /// <summary>Parses the arguments from <paramref name="index"/> on. On failure, writes the error and returns false.</summary>
    public static bool TryRead(CommandContext context, int index, out ListMultiPopRequest request)
    {
        request = default;
        if (!context.TryReadAtLeast(index, 1, "ERR numkeys should be greater than 0"u8, out long keyCount))
        {
            return false;
        }

        if (keyCount >= context.Args.Count - index - 1)
        {
            return context.Refuse(CommonErrorReplies.Syntax);
        }

        int position = index + (int)keyCount + 1;
        if (!context.TryReadListEnd(position, out ListEnd end))
        {
            return false;
        }

        long count = 1;
        bool hasCount = false;
        while (++position < context.Args.Count)
        {
            if (hasCount || position + 1 == context.Args.Count || !context.IsWord(position, "COUNT"u8))
            {
                return context.Refuse(CommonErrorReplies.Syntax);
            }

            hasCount = true;
            if (!context.TryReadAtLeast(++position, 1, "ERR count should be greater than 0"u8, out count))
            {
                return false;
            }
        }

        request = new ListMultiPopRequest(index + 1, (int)keyCount, end, count);
        return true;
    }
}
