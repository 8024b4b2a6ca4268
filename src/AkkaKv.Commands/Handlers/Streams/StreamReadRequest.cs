using AkkaKv.Definitions;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>The arguments of XREAD and XREADGROUP: [GROUP group consumer] [COUNT n] [BLOCK ms] [CLAIM ms] [NOACK] STREAMS key… id….</summary>
internal struct StreamReadRequest
{
    /// <summary>Whether the request is XREADGROUP rather than XREAD.</summary>
    public bool IsForGroup;

    /// <summary>The argument index of the group's name, which the consumer's name follows; 0 if there is none.</summary>
    public int GroupArgument;

    /// <summary>The maximum number of entries per stream; 0 for all.</summary>
    public long Count;

    /// <summary>Whether XREAD or XREADGROUP blocks if there are no entries to return.</summary>
    public bool Waits;

    /// <summary>The deadline for blocking, in Unix milliseconds.</summary>
    public long DeadlineMs;

    /// <summary>NOACK: delivered entries count as acknowledged.</summary>
    public bool NoAck;

    /// <summary>Whether XREADGROUP has the CLAIM option, which claims idle pending entries before it reads new ones.</summary>
    public bool Claims;

    /// <summary>The minimum time, in milliseconds, that a pending stream entry must have been idle for XREADGROUP's CLAIM option to claim it.</summary>
    public long MinIdleMs;

    /// <summary>The argument index of the first stream key.</summary>
    public int FirstKey;

    /// <summary>The number of stream keys in the XREAD or XREADGROUP request, which equals the number of ids.</summary>
    public int KeyCount;

    /// <summary>Parses all arguments of XREAD or XREADGROUP except the stream ids. On failure, writes the error reply and returns false.</summary>
    public static bool TryRead(CommandContext context, bool isForGroup, out StreamReadRequest request)
    {
        request = new StreamReadRequest { IsForGroup = isForGroup };
        for (int i = 1; i < context.Args.Count && request.FirstKey == 0; i++)
        {
            if (!request.TryReadOption(context, ref i))
            {
                return false;
            }
        }

        if (request.FirstKey == 0)
        {
            return context.Refuse(CommonErrorReplies.Syntax);
        }

        if (isForGroup && request.GroupArgument == 0)
        {
            return context.Refuse("ERR Missing GROUP option for XREADGROUP"u8);
        }

        return true;
    }

    /// <summary>
    /// Parses, for each stream, the id after which reading starts; <see cref="StreamId.Max"/> stands for the entries not yet delivered to the consumer group.
    /// On failure, writes the error reply.
    /// </summary>
    /// <param name="context">The running XREAD or XREADGROUP command.</param>
    /// <param name="ids">Receives the start id for each stream.</param>
    /// <param name="hasWaited">Whether the request was blocked, so that its ids were parsed before and <c>$</c> keeps its earlier meaning.</param>
    public readonly bool TryReadIds(CommandContext context, Span<StreamId> ids, bool hasWaited = false)
    {
        for (int i = 0; i < KeyCount; i++)
        {
            if (!context.TryRead(context.Args[FirstKey + i], DataType.Stream, out KeyValueEntry entry) || !TryReadId(context, i, entry, out StreamId id))
            {
                return false;
            }

            ids[i] = hasWaited && IsText(context.Args[FirstKey + KeyCount + i], "$"u8) ? ids[i] : id;
        }

        return true;
    }

    /// <summary>Whether any requested id is <c>+</c>, which asks for a stream's last entry.</summary>
    public readonly bool AsksForLastEntry(CommandContext context)
    {
        for (int i = FirstKey + KeyCount; i < context.Args.Count; i++)
        {
            if (IsText(context.Args[i], "+"u8))
            {
                return true;
            }
        }

        return false;
    }

    private readonly bool TryReadId(CommandContext context, int number, KeyValueEntry entry, out StreamId id)
    {
        int argument = FirstKey + KeyCount + number;
        ReadOnlySpan<byte> key = context.Args[FirstKey + number];
        id = StreamId.Max;
        if (IsForGroup && (!entry.Exists || !context.Database.ReadStream(entry).FindGroup(context.Args[GroupArgument]).Exists))
        {
            context.Reply.Error(
                $"NOGROUP No such key '{StreamReplies.Shown(key)}' or consumer group '{StreamReplies.Shown(context.Args[GroupArgument])}' in XREADGROUP with "
                    + $"GROUP option");
            return false;
        }

        if (IsText(context.Args[argument], "$"u8))
        {
            id = entry.Exists ? context.Database.ReadStream(entry).LastId : StreamId.Min;
            if (IsForGroup)
            {
                context.Reply.Error("ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a "u8
                    + "proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set."u8);
            }

            return !IsForGroup;
        }

        if (IsText(context.Args[argument], "+"u8) && (!IsForGroup || context.Settings.RepliesAsRedis8))
        {
            id = entry.Exists && context.Database.ReadStream(entry).LastPresentId.TryPrevious(out StreamId previous) ? previous : StreamId.Min;
            return !IsForGroup
                || context.Refuse("ERR The + ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a "u8
                    + "proper ID, or use the > ID to get new messages. The + ID would just return an empty result set."u8);
        }

        if (IsText(context.Args[argument], ">"u8))
        {
            if (!IsForGroup)
            {
                context.Reply.Error("ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option."u8);
            }

            return IsForGroup;
        }

        return context.TryReadId(argument, out id);
    }

    private bool TryReadOption(CommandContext context, ref int index)
    {
        int left = context.Args.Count - index - 1;
        if (left > 0 && context.IsWord(index, "BLOCK"u8))
        {
            // In a script, other blocking commands just do not block, but Redis 7.0 refuses XREAD and XREADGROUP with BLOCK.
            if (context.IsInScript && !context.Settings.RepliesAsRedis8)
            {
                return context.Refuse($"ERR {CommonErrorReplies.Shown(context.Args[0])} command is not allowed with BLOCK option from scripts");
            }

            Waits = true;
            return context.TryReadTimeoutMilliseconds(++index, out DeadlineMs);
        }

        if (left > 0 && context.IsWord(index, "CLAIM"u8) && (IsForGroup || context.Settings.RepliesAsRedis8))
        {
            Claims = true;
            return IsForGroup
                ? ClaimCommands.TryReadNumber(context, ++index, "ERR min-idle-time is not an integer or out of range"u8, out MinIdleMs)
                    && (MinIdleMs >= 0 || context.Refuse("ERR min-idle-time must be a positive integer"u8))
                : context.Refuse("ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead."u8);
        }

        if (left > 0 && context.IsWord(index, "COUNT"u8))
        {
            bool isNumber = context.TryReadInteger(++index, out Count);
            Count = Math.Max(Count, 0);
            return isNumber;
        }

        if (left > 0 && context.IsWord(index, "STREAMS"u8))
        {
            FirstKey = index + 1;
            KeyCount = left / 2;
            if (left % 2 == 0)
            {
                return true;
            }

            ReadOnlySpan<byte> error = !context.Settings.RepliesAsRedis8
                ? "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified."u8
                : IsForGroup ? "ERR Unbalanced 'xreadgroup' list of streams: for each stream key an ID or '>' must be specified."u8
                : "ERR Unbalanced 'xread' list of streams: for each stream key an ID, '+', or '$' must be specified."u8;
            return context.Refuse(error);
        }

        if (left > 1 && context.IsWord(index, "GROUP"u8))
        {
            GroupArgument = index + 1;
            index += 2;
            return IsForGroup || context.Refuse("ERR The GROUP option is only supported by XREADGROUP. You called XREAD instead."u8);
        }

        if (context.IsWord(index, "NOACK"u8))
        {
            NoAck = true;
            return IsForGroup || context.Refuse("ERR The NOACK option is only supported by XREADGROUP. You called XREAD instead."u8);
        }

        return context.Refuse(CommonErrorReplies.Syntax);
    }

    private static bool IsText(ReadOnlySpan<byte> argument, ReadOnlySpan<byte> text) =>
        argument.StartsWith(text) && (argument.Length == 1 || argument[1] == 0);
}
