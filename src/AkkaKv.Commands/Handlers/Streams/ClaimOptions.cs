using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>The options after XCLAIM's ids.</summary>
internal struct ClaimOptions
{
    /// <summary>The index of XCLAIM's first option argument, which follows the last stream entry id.</summary>
    public int FirstOption;

    /// <summary>The delivery time to record for the claimed stream entries, in Unix milliseconds.</summary>
    public long DeliveredAtMs;

    /// <summary>The delivery count to set, or null to increment it.</summary>
    public long? Deliveries;

    /// <summary>FORCE: also claims entries that are not pending.</summary>
    public bool Forces;

    /// <summary>JUSTID: the reply has only the entries' ids, and their delivery counts are not incremented.</summary>
    public bool JustIds;

    /// <summary>LASTID: the group's last delivered id is raised to at least this.</summary>
    public StreamId LastId;

    /// <summary>
    /// Parses XCLAIM's entry ids and options, and replies with an error if they are invalid. The options start at the first argument that is not an id.
    /// </summary>
    public static bool TryRead(CommandContext context, out ClaimOptions options)
    {
        options = default;
        options.DeliveredAtMs = -1;
        int i = 5;
        while (i < context.Args.Count && StreamIdText.TryParse(context.Args[i], isStrict: true, 0, out _, out bool hasSequence) && hasSequence)
        {
            i++;
        }

        options.FirstOption = i;
        for (; i < context.Args.Count; i++)
        {
            if (!options.TryReadOne(context, ref i))
            {
                return false;
            }
        }

        if (options.DeliveredAtMs < 0 || options.DeliveredAtMs > context.NowMs)
        {
            options.DeliveredAtMs = context.NowMs;
        }

        return true;
    }

    private bool TryReadOne(CommandContext context, ref int index)
    {
        bool hasMore = index + 1 < context.Args.Count;
        if (context.IsWord(index, "FORCE"u8))
        {
            Forces = true;
            return true;
        }

        if (context.IsWord(index, "JUSTID"u8))
        {
            JustIds = true;
            return true;
        }

        if (hasMore && context.IsWord(index, "IDLE"u8))
        {
            bool isNumber = ClaimCommands.TryReadNumber(context, ++index, "ERR Invalid IDLE option argument for XCLAIM"u8, out long idle);
            DeliveredAtMs = unchecked(context.NowMs - idle);
            return isNumber;
        }

        if (hasMore && context.IsWord(index, "TIME"u8))
        {
            return ClaimCommands.TryReadNumber(context, ++index, "ERR Invalid TIME option argument for XCLAIM"u8, out DeliveredAtMs);
        }

        if (hasMore && context.IsWord(index, "RETRYCOUNT"u8))
        {
            bool isNumber = ClaimCommands.TryReadNumber(context, ++index, "ERR Invalid RETRYCOUNT option argument for XCLAIM"u8, out long count);
            Deliveries = count >= 0 ? count : null;
            return isNumber;
        }

        if (hasMore && context.IsWord(index, "LASTID"u8))
        {
            return context.TryReadId(++index, out LastId);
        }

        return context.Refuse($"ERR Unrecognized XCLAIM option '{StreamReplies.Shown(context.Args[index])}'");
    }
}
