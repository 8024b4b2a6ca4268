using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Search.Execution;

namespace AkkaKv.Commands.Search;

/// <summary>Drops the indexes that were created with TEMPORARY, and their documents, when they have been unused for their time.</summary>
/// <remarks>
/// Only a master that has all slots sees every use of an index, so only it decides. The timers are neither saved nor replicated, and start anew whenever
/// this node may have kept clients from using an index. An index may therefore live longer than its time, counted from the last use that arrived here.
/// </remarks>
internal sealed class TemporaryIndexes(CommandEngine engine)
{
    public const string OnlyWithOneShard =
        "TEMPORARY is not supported with several shards. Let the keys expire, and drop the index with FT.DROPINDEX";

    /// <summary>Begins like the refusal of a write, which makes a router ask the master.</summary>
    public const string OnlyAtMaster =
        "READONLY You can't write against a read only replica. Each use of a TEMPORARY index restarts its timer, so send the command to the master";

    /// <summary>After a longer gap between two looks the server has stalled, and requests for an index may be waiting unread.</summary>
    private const long StallMs = 2_000;

    /// <summary>The ticks that pile up during a stall come without a pause, and must not count as looks between which requests were read.</summary>
    private const long LookIntervalMinMs = 300;

    /// <summary>Added to an index's time where a request can be held up unseen: in a router, or behind a reply that waits for the disk.</summary>
    private const long GraceMs = 10_000;

    private const long NanosecondsPerMs = 1_000_000;
    private const int NoticeLevel = 2;
    private const int WarningLevel = 3;

    private long _lookedAtMs;
    private long _lookedAtOffset;
    private bool _hasWarnedOfShards;

    /// <summary>Called several times a second. The timers follow the monotonic clock, so that setting the time of day deletes nothing.</summary>
    public void Cron(long nowMs)
    {
        if (engine.Indexes.All.Count == 0 || engine.Indexes.All.Where(entry => entry.Definition.IdleSecondsMax is not null).ToList() is not [_, ..] temporary)
        {
            return;
        }

        WarnOfShards(temporary[0]);

        // A client whose reply waits for the quorum sends nothing more. A long wait thus becomes a stall.
        long lookedAtMs = engine.Server.TimestampNanoseconds / NanosecondsPerMs;
        if (engine.Replication.AnswerableOffset < Math.Min(_lookedAtOffset, engine.Replication.Offset) || lookedAtMs - _lookedAtMs < LookIntervalMinMs)
        {
            return;
        }

        _lookedAtOffset = engine.Replication.Offset;
        engine.Indexes.Updates.CatchUp(nowMs);
        (long passedMs, _lookedAtMs) = (lookedAtMs - _lookedAtMs, lookedAtMs);
        bool counts = passedMs <= StallMs && SeesEveryUse(nowMs);
        foreach (SearchIndexCatalogEntry entry in temporary)
        {
            // The drop waits for another look, so that requests which came during a short stall have been read.
            long? overdueMs = entry.IdleMs - (entry.Definition.IdleSecondsMax * 1000);
            bool isOverdue = overdueMs >= GraceMs || (overdueMs >= 0 && !MayHoldUpRequests());
            entry.IdleMs = counts && entry.IsBuilt && !engine.Queries.Uses(entry) ? entry.IdleMs + passedMs ?? 0 : null;
            if (isOverdue && entry.IdleMs is not null)
            {
                Drop(entry, nowMs);
            }
        }
    }

    private bool SeesEveryUse(long nowMs) =>
        engine.Authority.MaySendToReplicas && engine.Authority.ExpiresKeys(nowMs) && engine.Shard is { Refusal: null, WriteRefusal: null }
        && !engine.Server.CannotWrite && !engine.Throttle.IsOn && !LacksReplicas
        && !engine.Settings.FollowsSource && !engine.Indexes.KeepsOnlyDefinitions && !engine.CrossShard.Locks.Any
        && engine.Catalog is { IsUnchecked: false, Indexes.AreStale: false }
        && engine.Cluster is null or { OwnsAll: true, OwnMove: null, HoldsAny: false, ClosedPrefix: null };

    private bool MayHoldUpRequests() => engine.Settings.Get(Setting.AppendOnly) || engine.Sessions.FindAll(session => session.IsRouted).Count > 0;

    private bool LacksReplicas => engine.Settings is { MinReplicasToWrite: > 0, MinReplicasMaxLagSeconds: > 0 } settings
        && engine.Replication.CountReplicasWithin(settings.MinReplicasMaxLagSeconds) < settings.MinReplicasToWrite;

    private void WarnOfShards(SearchIndexCatalogEntry entry)
    {
        bool hasShards = engine.Cluster is { HasSlots: true, OwnsAll: false };
        if (hasShards && !_hasWarnedOfShards)
        {
            engine.Server.Log(
                WarningLevel,
                $"TEMPORARY search indexes, such as '{NameOf(entry)}', do not expire while the cluster has several shards. Drop them with FT.DROPINDEX");
        }

        _hasWarnedOfShards = hasShards;
    }

    /// <summary>Propagates the drop and each deletion, in one transaction, as FT.DROPINDEX DD does.</summary>
    private void Drop(SearchIndexCatalogEntry entry, long nowMs)
    {
        List<byte[]> keys = entry.ListKeys(new QueryExecutionContext { NowMs = nowMs, Reply = new ReplyWriter(new OutputBuffer()) });
        engine.Effects.BeginGroup();
        try
        {
            engine.Indexes.Names.Where(name => engine.Indexes.Find(name) == entry).ToList().ForEach(engine.Indexes.Agreed.OnExpired);
            engine.Indexes.Drop(entry);
            engine.Catalog.Propagate(0, IndexOrAlias.Request("FT.DROPINDEX", entry.Definition.Name));

            Database database = engine.Store[0];
            foreach (byte[] key in keys)
            {
                engine.LazyFree.Remove(database, key, inBackground: true);
                engine.Catalog.Propagate(0, ["UNLINK"u8.ToArray(), key]);
                engine.Effects.KeyChanged(by: null, database, key);
                engine.Effects.Notify(KeyspaceEvents.Generic, "del"u8, key, database);
            }
        }
        finally
        {
            engine.Effects.EndGroup();
        }

        engine.Effects.UpdateObservers(nowMs);
        engine.Server.Log(NoticeLevel, $"Dropped the TEMPORARY search index '{NameOf(entry)}' and its {keys.Count} documents, because it was unused");
    }

    private static string NameOf(SearchIndexCatalogEntry entry) => entry.Definition.Name.ReplaceLineEndings(" ");
}
