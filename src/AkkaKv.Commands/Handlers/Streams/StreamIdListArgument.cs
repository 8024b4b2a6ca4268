using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>A stream command's list of entry ids, given as IDS count id….</summary>
/// <param name="First">The argument index of the first entry id.</param>
/// <param name="Count">The number of entry ids in the list.</param>
internal readonly record struct StreamIdListArgument(int First, int Count)
{
    /// <summary>
    /// Parses the count that follows the IDS keyword at <paramref name="index"/>, and advances the index to the last id. On failure, writes
    /// <paramref name="badCount"/> or <paramref name="tooFewIds"/> as the error reply.
    /// </summary>
    public static bool TryRead(
        CommandContext context, ref int index, long countMax, ReadOnlySpan<byte> badCount, ReadOnlySpan<byte> tooFewIds, out StreamIdListArgument ids)
    {
        ids = default;
        if (!DecimalNumber.TryParse(context.Args[index + 1], out long count) || count < 1 || count > countMax)
        {
            return context.Refuse(badCount);
        }

        if (count > context.Args.Count - index - 2)
        {
            return context.Refuse(tooFewIds);
        }

        ids = new StreamIdListArgument(index + 2, (int)count);
        index += 1 + ids.Count;
        return true;
    }

    /// <summary>Whether all stream entry ids in the argument list are valid. If not, writes an error reply.</summary>
    public bool TryCheck(CommandContext context)
    {
        for (int i = First; i < First + Count; i++)
        {
            if (!context.TryReadId(i, out _))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The entry id at a position in the list. Call <see cref="TryCheck"/> first.</summary>
    public StreamId At(CommandContext context, int number)
    {
        StreamIdText.TryParse(context.Args[First + number], isStrict: true, 0, out StreamId id, out _);
        return id;
    }
}
