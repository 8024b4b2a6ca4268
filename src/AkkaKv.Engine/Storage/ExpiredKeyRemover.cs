using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Statistics;
using AkkaKv.Keyspace;

namespace AkkaKv.Engine.Storage;

/// <summary>
/// Removes expired keys on a master: on access, and incrementally in the background. Each removal is propagated as DEL, so replicas follow the master's clock,
/// not their own.
/// </summary>
internal sealed class ExpiredKeyRemover(
    KeyValueStore store, ServerSettings settings, IServerControl server, IReplicationControl replication, RandomSequence random, WriteAuthority authority,
    ServerStatistics statistics, WritableReplicaKeyExpiry replicaExpiry, CommandEffects effects, LazyFree lazyFree)
{
    /// <summary>How many expired keys are removed between clock reads: some tens of microseconds of work.</summary>
    private const int KeysPerRound = 32;

    /// <summary>
    /// How many entries of the expiry index are examined between two clock reads, when searching for keys whose expiry was postponed during a slot move.
    /// </summary>
    private const int IndexEntriesPerRound = 1024;

    private readonly KeyNameBuffer _key = new();
    private int _nextDatabase;
    private bool _isResuming;

    /// <summary>Removes expired hash fields.</summary>
    internal ExpiredHashFieldRemover Fields { get; } = new ExpiredHashFieldRemover(authority, statistics, effects);

    /// <summary>Expires the keys that clients wrote on a writable replica.</summary>
    internal WritableReplicaKeyExpiry WritableReplicaExpiry => replicaExpiry;

    /// <summary>Reconsiders keys whose expiry was deferred, after a slot move has completed or been aborted.</summary>
    internal void ResumeDeferred() => _isResuming = true;

    /// <summary>Removes an expired key and notifies replicas, watchers and subscribers.</summary>
    internal void Remove(Database database, ReadOnlySpan<byte> key)
    {
        // Copy the key's name, because it may lie in the entry that is about to be freed.
        ReadOnlySpan<byte> name = _key.Hold(key);
        effects.BeforeRemoval("expired"u8, name, database);
        lazyFree.Remove(database, name, settings.LazyFreeLazyExpire);
        statistics.ExpiredKeys++;
        effects.CountChanges(1);
        effects.PropagateRemoval(database.Index, 2);
        effects.PropagateArgument(settings.LazyFreeLazyExpire ? "UNLINK"u8 : "DEL"u8);
        effects.PropagateArgument(name);
        effects.KeyChanged(by: null, database, name);
        effects.Notify(KeyspaceEvents.Expired, "expired"u8, name, database);
    }

    /// <summary>
    /// Removes a few expired keys, or expired fields of one hash, in the background. Each removal is propagated as a separate command. Returns false if there
    /// was none, or if another server decides expiry.
    /// </summary>
    internal bool RemoveSome(long nowMs)
    {
        if (!settings.ActiveExpire || settings.FollowsSource)
        {
            return false;
        }

        if (!authority.ExpiresKeys(nowMs))
        {
            return replication.IsReplica && server.Loading is null && RemoveNextOnReplica(nowMs);
        }

        // Recheck the keys whose expiry was postponed during a slot move before expiring any others. That way no more expiries are postponed during the
        // recheck, so it always finishes.
        if (_isResuming && ResumeSome())
        {
            return true;
        }

        for (int i = 0; i < store.DatabaseCount; i++)
        {
            Database database = store[_nextDatabase];
            _nextDatabase = (_nextDatabase + 1) % store.DatabaseCount;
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
        for (int i = 0; i < store.DatabaseCount; i++)
        {
            Database database = store[i];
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
        for (int i = 0; i < store.DatabaseCount; i++)
        {
            Database database = store[i];
            if (database.ExpiringCount == 0)
            {
                continue;
            }

            int found = 0;
            for (int n = 0; n < samplesPerDatabase; n++)
            {
                found += database.RandomExpiringEntry(random.Next()).IsExpired(nowMs) ? 1 : 0;
            }

            stale += (double)found / samplesPerDatabase * database.ExpiringCount;
            expiring += database.ExpiringCount;
        }

        return expiring == 0 ? 0 : 100 * stale / expiring;
    }

    /// <summary>Removes the next expired key that a writable replica's own client has written. Returns false if there is none.</summary>
    private bool RemoveNextOnReplica(long nowMs)
    {
        if (replicaExpiry.TakeDue(nowMs) is not var (index, key))
        {
            return false;
        }

        Database database = store[index];
        KeyValueEntry entry = database.Find(key);
        if (entry.Exists && entry.IsExpired(nowMs))
        {
            Remove(database, key);
        }
        else if (entry.Exists && entry.HasExpiringFields)
        {
            Fields.RemoveSome(database, key, nowMs);
        }

        effects.Flush();
        replicaExpiry.Remember(database, key);
        return true;
    }

    private void RemoveOrDefer(Database database, KeyValueEntry entry)
    {
        if (!authority.IsResponsibleFor(entry.Key))
        {
            database.DeferExpiry(entry);
            return;
        }

        Remove(database, entry.Key);
        effects.Flush();
    }

    private bool ResumeSome()
    {
        _isResuming = false;
        for (int i = 0; i < store.DatabaseCount && !_isResuming; i++)
        {
            _isResuming = store[i].ResumeExpiry(IndexEntriesPerRound);
        }

        return _isResuming;
    }

    private readonly struct ActiveExpiryPass(ExpiredKeyRemover policy, Database database)
    {
        public void Remove(KeyValueEntry entry) => policy.RemoveOrDefer(database, entry);
    }
}
