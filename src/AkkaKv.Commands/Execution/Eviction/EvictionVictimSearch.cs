using AkkaKv.Commands.Parameters;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Execution.Eviction;

/// <summary>
/// Finds the next key to evict. LRU, LRM and LFU sample <c>maxmemory-samples</c> keys per database and take the best candidate seen so far; the TTL policy
/// knows the next expiring key exactly. Keys of slots that this shard does not own are never evicted.
/// </summary>
internal sealed class EvictionVictimSearch(CommandEngine engine)
{
    /// <summary>
    /// The search gives up on a database after it has drawn this many keys in a row that belong to other shards' slots, and so may not be evicted.
    /// </summary>
    private const int DrawsMax = 256;

    private readonly EvictionPool _pool = new();
    private readonly EvictionCandidate _single = new();
    private EvictionPolicy _policy = EvictionPolicy.NoEviction;
    private int _nextDatabase;

    /// <summary>Finds the next key to evict; null if no key may be evicted. The result is valid until the next search.</summary>
    public EvictionCandidate? Find(long nowMs)
    {
        EvictionPolicy policy = engine.Settings.MaxMemoryPolicy;
        if (policy != _policy)
        {
            _policy = policy;
            _pool.Clear();
        }

        return policy.Order switch
        {
            EvictionOrder.None => null,
            EvictionOrder.Random => FindAny(),
            EvictionOrder.EarliestExpiry => FindEarliest(),
            _ => FindBest(nowMs),
        };
    }

    /// <summary>
    /// Finds the best key to evict in the pool. Candidates are copies of key names, so keys that were removed or used since sampling are skipped.
    /// </summary>
    private EvictionCandidate? FindBest(long nowMs)
    {
        while (Sample(nowMs))
        {
            while (_pool.TryTake(out EvictionCandidate? candidate))
            {
                KeyValueEntry entry = engine.Store[candidate.Database].Find(candidate.Key);
                if (entry.Exists && IsEvictable(entry) && Score(entry, nowMs) >= candidate.Score)
                {
                    return candidate;
                }
            }
        }

        return null;
    }

    /// <summary>Offers a sample of each database to the eviction pool. Returns false if no database has a key to evict.</summary>
    private bool Sample(long nowMs)
    {
        bool found = false;
        for (int i = 0; i < engine.Store.DatabaseCount; i++)
        {
            Database database = engine.Store[i];
            for (long sample = Math.Min(engine.Settings.MaxMemorySamples, CountOf(database));
                sample > 0 && RandomOf(database) is { Exists: true } entry; sample--)
            {
                found = true;
                _pool.Offer(i, entry.Key, Score(entry, nowMs));
            }
        }

        return found;
    }

    /// <summary>Finds a key to evict by taking the databases in turn, so that each loses keys at the same pace.</summary>
    private EvictionCandidate? FindAny()
    {
        for (int i = 0; i < engine.Store.DatabaseCount; i++)
        {
            _nextDatabase = (_nextDatabase + 1) % engine.Store.DatabaseCount;
            Database database = engine.Store[_nextDatabase];
            if (CountOf(database) > 0 && RandomOf(database) is { Exists: true } entry)
            {
                _single.Set(_nextDatabase, entry.Key, score: 0);
                return _single;
            }
        }

        return null;
    }

    private EvictionCandidate? FindEarliest()
    {
        Database? earliest = null;
        for (int i = 0; i < engine.Store.DatabaseCount; i++)
        {
            Database database = engine.Store[i];
            DeferForeignKeys(database);
            if (database.ExpiringCount > 0 && (earliest is null || database.NextExpireAtMs < earliest.NextExpireAtMs))
            {
                earliest = database;
            }
        }

        if (earliest is null)
        {
            return null;
        }

        if (!engine.Owns(earliest.NextExpiringEntry.Key))
        {
            return FindAny();
        }

        _single.Set(earliest.Index, earliest.NextExpiringEntry.Key, score: 0);
        return _single;
    }

    /// <summary>
    /// Skips keys in other shards' slots, which must not be evicted, by moving them away from the front of the expiry index. Only a limited number of keys is
    /// moved per call.
    /// </summary>
    private void DeferForeignKeys(Database database)
    {
        for (int i = 0; i < DrawsMax && database.NextExpiringEntry is { Exists: true } entry && !engine.Owns(entry.Key); i++)
        {
            database.DeferExpiry(entry);
        }
    }

    private long Score(KeyValueEntry entry, long nowMs) =>
        _policy.CountsUses
            ? byte.MaxValue - LfuCounter.At(entry.AccessClock, nowMs, engine.Settings.LfuDecayMinutes)
            : KeyLastAccessClock.IdleSeconds(entry.AccessClock, nowMs);

    private bool IsEvictable(KeyValueEntry entry) => (!_policy.OnlyExpiring || entry.ExpireAtMs != Database.NoExpiry) && engine.Owns(entry.Key);

    private long CountOf(Database database) => _policy.OnlyExpiring ? database.ExpiringCount : database.Count;

    private KeyValueEntry RandomOf(Database database)
    {
        for (int i = 0; i < DrawsMax; i++)
        {
            KeyValueEntry entry = _policy.OnlyExpiring ? database.RandomExpiringEntry(engine.Random.Next()) : database.RandomEntry(engine.Random.Next());
            if (engine.Owns(entry.Key))
            {
                return entry;
            }
        }

        return default;
    }
}
