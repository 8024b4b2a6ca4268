using AkkaKv.Definitions;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>The options shared by XADD and XTRIM, MAXLEN | MINID [= | ~] threshold [LIMIT count], plus XADD's other options and its id.</summary>
internal struct TrimOptions
{
    // By default, an approximate stream trim removes at most as many entries as fit in this many stream nodes, and never more than DefaultEntriesMax.
    private const long DefaultNodes = 100;
    private const long DefaultEntries = 10_000;
    private const long DefaultEntriesMax = 1_000_000;

    /// <summary>The argument index of the MAXLEN or MINID threshold; 0 if the stream is not trimmed.</summary>
    public int ThresholdArgument;

    /// <summary>How the stream is trimmed: the MAXLEN or MINID strategy, its threshold, and the LIMIT.</summary>
    public StreamTrimOptions Trim;

    /// <summary>How trimming treats entries that consumer groups still need.</summary>
    public PendingEntryDeletionPolicy Policy;

    /// <summary>The argument index of the producer id in XADD's IDMP or IDMPAUTO option; 0 if there is none.</summary>
    public int ProducerArgument;

    /// <summary>
    /// Whether XADD has the IDMPAUTO option, which derives the idempotency id from the entry's fields. With IDMP, that id is instead the argument after the
    /// producer id.
    /// </summary>
    public bool DerivesIdempotentId;

    /// <summary>XADD's NOMKSTREAM: a missing stream is not created.</summary>
    public bool IsForExistingOnly;

    /// <summary>The argument index of XADD's entry id.</summary>
    public int IdArgument;

    /// <summary>The id that XADD was given, if one was.</summary>
    public StreamId Id;

    /// <summary>Whether XADD's id is "*", so that the server generates it.</summary>
    public bool IsAutomatic;

    /// <summary>Whether the entry id given to XADD includes an explicit sequence number.</summary>
    public bool HasSequence;

    /// <summary>Whether the stream is trimmed.</summary>
    public readonly bool Trims => ThresholdArgument > 0;

    /// <summary>Whether Redis 7.0 supports all options given to this XADD or XTRIM, so that the command can be propagated with them.</summary>
    public readonly bool IsKnownToRedis70 => Policy == PendingEntryDeletionPolicy.None && ProducerArgument == 0;

    /// <summary>Reads XADD's arguments up to the id; on failure the error is written.</summary>
    public static bool TryReadForAdd(CommandContext context, out TrimOptions options) => TryRead(context, isAdd: true, out options);

    /// <summary>Reads XTRIM's arguments; on failure the error is written.</summary>
    public static bool TryReadForTrim(CommandContext context, out TrimOptions options) => TryRead(context, isAdd: false, out options);

    private static bool TryRead(CommandContext context, bool isAdd, out TrimOptions options)
    {
        options = default;
        long? limit = null;
        int count = context.Args.Count;
        for (int i = 2; i < count; i++)
        {
            bool hasMore = i + 1 < count;
            if (isAdd && context.Args[i].SequenceEqual("*"u8))
            {
                options.IdArgument = i;
                options.IsAutomatic = true;
                break;
            }

            if (context.TryReadPolicy(i, ref options.Policy))
            {
                continue;
            }

            if (hasMore && (context.IsWord(i, "MAXLEN"u8) || context.IsWord(i, "MINID"u8)))
            {
                if (!options.TryReadThreshold(context, ref i))
                {
                    return false;
                }
            }
            else if (hasMore && context.IsWord(i, "LIMIT"u8))
            {
                if (!context.TryReadInteger(++i, out long given))
                {
                    return false;
                }

                if (given < 0)
                {
                    return context.Refuse("ERR The LIMIT argument must be >= 0."u8);
                }

                limit = given;
            }
            else if (isAdd && context.IsWord(i, "NOMKSTREAM"u8))
            {
                options.IsForExistingOnly = true;
            }
            else if (isAdd && ((hasMore && context.IsWord(i, "IDMPAUTO"u8)) || (i + 2 < count && context.IsWord(i, "IDMP"u8))))
            {
                if (!options.TryReadProducer(context, ref i))
                {
                    return false;
                }
            }
            else if (isAdd)
            {
                options.IdArgument = i;
                if (!context.TryReadNewId(i, out options.Id, out options.HasSequence))
                {
                    return false;
                }

                // A master may send IDMP or IDMPAUTO with an explicit id, because Redis propagates them with the id that it chose.
                if (options.ProducerArgument > 0 && !context.IsReplicated)
                {
                    return context.Refuse("ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs"u8);
                }

                break;
            }
            else
            {
                return context.Refuse(CommonErrorReplies.Syntax);
            }
        }

        return options.TryCheck(context, isAdd, limit);
    }

    private bool TryReadProducer(CommandContext context, ref int index)
    {
        if (ProducerArgument > 0)
        {
            return context.Refuse("ERR syntax error, IDMP/IDMPAUTO specified multiple times"u8);
        }

        DerivesIdempotentId = context.IsWord(index, "IDMPAUTO"u8);
        ProducerArgument = ++index;
        if (context.Args[index].IsEmpty)
        {
            return context.Refuse(DerivesIdempotentId
                ? "ERR syntax error, IDMPAUTO requires a non-empty producer ID"u8
                : "ERR syntax error, IDMP requires a non-empty producer ID"u8);
        }

        if (!DerivesIdempotentId && context.Args[++index].IsEmpty)
        {
            return context.Refuse("ERR syntax error, IDMP requires a non-empty idempotent ID"u8);
        }

        return true;
    }

    private bool TryReadThreshold(CommandContext context, ref int index)
    {
        if (Trims)
        {
            return context.Refuse("ERR syntax error, MAXLEN and MINID options at the same time are not compatible"u8);
        }

        bool isLength = context.IsWord(index, "MAXLEN"u8);
        bool isApproximate = false;
        if (index + 2 < context.Args.Count && context.Args[index + 1] is [(byte)'~'] or [(byte)'='])
        {
            isApproximate = context.Args[++index][0] == '~';
        }

        ThresholdArgument = ++index;
        if (!isLength)
        {
            bool isId = context.TryReadId(index, out StreamId minId);
            Trim = new StreamTrimOptions(null, minId, isApproximate, 0);
            return isId;
        }

        if (!context.TryReadInteger(index, out long maxLength))
        {
            return false;
        }

        if (maxLength < 0)
        {
            return context.Refuse("ERR The MAXLEN argument must be >= 0."u8);
        }

        Trim = new StreamTrimOptions(maxLength, default, isApproximate, 0);
        return true;
    }

    private bool TryCheck(CommandContext context, bool isAdd, long? limit)
    {
        if (limit > 0 && !Trims)
        {
            return context.Refuse("ERR syntax error, LIMIT cannot be used without specifying a trimming strategy"u8);
        }

        if (!isAdd && !Trims)
        {
            return context.Refuse("ERR syntax error, XTRIM must be called with a trimming strategy"u8);
        }

        // A replicated command gets no default LIMIT, because the master propagates exactly the stream trim that it performed.
        if (context.IsReplicated)
        {
            return true;
        }

        if (limit is not null && !Trim.IsApproximate)
        {
            return context.Refuse("ERR syntax error, LIMIT cannot be used without the special ~ option"u8);
        }

        if (Trim.IsApproximate)
        {
            Trim = Trim with { Limit = limit ?? DefaultLimit(context.Settings.Encodings.StreamNodeMaxEntries) };
        }

        return true;
    }

    private static long DefaultLimit(long nodeEntries) =>
        nodeEntries == 0 ? DefaultEntries : Math.Min(Math.Min(nodeEntries, DefaultEntriesMax) * DefaultNodes, DefaultEntriesMax);
}
