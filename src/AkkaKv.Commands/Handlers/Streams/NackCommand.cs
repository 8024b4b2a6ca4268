using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>
/// XNACK key group SILENT | FAIL | FATAL IDS count id… [RETRYCOUNT n] [FORCE]: releases pending entries, so that any consumer can claim them at once.
/// </summary>
internal static class NackCommand
{
    public static void Execute(CommandContext context)
    {
        if (!context.TryFindGroup(out StreamEditor stream, out StreamGroup group, countsAsRead: false))
        {
            return;
        }

        bool isSilent = context.IsWord(3, "SILENT"u8);
        bool isFatal = context.IsWord(3, "FATAL"u8);
        if (!isSilent && !isFatal && !context.IsWord(3, "FAIL"u8))
        {
            context.Reply.Error("ERR mode must be SILENT, FAIL, or FATAL"u8);
            return;
        }

        if (!TryReadOptions(context, out StreamIdListArgument ids, out long? retryCount, out bool forces) || !ids.TryCheck(context))
        {
            return;
        }

        // A replicated XNACK FORCE of a single id is applied even if the stream has no such entry, because XNACK is propagated only if it took effect. An
        // imported stream receives its released pending entries this way, including those whose stream entries were deleted.
        bool isCopied = context.IsReplicated && ids.Count == 1;
        int nacked = 0;
        for (int i = 0; i < ids.Count; i++)
        {
            StreamId id = ids.At(context, i);
            PendingEntry pending = group.FindPending(id);
            if (pending.Exists || (forces && (isCopied || stream.View.Contains(id))))
            {
                long deliveries = pending.Exists ? pending.Deliveries : 0;
                stream.Groups.Nack(group, id, retryCount ?? (isFatal ? long.MaxValue : isSilent ? Math.Max(deliveries - 1, 0) : deliveries));
                nacked++;
            }
        }

        if (nacked > 0)
        {
            context.SignalChanged(nacked);
            context.Effects.Wake(context.Database, context.Args[1]);
        }

        context.Reply.Integer(nacked);
    }

    private static bool TryReadOptions(CommandContext context, out StreamIdListArgument ids, out long? retryCount, out bool forces)
    {
        ids = default;
        retryCount = null;
        forces = false;
        for (int i = 4; i < context.Args.Count; i++)
        {
            bool hasMore = i + 1 < context.Args.Count;
            if (hasMore && context.IsWord(i, "IDS"u8))
            {
                if (!StreamIdListArgument.TryRead(
                    context, ref i, int.MaxValue, "ERR numids must be a positive integer"u8, "ERR number of IDs doesn't match numids"u8, out ids))
                {
                    return false;
                }
            }
            else if (hasMore && context.IsWord(i, "RETRYCOUNT"u8))
            {
                if (!context.TryReadInteger(++i, out long count))
                {
                    return false;
                }

                if (count < 0)
                {
                    return context.Refuse("ERR Invalid RETRYCOUNT value, must be >= 0"u8);
                }

                retryCount = count;
            }
            else if (context.IsWord(i, "FORCE"u8))
            {
                forces = true;
            }
            else
            {
                return context.Refuse($"ERR Unrecognized XNACK option '{StreamReplies.Shown(context.Args[i])}'");
            }
        }

        if (ids.Count == 0)
        {
            context.Reply.Error("ERR syntax error, expected IDS keyword"u8);
        }

        return ids.Count > 0;
    }
}
