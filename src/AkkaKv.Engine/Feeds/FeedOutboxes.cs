using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Host;
using AkkaKv.Protocol;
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

    /// <summary>At a master, adds an entry and replicates it.</summary>
    public void Enqueue(FeedTarget target, long token, bool isGap, ReadOnlySpan<byte> words)
    {
        FeedOutbox outbox = Open(target);
        outbox.Follow(target);
        effects.CountChanges(1);
        effects.PropagateRecord(new FeedEntriesRecord(outbox.EncodedTarget, Add(outbox, token, isGap, words)));
    }

    /// <summary>At a master, applies what a stream is known to have, and replicates that.</summary>
    public void Advance(FeedProgress progress)
    {
        Apply(progress);
        effects.CountChanges(1);
        effects.PropagateRecord(new StreamRecord { FeedProgress = progress });
    }

    /// <summary>
    /// Applies entries for a known target without an allocation, and returns whether they were whole. Returns null for any other record, which must be parsed.
    /// </summary>
    public bool? ApplyUnparsed(in RequestArguments replconf)
    {
        if (All.Count > 0 && FeedEntriesRecord.TryRead(replconf, out FeedEntriesRecord record))
        {
            foreach (FeedOutbox outbox in All)
            {
                if (outbox.EncodedTarget.SequenceEqual(record.Target))
                {
                    return TryAdd(outbox, record.Entries);
                }
            }
        }

        return null;
    }

    /// <summary>Returns false if the record is not about an outbox, or is damaged.</summary>
    public bool TryApply(StreamRecord? record)
    {
        switch (record)
        {
            case { FeedEntries: { Target: { } target } added }:
                FeedOutbox outbox = Open(target);
                outbox.Follow(target);
                return TryAdd(outbox, added.Entries.Span);
            case { FeedProgress: { Target: not null } progress }:
                Apply(progress);
                return true;
            default:
                return false;
        }
    }

    /// <summary>The records that rebuild all outboxes.</summary>
    public IEnumerable<StreamRecord> GetRecords() => All.SelectMany(outbox => outbox.GetRecords());

    public void Clear()
    {
        All.Clear();
        Bytes = 0;
    }

    private FeedOutbox Open(FeedTarget target)
    {
        if (Find(target) is not { } outbox)
        {
            All.Add(outbox = new FeedOutbox(target));
        }

        return outbox;
    }

    private bool TryAdd(FeedOutbox outbox, ReadOnlySpan<byte> packed)
    {
        var entries = new FeedEntryReader(packed);
        while (entries.MoveNext())
        {
            Add(outbox, entries.Token, entries.IsGap, entries.Words);
        }

        return entries.IsAtEnd;
    }

    private ReadOnlySpan<byte> Add(FeedOutbox outbox, long token, bool isGap, ReadOnlySpan<byte> words)
    {
        if (outbox.IsEmpty)
        {
            outbox.BeginWaiting(server.MonotonicMs);
        }

        ReadOnlySpan<byte> entry = outbox.Add(token, isGap, words);
        Bytes += entry.Length;
        return entry;
    }

    private void Apply(FeedProgress progress)
    {
        FeedOutbox outbox = Open(progress.Target);
        int bytesBefore = outbox.Bytes;
        outbox.Apply(progress, server.MonotonicMs);
        Bytes -= bytesBefore - outbox.Bytes;
    }
}
