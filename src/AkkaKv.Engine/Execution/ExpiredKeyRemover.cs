using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;

namespace AkkaKv.Engine.Execution;

/// <summary>
/// Removes expired keys on a master: on access, and incrementally in the background. Each removal is propagated as DEL, so replicas follow the master's clock,
/// not their own.
/// </summary>
public sealed class ExpiredKeyRemover
{
    /// <summary>How many expired keys are removed between clock reads: some tens of microseconds of work.</summary>
    private const int KeysPerRound = 32;

    /// <summary>
    /// How many entries of the expiry index are examined between two clock reads, when searching for keys whose expiry was postponed during a slot move.
    /// </summary>
    private const int IndexEntriesPerRound = 1024;

    private readonly CommandEngine _engine;
    private readonly KeyNameBuffer _key = new();
    private int _nextDatabase;
    private bool _isResuming;

    internal ExpiredKeyRemover(CommandEngine engine)
    {
        _engine = engine;
        Fields = new ExpiredHashFieldRemover(engine);
        WritableReplicaExpiry = new WritableReplicaKeyExpiry(engine);
    }

    /// <summary>Removes expired hash fields.</summary>
    internal ExpiredHashFieldRemover Fields { get; }

    /// <summary>Expires the keys that clients wrote on a writable replica.</summary>
    internal WritableReplicaKeyExpiry WritableReplicaExpiry { get; }

    /// <summary>
    /// Whether this shard is responsible for expiring the key. It is not if it does not own the key's slot or is handing that slot over, because the other
    /// shard has the key and the expiry would be announced twice. Nor is it in <c>import-mode</c>, where the server being copied expires the keys.
    /// </summary>
    internal bool IsResponsibleFor(ReadOnlySpan<byte> key)
    {
        if (_engine.Settings.ImportMode)
        {
            return false;
        }

        if (_engine.Cluster is not { } cluster)
        {
            return true;
        }

        int slot = cluster.SlotOf(key);
        return cluster.Owns(slot) && !cluster.Holds(slot) && !_engine.CrossShard.Locks.Keeps(key);
    }

    /// <summary>Reconsiders keys whose expiry was deferred, after a slot move has completed or been aborted.</summary>
    internal void ResumeDeferred() => _isResuming = true;

    /// <summary>Removes an expired key and notifies replicas, watchers and subscribers.</summary>
    internal void Remove(Database database, ReadOnlySpan<byte> key)
    {
        // Copy the key's name, because it may lie in the entry that is about to be freed.
        ReadOnlySpan<byte> name = _key.Hold(key);
        _engine.LazyFree.Remove(database, name, _engine.Settings.LazyFreeLazyExpire);
        _engine.Statistics.ExpiredKeys++;
        _engine.Propagation.Changes++;
        _engine.Propagation.AddRemoval(database.Index, 2);
        _engine.Propagation.AddArgument(_engine.Settings.LazyFreeLazyExpire ? "UNLINK"u8 : "DEL"u8);
        _engine.Propagation.AddArgument(name);
        _engine.KeyChanges.KeyChanged(by: null, database, name);
        if ((_engine.Settings.NotifyKeyspaceEvents & KeyspaceEvents.Expired) != 0)
        {
            _engine.PubSub.PublishKeyspaceEvent(_engine.Settings.NotifyKeyspaceEvents, "expired"u8, name, database.Index);
        }
    }

    /// <summary>
    /// Removes a few expired keys, or expired fields of one hash, in the background. Each removal is propagated as a separate command. Returns false if there
    /// was none, or if another server decides expiry.
    /// </summary>
    internal bool RemoveSome(long nowMs)
    {
        if (!_engine.Settings.ActiveExpire || _engine.Settings.ImportMode)
        {
            return false;
        }

        if (!_engine.ExpiresKeys(nowMs))
        {
            return _engine.Replication.IsReplica && _engine.Server.Loading is null && WritableReplicaExpiry.RemoveNext(nowMs);
        }

        // Recheck the keys whose expiry was postponed during a slot move before expiring any others. That way no more expiries are postponed during the
        // recheck, so it always finishes.
        if (_isResuming && ResumeSome())
        {
            return true;
        }

        for (int i = 0; i < _engine.Store.DatabaseCount; i++)
        {
            Database database = _engine.Store[_nextDatabase];
            _nextDatabase = (_nextDatabase + 1) % _engine.Store.DatabaseCount;
            var round = new ActiveExpiryPass(this, database);
            bool found = Fields.RemoveFromNextHash(database, nowMs);
            if (database.ExpiringCount > 0
                && database.ExpireSome(nowMs, KeysPerRound, ref round, static (ref ActiveExpiryPass state, KeyValueEntry entry) => state.Remove(entry)) > 0)
            {
                found = true;
            }

            if (found)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>How overdue the oldest expired key or field still in memory is, in milliseconds; 0 if there is none.</summary>
    internal long LatenessMs(long nowMs)
    {
        long first = nowMs;
        for (int i = 0; i < _engine.Store.DatabaseCount; i++)
        {
            Database database = _engine.Store[i];
            first = database.ExpiringCount > 0 ? Math.Min(first, database.NextExpireAtMs) : first;
            first = database.ExpiringHashCount > 0 ? Math.Min(first, database.NextFieldExpiryMs) : first;
        }

        return nowMs - first;
    }

    /// <summary>The percentage of keys with an expiry that have expired but are still in memory, estimated from a sample of each database.</summary>
    internal double EstimateStalePercent(long nowMs)
    {
        const int samplesPerDatabase = 20;
        double stale = 0;
        long expiring = 0;
        for (int i = 0; i < _engine.Store.DatabaseCount; i++)
        {
            Database database = _engine.Store[i];
            if (database.ExpiringCount == 0)
            {
                continue;
            }

            int found = 0;
            for (int n = 0; n < samplesPerDatabase; n++)
            {
                found += database.RandomExpiringEntry(_engine.Random.Next()).IsExpired(nowMs) ? 1 : 0;
            }

            stale += (double)found / samplesPerDatabase * database.ExpiringCount;
            expiring += database.ExpiringCount;
        }

        return expiring == 0 ? 0 : 100 * stale / expiring;
    }

    private bool ResumeSome()
    {
        _isResuming = false;
        for (int i = 0; i < _engine.Store.DatabaseCount && !_isResuming; i++)
        {
            _isResuming = _engine.Store[i].ResumeExpiry(IndexEntriesPerRound);
        }

        return _isResuming;
    }

    private readonly struct ActiveExpiryPass(ExpiredKeyRemover policy, Database database)
    {
        public void Remove(KeyValueEntry entry)
        {
            if (!policy.IsResponsibleFor(entry.Key))
            {
                database.DeferExpiry(entry);
                return;
            }

            policy.Remove(database, entry.Key);
            policy._engine.Propagation.Flush();
        }
    }
}
