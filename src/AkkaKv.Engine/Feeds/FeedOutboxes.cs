using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Host;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Feeds;

/// <summary>This shard's outboxes. Only records change them, so replicas, files and snapshots have the same as the master.</summary>
/// <remarks>They are no keys, because they belong to no slot, and must outlast a flush. Their memory counts towards <c>maxmemory</c>.</remarks>
internal sealed class FeedOutboxes(IServerControl server, CommandEffects effects) : EngineModule
{
    public List<FeedOutbox> All { get; } = [];

    /// <summary>The size of all waiting entries.</summary>
    public long Bytes { get; private set; }

    public override long ManagedBytes => Bytes;

    /// <summary>The outbox for a stream; null if none was ever needed.</summary>
    public FeedOutbox? Find(FeedTarget target)
    {
        foreach (FeedOutbox outbox in All)
        {
            if (outbox.Target.Database == target.Database && outbox.Target.Stream == target.Stream)
            {
                return outbox;
            }
        }

        return null;
    }

    /// <summary>At a master, applies a record and replicates it.</summary>
    public void Propagate(StreamRecord record)
    {
        TryApply(record);
        effects.CountChanges(1);
        effects.PropagateRecord(record);
    }

    /// <summary>Returns false if the record is not about an outbox.</summary>
    public bool TryApply(StreamRecord? record)
    {
        if ((record?.FeedEntry?.Target ?? record?.FeedProgress?.Target) is not { } target)
        {
            return false;
        }

        if (Find(target) is not { } outbox)
        {
            All.Add(outbox = new FeedOutbox(target));
        }

        long bytesBefore = outbox.Bytes;
        if (record!.FeedEntry is { } entry)
        {
            outbox.Add(entry, server.MonotonicMs);
        }
        else
        {
            outbox.Apply(record.FeedProgress, server.MonotonicMs);
        }

        Bytes += outbox.Bytes - bytesBefore;
        return true;
    }

    /// <summary>The records that rebuild all outboxes.</summary>
    public IEnumerable<StreamRecord> GetRecords() => All.SelectMany(outbox =>
        outbox.Entries.Select(entry => new StreamRecord { FeedEntry = entry }).Prepend(new StreamRecord { FeedProgress = outbox.Progress }));

    public void Clear()
    {
        All.Clear();
        Bytes = 0;
    }
}
