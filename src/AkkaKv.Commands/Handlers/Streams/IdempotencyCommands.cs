using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>Implements the stream commands XCFGSET and XIDMPRECORD, and the deduplication ids by which XADD recognizes a producer's retry.</summary>
/// <remarks>Each node removes expired XADD deduplication ids by its own clock, as in Redis. These removals are not replicated.</remarks>
internal static class IdempotencyCommands
{
    /// <summary>XCFGSET key [IDMP-DURATION seconds] [IDMP-MAXSIZE count].</summary>
    public static void Configure(CommandContext context)
    {
        if (!TryFind(context, out StreamEditor stream) || !TryReadLimits(context, out int durationSeconds, out int maxSize))
        {
            return;
        }

        IdempotencyState state = context.IdempotencyOf(stream.View);
        if (stream.Producers.SetLimits(durationSeconds > 0 ? durationSeconds : state.DurationSeconds, maxSize > 0 ? maxSize : state.MaxSize))
        {
            context.SignalChanged();
            PropagateLimits(context, stream.View.Idempotency);
        }

        context.Reply.Ok();
    }

    /// <summary>XIDMPRECORD key producer idempotent-id entry-id.</summary>
    public static void Record(CommandContext context)
    {
        if (!context.TryReadId(4, out StreamId entryId))
        {
            return;
        }

        ReadOnlySpan<byte> producer = context.Args[2];
        ReadOnlySpan<byte> name = context.Args[3];
        if (producer.IsEmpty || name.IsEmpty)
        {
            context.Reply.Error(producer.IsEmpty ? "ERR producer ID must be non-empty"u8 : "ERR idempotent ID must be non-empty"u8);
            return;
        }

        if (!TryFind(context, out StreamEditor stream))
        {
            return;
        }

        // Check that the stream entry exists only when the command comes from a client, not when it is replicated: the deduplication ids of an imported stream
        // may refer to deleted entries.
        if (!context.IsReplicated && !stream.View.Contains(entryId))
        {
            context.Reply.Error("ERR No such message in stream"u8);
            return;
        }

        // A replicated command may map a known idempotent id to another stream entry: the id can expire on the master, and be reused, before it expires on this
        // replica.
        IdempotentId known = stream.View.FindIdempotentId(producer, name);
        if (known.Exists && known.EntryId != entryId && !context.IsReplicated)
        {
            context.Reply.Error("ERR IID already exists for this producer with a different stream ID"u8);
            return;
        }

        if (!known.Exists || known.EntryId != entryId)
        {
            context.RecordIdempotentId(stream, producer, name, entryId);
            context.SignalChanged();
        }

        context.Reply.Ok();
    }

    /// <summary>A stream's idempotency state, with the server's default limits if the stream has none of its own.</summary>
    public static IdempotencyState IdempotencyOf(this CommandContext context, StreamView stream) => stream.Idempotency.HasLimits
        ? stream.Idempotency
        : stream.Idempotency with
        {
            DurationSeconds = context.Settings.Get(Setting.StreamIdmpDurationSeconds),
            MaxSize = context.Settings.Get(Setting.StreamIdmpMaxSize),
        };

    /// <summary>
    /// Answers a retried idempotent XADD with the id of the stream entry that the original request added. Returns false if the request is not a retry.
    /// </summary>
    public static bool TryReplyDuplicate(this CommandContext context, in StreamEditor stream, in TrimOptions options, scoped ReadOnlySpan<byte> name)
    {
        // A replicated XADD is a retry if its entry id is still "*", because a Redis master replaces "*" with the real id only when it adds an entry. Follow
        // the master's decision, since the deduplication id may expire earlier or later on this replica.
        IdempotentId known = stream.View.FindIdempotentId(context.Args[options.ProducerArgument], name);
        if (!(context.IsReplicated ? options.IsAutomatic : known.Exists))
        {
            return false;
        }

        if (!known.Exists)
        {
            context.Reply.NullBulk();
            return true;
        }

        IdempotencyState state = stream.View.Idempotency;
        stream.Producers.SetCounters(state.Added, state.Duplicates + 1);
        context.Reply.Id(known.EntryId);
        return true;
    }

    /// <summary>Stores the id by which a stream recognises a producer's retry of XADD, and sends it to replicas as XIDMPRECORD.</summary>
    public static void RecordIdempotentId(
        this CommandContext context, in StreamEditor stream, ReadOnlySpan<byte> producer, scoped ReadOnlySpan<byte> name, StreamId entryId)
    {
        IdempotencyState state = context.IdempotencyOf(stream.View);
        if (state.ProducerCount == 0)
        {
            // Store the deduplication limits in the stream itself, and send them to the replicas. Otherwise a replica with different default limits could
            // forget ids that the master still knows, and add a retried entry twice after a failover.
            stream.Producers.SetLimits(state.DurationSeconds, state.MaxSize);
            PropagateLimits(context, state);
        }

        stream.Producers.Record(producer, name, entryId);
        context.PropagateInstead(5);
        context.PropagateArgument("XIDMPRECORD"u8);
        context.PropagateArgument(context.Args[1]);
        context.PropagateArgument(producer);
        context.PropagateArgument(name);
        context.PropagateId(entryId);
    }

    private static void PropagateLimits(CommandContext context, in IdempotencyState state)
    {
        context.PropagateInstead(6);
        context.PropagateArgument("XCFGSET"u8);
        context.PropagateArgument(context.Args[1]);
        context.PropagateArgument("IDMP-DURATION"u8);
        context.PropagateArgument(state.DurationSeconds);
        context.PropagateArgument("IDMP-MAXSIZE"u8);
        context.PropagateArgument(state.MaxSize);
    }

    private static bool TryFind(CommandContext context, out StreamEditor stream)
    {
        stream = default;
        if (!context.TryWrite(context.Args[1], DataType.Stream, out KeyValueEntry entry))
        {
            return false;
        }

        if (!entry.Exists)
        {
            return context.Refuse(CommonErrorReplies.NoSuchKey);
        }

        stream = context.Database.EditStream(entry);
        return true;
    }

    /// <summary>Parses XCFGSET's IDMP-DURATION and IDMP-MAXSIZE; a missing limit is 0.</summary>
    private static bool TryReadLimits(CommandContext context, out int durationSeconds, out int maxSize)
    {
        durationSeconds = 0;
        maxSize = 0;
        if (context.Args.Count == 2)
        {
            return context.Refuse("ERR At least one parameter must be specified"u8);
        }

        for (int i = 2; i < context.Args.Count; i += 2)
        {
            bool isDuration = context.IsWord(i, "IDMP-DURATION"u8);
            if (i + 1 == context.Args.Count || (!isDuration && !context.IsWord(i, "IDMP-MAXSIZE"u8)))
            {
                return context.Refuse(CommonErrorReplies.Syntax);
            }

            ref int limit = ref isDuration ? ref durationSeconds : ref maxSize;
            if (limit > 0)
            {
                return context.Refuse(isDuration ? "ERR IDMP-DURATION specified multiple times"u8 : "ERR IDMP-MAXSIZE specified multiple times"u8);
            }

            if (!context.TryReadInteger(i + 1, out long value))
            {
                return false;
            }

            if (value < 1 || value > (isDuration ? IdempotencyState.DurationLimit : IdempotencyState.SizeLimit))
            {
                context.Reply.Error(
                    isDuration ? "ERR IDMP-DURATION must be between 1 and 86400 seconds"u8 : "ERR IDMP-MAXSIZE must be between 1 and 10000 entries"u8);
                return false;
            }

            limit = (int)value;
        }

        return true;
    }
}
