using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>
/// Trims a stream using consumer group options that Redis 7.0 does not have, and propagates the trim as equivalent XACK, XDEL and XTRIM commands.
/// </summary>
/// <remarks>A trim with ACKED that leaves a gap turns a max-deleted-entry-id of 0-0 into 0-1, because replicas get it as XDEL.</remarks>
internal ref struct ConsumerGroupAwareTrim : ITrimFilter
{
    private readonly CommandContext _context;
    private readonly StreamEditor _stream;
    private readonly PendingEntryDeletionPolicy _policy;
    private bool _hasKept;

    // The number of stream entries that the trim removed from the middle of the stream, that is, after an entry that it kept.
    private long _gapCount;
    private StreamId _lastGap;

    private ConsumerGroupAwareTrim(CommandContext context, in StreamEditor stream, PendingEntryDeletionPolicy policy)
    {
        _context = context;
        _stream = stream;
        _policy = policy;
    }

    /// <summary>Trims a stream, and returns the number of entries removed.</summary>
    public static long Run(CommandContext context, in StreamEditor stream, in TrimOptions options)
    {
        ConsumerGroupAwareTrim filter = new(context, stream, options.Policy);
        long deleted = options.Policy is PendingEntryDeletionPolicy.None or PendingEntryDeletionPolicy.Keep
            ? stream.Trim(options.Trim)
            : stream.Trim(options.Trim, ref filter);
        if (deleted > filter._gapCount)
        {
            context.PropagateInstead(4);
            context.PropagateArgument("XTRIM"u8);
            context.PropagateArgument(context.Args[1]);
            context.PropagateArgument("MAXLEN"u8);
            context.PropagateArgument(stream.View.Length);
        }

        if (filter._lastGap > stream.View.MaxDeletedId)
        {
            KeepMaxDeletedId(context, stream);
        }

        return deleted;
    }

    /// <inheritdoc/>
    public TrimDecision Decide(StreamId id)
    {
        if (_policy == PendingEntryDeletionPolicy.Delete)
        {
            _context.AcknowledgeEverywhere(_stream, id);
            return TrimDecision.Remove;
        }

        if (_stream.View.IsUnread(id))
        {
            return TrimDecision.Stop;
        }

        if (_stream.View.IsPending(id))
        {
            _hasKept = true;
            return TrimDecision.Keep;
        }

        if (_hasKept)
        {
            _gapCount++;
            _lastGap = id;
            _context.PropagateDeletion(id);
        }

        return TrimDecision.Remove;
    }

    /// <summary>
    /// Propagates an XSETID that resets the stream's largest deleted id, which a trim propagated as XDEL raises on replicas but not on the master. XSETID
    /// cannot set 0-0, so in that case master and replicas both use 0-1, which gives consumer groups the same lag.
    /// </summary>
    private static void KeepMaxDeletedId(CommandContext context, in StreamEditor stream)
    {
        StreamView view = stream.View;
        StreamId kept = view.MaxDeletedId == StreamId.Min ? new StreamId(0, 1) : view.MaxDeletedId;
        if (!context.IsReplicated)
        {
            stream.SetState(view.LastId, entriesAdded: null, kept);
        }

        context.PropagateInstead(5);
        context.PropagateArgument("XSETID"u8);
        context.PropagateArgument(context.Args[1]);
        context.PropagateId(view.LastId);
        context.PropagateArgument("MAXDELETEDID"u8);
        context.PropagateId(kept);
    }
}
