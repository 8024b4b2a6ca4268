using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.State;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Feeds;

/// <summary>Makes the entries for a request's changes, and adds each to its stream, or to an outbox if the stream cannot take it now.</summary>
/// <param name="settings">Has the feeds.</param>
/// <param name="scope">The shard.</param>
/// <param name="turns">Gives an outbox the turn in which it is delivered.</param>
/// <param name="streams">The streams at this shard.</param>
/// <param name="outboxes">This shard's outboxes.</param>
/// <param name="tokens">A sequence that nothing else uses or restarts, so that no token repeats.</param>
internal sealed class FeedWriter(
    ServerSettings settings, ShardScope scope, TurnRequests turns, FeedStreams streams, FeedOutboxes outboxes, RandomSequence tokens)
    : IFeedWriter
{
    // An outbox may take a sixteenth of maxmemory, within these bounds. The lower one exceeds a batch, so the gap at the end of a full outbox is in no batch
    // yet, and its readers get it only after the last change that it stands for.
    private const long OutboxBytesMin = 4 * FeedOutbox.BatchBytesMax;
    private const long OutboxBytesMax = 64 * 1024 * 1024;

    private readonly FeedWords _entry = new();

    /// <summary>How many entries this node has dropped because an outbox was full.</summary>
    public long DroppedCount { get; private set; }

    private long OutboxLimit => settings.MaxMemory == 0 ? OutboxBytesMax : Math.Clamp(settings.MaxMemory / 16, OutboxBytesMin, OutboxBytesMax);

    public void Write(FedChanges changes, long nowMs)
    {
        FeedWords words = changes.Words;
        for (int i = 0, count = changes.Count; i < count; i++)
        {
            FedChange change = changes[i];
            foreach (FeedRule feed in settings.Feeds.All)
            {
                if (TryMakeEntry(feed, words, change))
                {
                    Add(feed.Target, nowMs);
                }
                else if (change.Kind == FedChangeKind.Replacement && change.Database == feed.Target.Database)
                {
                    ForgetCursor(feed.Target);
                }
            }
        }
    }

    private bool TryMakeEntry(FeedRule feed, FeedWords words, in FedChange change)
    {
        switch (change.Kind)
        {
            case FedChangeKind.Event or FedChangeKind.Removal when feed.Covers(change.Database, words[change.Key]) && feed.Wants(words[change.Event]):
                FeedEntryLayout.WriteChange(_entry, words, change, feed.ValueBytesMax);
                return true;
            case FedChangeKind.WholeDatabase when change.Database == feed.Target.Database && scope.Cluster is null or { HasSlots: true }:
                FeedEntryLayout.WriteNotice(_entry, words[change.Event], scope.Cluster?.ShardName);
                return true;
            case FedChangeKind.Notice:
                FeedEntryLayout.WriteNotice(_entry, words[change.Event], shard: null);
                return true;
            default:
                return false;
        }
    }

    private void Add(FeedTarget target, long nowMs)
    {
        // An entry must not overtake those that wait.
        FeedOutbox? outbox = outboxes.Bytes > 0 ? outboxes.Find(target) : null;
        if (outbox is null or { IsEmpty: true } && streams.IsWritable(target, nowMs))
        {
            streams.Add(target, _entry, nowMs);
        }
        else if (outbox is null || outbox.Bytes < OutboxLimit)
        {
            Enqueue(target, isGap: false);
        }
        else
        {
            DroppedCount++;
            if (!outbox.EndsWithGap)
            {
                FeedEntryLayout.WriteNotice(_entry, "gap"u8, scope.Cluster?.ShardName);
                Enqueue(target, isGap: true);
            }
        }
    }

    /// <summary>An outbox without a cursor accepts that of the restored stream, which it would otherwise take for a gap.</summary>
    private void ForgetCursor(FeedTarget target)
    {
        if (outboxes.Find(target) is { IsEmpty: true, Progress.Cursor: not 0 })
        {
            outboxes.Advance(new() { Target = target });
        }
    }

    private void Enqueue(FeedTarget target, bool isGap)
    {
        if (outboxes.Bytes == 0)
        {
            turns.RequestTurn();
        }

        long token = (long)(tokens.Next() >> 1) | 1;
        outboxes.Enqueue(target, token, isGap, _entry.Encoded);
    }
}
