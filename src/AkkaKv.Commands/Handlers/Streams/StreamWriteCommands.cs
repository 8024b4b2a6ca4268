using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>XADD, XTRIM, XDEL and XSETID, which change a stream's entries.</summary>
internal static class StreamWriteCommands
{
    private static ReadOnlySpan<byte> IdTooSmall => "ERR The ID specified in XADD is equal or smaller than the target stream top item"u8;

    /// <summary>
    /// XADD key [NOMKSTREAM] [KEEPREF | DELREF | ACKED] [IDMPAUTO producer | IDMP producer id] [MAXLEN | MINID [= | ~] threshold [LIMIT count]] * | id field
    /// value…: the entry's id.
    /// </summary>
    public static void Add(CommandContext context)
    {
        if (!TrimOptions.TryReadForAdd(context, out TrimOptions options))
        {
            return;
        }

        int firstField = (options.IdArgument == 0 ? context.Args.Count : options.IdArgument) + 1;
        if (context.Args.Count - firstField < 2 || (context.Args.Count - firstField) % 2 != 0)
        {
            context.WrongArgumentCount();
            return;
        }

        if (!options.IsAutomatic && options.HasSequence && options.Id == StreamId.Min)
        {
            context.Reply.Error("ERR The ID specified in XADD must be greater than 0-0"u8);
            return;
        }

        ReadOnlySpan<byte> key = context.Args[1];
        if (!context.TryWrite(key, DataType.Stream, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists && options.IsForExistingOnly)
        {
            context.Reply.NullBulk();
            return;
        }

        StreamEditor stream = Open(context, key, entry);
        StreamFieldArguments fields = new(context.Args, firstField);
        ReadOnlySpan<byte> producer = options.ProducerArgument > 0 ? context.Args[options.ProducerArgument] : default;
        ReadOnlySpan<byte> idempotentId = producer.IsEmpty ? default : IdempotentIdOf(context, options, fields, stackalloc byte[AutoIdempotentId.Size]);
        if (!producer.IsEmpty && context.TryReplyDuplicate(stream, options, idempotentId))
        {
            return;
        }

        if (!TryChooseId(context, stream.View.LastId, options, out StreamId id))
        {
            return;
        }

        if (!StreamEditor.Fits(fields))
        {
            context.Reply.Error("ERR Elements are too large to be stored"u8);
            return;
        }

        stream.Add(id, fields);
        if (!options.IsKnownToRedis70)
        {
            // Propagate a plain XADD now, and the trim last. Redis records an XADD deduplication id only while its stream entry exists, and the trim may remove
            // that entry.
            PropagatePlain(context, id, firstField);
        }

        if (!producer.IsEmpty)
        {
            context.RecordIdempotentId(stream, producer, idempotentId, id);
        }

        context.Reply.Id(id);
        context.SignalModified(key);
        context.NotifyKeyspaceEvent(KeyspaceEvents.Stream, "xadd"u8, key);
        if (options.Trims && Trim(context, stream, options) > 0)
        {
            context.NotifyKeyspaceEvent(KeyspaceEvents.Stream, "xtrim"u8, key);
        }

        if (options.IsKnownToRedis70 && (options.Trim.IsApproximate || options.IsAutomatic || !options.HasSequence) && context.Effects.IsPropagating)
        {
            Propagate(context, options, stream.View, id);
        }
    }

    /// <summary>XTRIM key MAXLEN | MINID [= | ~] threshold [LIMIT count] [KEEPREF | DELREF | ACKED]: the number of entries removed.</summary>
    public static void Trim(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (!TrimOptions.TryReadForTrim(context, out TrimOptions options) || !context.TryWrite(key, DataType.Stream, out KeyValueEntry entry))
        {
            return;
        }

        long deleted = 0;
        if (entry.Exists)
        {
            StreamEditor stream = context.Database.EditStream(entry);
            deleted = Trim(context, stream, options);
            if (deleted > 0)
            {
                context.NotifyKeyspaceEvent(KeyspaceEvents.Stream, "xtrim"u8, key);
                if (options.IsKnownToRedis70 && options.Trim.IsApproximate)
                {
                    Propagate(context, options, stream.View, default);
                }

                context.SignalModified(key);
                context.SignalChanged(deleted - 1);
            }
        }

        context.Reply.Integer(deleted);
    }

    /// <summary>XDEL key id…: the number of entries deleted.</summary>
    public static void Delete(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (!context.TryWrite(key, DataType.Stream, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            context.Reply.Integer(0);
            return;
        }

        // Validate all ids first, so that XDEL deletes nothing if any id is malformed.
        for (int i = 2; i < context.Args.Count; i++)
        {
            if (!context.TryReadId(i, out _))
            {
                return;
            }
        }

        StreamEditor stream = context.Database.EditStream(entry);
        int deleted = 0;
        for (int i = 2; i < context.Args.Count; i++)
        {
            StreamIdText.TryParse(context.Args[i], isStrict: true, 0, out StreamId id, out _);
            deleted += stream.Delete(id) ? 1 : 0;
        }

        if (deleted > 0)
        {
            context.SignalModified(key);
            context.SignalChanged(deleted - 1);
            context.NotifyKeyspaceEvent(KeyspaceEvents.Stream, "xdel"u8, key);
        }

        context.Reply.Integer(deleted);
    }

    /// <summary>XSETID key id [ENTRIESADDED n] [MAXDELETEDID id].</summary>
    public static void SetId(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (!context.TryReadId(2, out StreamId id) || !TryReadSetIdOptions(context, id, out long? entriesAdded, out StreamId maxDeletedId)
            || !context.TryWrite(key, DataType.Stream, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            context.Reply.Error(CommonErrorReplies.NoSuchKey);
            return;
        }

        StreamEditor stream = context.Database.EditStream(entry);
        StreamView view = stream.View;
        if (id < view.MaxDeletedId && context.Settings.RepliesAsRedis8 && !context.IsReplicated)
        {
            context.Reply.Error("ERR The ID specified in XSETID is smaller than current max_deleted_entry_id"u8);
            return;
        }

        if (view.Length > 0 && id < view.LastPresentId)
        {
            context.Reply.Error("ERR The ID specified in XSETID is smaller than the target stream top item"u8);
            return;
        }

        if (view.Length > 0 && entriesAdded < view.Length)
        {
            context.Reply.Error("ERR The entries_added specified in XSETID is smaller than the target stream length"u8);
            return;
        }

        StreamId deletedBefore = view.MaxDeletedId;
        stream.SetState(id, entriesAdded, maxDeletedId == StreamId.Min ? null : maxDeletedId);
        if (id < deletedBefore)
        {
            context.PropagateIdBelowDeleted(stream, deletedBefore);
        }

        context.SignalChanged();
        context.NotifyKeyspaceEvent(KeyspaceEvents.Stream, "xsetid"u8, key);
        context.Reply.Ok();
    }

    internal static StreamEditor Open(CommandContext context, ReadOnlySpan<byte> key, KeyValueEntry entry)
    {
        if (entry.Exists)
        {
            return context.Database.EditStream(entry);
        }

        StreamEditor stream = context.Database.CreateStream(key);
        context.Touch(stream.Entry);
        return stream;
    }

    private static long Trim(CommandContext context, in StreamEditor stream, in TrimOptions options) =>
        options.IsKnownToRedis70 ? stream.Trim(options.Trim) : ConsumerGroupAwareTrim.Run(context, stream, options);

    private static ReadOnlySpan<byte> IdempotentIdOf(CommandContext context, in TrimOptions options, in StreamFieldArguments fields, Span<byte> buffer)
    {
        if (!options.DerivesIdempotentId)
        {
            return context.Args[options.ProducerArgument + 1];
        }

        AutoIdempotentId.Write(fields, buffer);
        return buffer;
    }

    /// <summary>Propagates XADD without the command's options.</summary>
    private static void PropagatePlain(CommandContext context, StreamId id, int firstField)
    {
        context.PropagateInstead(3 + context.Args.Count - firstField);
        context.PropagateArgument("XADD"u8);
        context.PropagateArgument(context.Args[1]);
        context.PropagateId(id);
        for (int i = firstField; i < context.Args.Count; i++)
        {
            context.PropagateArgument(context.Args[i]);
        }
    }

    private static bool TryChooseId(CommandContext context, StreamId lastId, in TrimOptions options, out StreamId id)
    {
        id = options.Id;
        if (lastId == StreamId.Max)
        {
            return context.Refuse("ERR The stream has exhausted the last possible ID, unable to add more items"u8);
        }

        if (options.IsAutomatic)
        {
            id = new StreamId((ulong)context.NowMs, 0);
            if (id.Ms <= lastId.Ms)
            {
                lastId.TryNext(out id);
            }
        }
        else if (!options.HasSequence && id.Ms == lastId.Ms)
        {
            // XADD gave only the millisecond part of the id, and it equals that of the stream's last id. Use the next sequence number, but do not overflow into
            // the next millisecond.
            id = lastId.Sequence < ulong.MaxValue ? new StreamId(id.Ms, lastId.Sequence + 1) : lastId;
        }

        if (id > lastId)
        {
            return true;
        }

        return context.Refuse(IdTooSmall);
    }

    /// <summary>Propagates XADD or XTRIM in a deterministic form: a generated entry id is written out, and an approximate trim becomes an exact one.</summary>
    private static void Propagate(CommandContext context, in TrimOptions options, StreamView stream, StreamId id)
    {
        context.PropagateInstead(context.Args.Count);
        for (int i = 0; i < context.Args.Count; i++)
        {
            if (i == options.IdArgument && !options.HasSequence && i > 0)
            {
                context.PropagateId(id);
            }
            else if (options.Trim.IsApproximate && i == options.ThresholdArgument - 1)
            {
                context.PropagateArgument("="u8);
            }
            else if (options.Trim.IsApproximate && i == options.ThresholdArgument)
            {
                PropagateThreshold(context, options, stream);
            }
            else
            {
                context.PropagateArgument(context.Args[i]);
            }
        }
    }

    private static void PropagateThreshold(CommandContext context, in TrimOptions options, StreamView stream)
    {
        if (options.Trim.MaxLength is null)
        {
            context.PropagateId(stream.FirstStoredId);
        }
        else
        {
            context.PropagateArgument(stream.Length);
        }
    }

    private static bool TryReadSetIdOptions(CommandContext context, StreamId id, out long? entriesAdded, out StreamId maxDeletedId)
    {
        entriesAdded = null;
        maxDeletedId = StreamId.Min;
        for (int i = 3; i < context.Args.Count; i += 2)
        {
            bool hasMore = i + 1 < context.Args.Count;
            if (hasMore && context.IsWord(i, "ENTRIESADDED"u8))
            {
                if (!context.TryReadInteger(i + 1, out long added))
                {
                    return false;
                }

                if (added < 0)
                {
                    return context.Refuse("ERR entries_added must be positive"u8);
                }

                entriesAdded = added;
            }
            else if (hasMore && context.IsWord(i, "MAXDELETEDID"u8))
            {
                if (!context.TryReadId(i + 1, out maxDeletedId))
                {
                    return false;
                }

                if (id < maxDeletedId)
                {
                    return context.Refuse("ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id"u8);
                }
            }
            else
            {
                return context.Refuse(CommonErrorReplies.Syntax);
            }
        }

        return true;
    }
}
