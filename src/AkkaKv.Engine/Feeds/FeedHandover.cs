using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Observers;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Feeds;

/// <summary>Keeps a slot move from ending while entries for its keys wait in an outbox. The next owner's entries would overtake them.</summary>
public sealed class FeedHandover
{
    /// <summary>Clients are held until the entries have left, so a handover begins only if that promises to be quick.</summary>
    private const long BacklogBytesMax = 4 * FeedOutbox.BatchBytesMax;
    private const long StalledAfterMs = 500;

    private readonly IServerControl _server;
    private readonly ShardScope _scope;
    private readonly FeedOutboxes _outboxes;
    private readonly FeedWords _entry = new();
    private readonly List<(FeedOutbox Outbox, long RemovedCount)> _awaited = [];

    internal FeedHandover(IServerControl server, ShardScope scope, FeedOutboxes outboxes) => (_server, _scope, _outboxes) = (server, scope, outboxes);

    /// <summary>Whether the streams have all entries for the moving keys that were waiting at <see cref="TryBegin"/>.</summary>
    public bool IsComplete => _awaited.TrueForAll(awaited => awaited.Outbox.RemovedCount >= awaited.RemovedCount);

    /// <summary>Returns whether the slots may be held for their handover now. If so, nothing may change their keys afterwards.</summary>
    public bool TryBegin(SlotMove move)
    {
        _awaited.Clear();
        foreach (FeedOutbox outbox in _outboxes.All)
        {
            if (outbox.Bytes > BacklogBytesMax)
            {
                return false;
            }

            // A stream in the held slots could not take the entries.
            int count = CountUpToLastMoving(outbox, move);
            if (count > 0 && (IsMoving(outbox.Target.Stream.Span, move) || _server.MonotonicMs - outbox.WaitingSinceMs > StalledAfterMs))
            {
                return false;
            }

            _awaited.Add((outbox, outbox.RemovedCount + count));
        }

        return true;
    }

    /// <summary>An entry without a key concerns all of them.</summary>
    private int CountUpToLastMoving(FeedOutbox outbox, SlotMove move)
    {
        (int count, int upToLast) = (0, 0);
        FeedEntryReader entries = outbox.Entries;
        while (entries.MoveNext())
        {
            count++;
            if (FeedEntryLayout.TryLoad(_entry, entries.Words) && (FeedEntryLayout.KeyOf(_entry).IsEmpty || IsMoving(FeedEntryLayout.KeyOf(_entry), move)))
            {
                upToLast = count;
            }
        }

        return upToLast;
    }

    private bool IsMoving(ReadOnlySpan<byte> key, SlotMove move) => move.Has(_scope.Cluster!.SlotOf(key));
}
