using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.Feeds;

/// <summary>Empties the outboxes into their streams, one batch at a time, and takes the batches of other shards.</summary>
/// <remarks>
/// A stream keeps a cursor for each sender, which changes together with its entries. A batch is added only if the cursor is the one that the sender expects,
/// and the reply is the cursor afterwards. So a batch that is repeated, late, or sent by a former master adds nothing. A batch leaves only when the sender's
/// majority has it, so no failover undoes a change that a stream has.
/// </remarks>
internal sealed class FeedDelivery(
    ServerSettings settings, IServerControl server, ShardScope scope, OtherShards otherShards, TurnRequests turns, CommandEffects effects,
    RouterResults results, FeedStreams streams, FeedOutboxes outboxes)
{
    private const long RetryAfterMs = 20;

    /// <summary>The outbox of a removed feed is dropped when it has been stuck for so long, which is longer than a failover.</summary>
    private const long AbandonAfterMs = 10_000;

    private readonly FeedWords _entry = new();

    private string Sender => scope.Cluster?.ShardName ?? "local";

    /// <summary>Continues the deliveries. Returns whether a stream of this shard may have got entries.</summary>
    public bool Continue(long nowMs)
    {
        if ((outboxes.Bytes == 0 && !HasOutdatedCursor()) || effects.IsInGroup || !results.MayRecord(nowMs))
        {
            return false;
        }

        long addedBefore = streams.AddedCount;
        effects.BeginGroup();
        try
        {
            foreach (FeedOutbox outbox in outboxes.All)
            {
                TakeAnswer(outbox);
                DeliverHere(outbox, nowMs);
                AbandonIfRemoved(outbox);
                ResetIfNotPrimary(outbox);
            }
        }
        finally
        {
            effects.EndGroup();
        }

        foreach (FeedOutbox outbox in outboxes.All)
        {
            Send(outbox);
        }

        return streams.AddedCount != addedBefore;
    }

    /// <summary>Applies lowered limits to the streams of this shard, which get no entries while writes are refused for lack of memory.</summary>
    public void Cron(long nowMs)
    {
        if (settings.Feeds.Count == 0 || settings.Role.IsReadOnly || effects.IsInGroup || !results.MayRecord(nowMs))
        {
            return;
        }

        effects.BeginGroup();
        try
        {
            foreach (FeedRule feed in settings.Feeds.All)
            {
                streams.KeepWithinLimits(feed.Target, nowMs);
            }
        }
        finally
        {
            effects.EndGroup();
        }
    }

    /// <summary>Answers CLIENT ROUTED FEED: with the sender's cursor, or with null if the stream cannot be written here now.</summary>
    /// <exception cref="InvalidDataException">The batch is malformed.</exception>
    public void Receive(CommandContext context, FeedBatch batch)
    {
        if (batch is not { Expected.Target: { MaxLength: > 0 } target, Entries.IsEmpty: false } || !AreWellFormed(batch.Entries.Span))
        {
            throw new InvalidDataException("A batch of a feed is malformed.");
        }

        // The reply waits for the quorum, because the sender then forgets the entries.
        (context.Session.HasTouchedData, context.Session.HasRunDataCommand, context.Session.RevealedOffset) = (true, true, long.MaxValue);
        effects.BeginGroup();
        try
        {
            if (results.MayRecord(context.NowMs) && streams.IsWritable(target, context.NowMs))
            {
                context.Reply.Integer(Add(batch, context.NowMs));
            }
            else
            {
                context.Reply.NullBulk();
            }
        }
        finally
        {
            effects.EndGroup();
            effects.PropagateNothing();
        }
    }

    private bool AreWellFormed(ReadOnlySpan<byte> packed)
    {
        var entries = new FeedEntryReader(packed);
        while (entries.MoveNext())
        {
            if (!FeedEntryLayout.TryLoad(_entry, entries.Words))
            {
                return false;
            }
        }

        return entries.IsAtEnd;
    }

    /// <summary>Adds a batch to a stream of this shard, if it is the next one. Returns the cursor.</summary>
    private long Add(FeedBatch batch, long nowMs)
    {
        FeedTarget target = batch.Expected.Target;
        long cursor = streams.ReadCursor(target, batch.Sender);
        if (cursor != batch.Expected.Cursor)
        {
            return cursor;
        }

        if (batch.Expected.HasGap)
        {
            FeedEntryLayout.WriteNotice(_entry, "gap"u8, scope.Cluster is null ? null : batch.Sender);
            streams.Add(target, _entry, nowMs);
        }

        var entries = new FeedEntryReader(batch.Entries.Span);
        while (entries.MoveNext())
        {
            if (FeedEntryLayout.TryLoad(_entry, entries.Words))
            {
                streams.Add(target, _entry, nowMs);
            }
        }

        streams.WriteCursor(target, batch.Sender, entries.Token);
        return entries.Token;
    }

    private void TakeAnswer(FeedOutbox outbox)
    {
        if (outbox.Attempt is not { HasEnded: true } attempt)
        {
            return;
        }

        // The answer is outdated if this node has been a replica in between.
        outbox.Attempt = null;
        if (attempt.Cursor is { } cursor && attempt.ExpectedCursor == outbox.Progress.Cursor)
        {
            Learn(outbox, cursor);
        }
    }

    /// <summary>
    /// A cursor that this shard does not know means that one side has gone back in time, as after a restore or a loss of power. A stream without a cursor was
    /// flushed or deleted, which its readers see by themselves.
    /// </summary>
    private void Learn(FeedOutbox outbox, long cursor)
    {
        bool hasGap = !outbox.Has(cursor) && (outbox.Progress.HasGap || (cursor != 0 && outbox.Progress.Cursor != 0));
        outboxes.Advance(new() { Target = outbox.Target, Cursor = cursor, HasGap = hasGap });
    }

    private void DeliverHere(FeedOutbox outbox, long nowMs)
    {
        if (outbox is { IsEmpty: false, Attempt: null } && streams.IsWritable(outbox.Target, nowMs))
        {
            Learn(outbox, Add(outbox.CreateBatch(Sender), nowMs));
            turns.RequestTurn();
        }
    }

    private void AbandonIfRemoved(FeedOutbox outbox)
    {
        if (!outbox.IsEmpty && server.MonotonicMs - outbox.WaitingSinceMs > AbandonAfterMs && !settings.Feeds.HasStream(outbox.Target.Stream.Span))
        {
            outboxes.Advance(new() { Target = outbox.Target, Cursor = outbox.LastToken, HasGap = true });
        }
    }

    private bool HasOutdatedCursor() => settings.Role.IsReadOnly && outboxes.All.Exists(static outbox => outbox.Progress.Cursor != 0);

    /// <summary>
    /// A shard of the other cluster may have this one's name, and move its cursor. So an outbox forgets the cursor, which it would otherwise take for a gap
    /// after the way back. Entries that are left at a standby are of changes that its primary never got.
    /// </summary>
    private void ResetIfNotPrimary(FeedOutbox outbox)
    {
        if (!outbox.IsEmpty && settings is { Role.Kind: StandbyRoleKind.Standby or StandbyRoleKind.Asked, IsRoleInDoubt: false })
        {
            outboxes.Advance(new() { Target = outbox.Target, Cursor = outbox.LastToken });
        }

        if (settings.Role.IsReadOnly && outbox is { IsEmpty: true, Progress.Cursor: not 0 })
        {
            outboxes.Advance(new() { Target = outbox.Target });
        }
    }

    private void Send(FeedOutbox outbox)
    {
        if (outbox is not { IsEmpty: false, Attempt: null } || otherShards.Peers is not { } peers || scope.Cluster is not { IsKnown: true }
            || scope.Owns(outbox.Target.Stream.Span))
        {
            return;
        }

        FeedAttempt attempt = outbox.Attempt = new FeedAttempt(outbox.Progress.Cursor);
        (string shard, byte[] payload) = (scope.OwnerOf(outbox.Target.Stream.Span), outbox.CreateBatch(Sender).ToByteArray());
        peers.WhenConfirmed(isConfirmed =>
        {
            if (isConfirmed)
            {
                peers.Call(shard, "FEED", payload, End);
            }
            else
            {
                End(reply: null);
            }
        });

        void End(RespValue? reply)
        {
            if (reply is { Kind: RespKind.Integer })
            {
                (attempt.HasEnded, attempt.Cursor) = (true, reply.Integer);
            }
            else
            {
                peers.Later(RetryAfterMs, () => attempt.HasEnded = true);
            }
        }
    }
}
