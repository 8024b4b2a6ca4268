using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Storage;
using AkkaKv.Keyspace;

namespace AkkaKv.Engine.Eviction;

/// <summary>
/// Finds the next key to evict. LRU, LRM and LFU sample <c>maxmemory-samples</c> keys per database and take the best candidate seen so far; the TTL policy
/// knows the next expiring key exactly. Protected keys, and keys of slots that this shard does not own, are never evicted.
/// </summary>
/// <remarks>While prefixes are protected, the TTL policy samples too, as in Redis: the keys that expire next may all be protected.</remarks>
internal sealed class EvictionVictimSearch(
    KeyValueStore store, ServerSettings settings, RandomSequence random, WriteAuthority authority, EvictableKeys evictable)
{
    /// <summary>
    /// The search for a key to evict gives up on a database after this many sampled keys in a row belong to other shards' slots. Such keys must not be evicted.
    /// </summary>
    private const int DrawsMax = 256;

    private readonly EvictionPool _pool = new();
    private readonly EvictionCandidate _single = new();
    private EvictionPolicy _policy = EvictionPolicy.NoEviction;
    private int _nextDatabase;

    /// <summary>Finds the next key to evict; null if no key may be evicted. The result is valid until the next search.</summary>
    public EvictionCandidate? Find(long nowMs)
    {
        EvictionPolicy policy = settings.MaxMemoryPolicy;
        if (policy != _policy)
        {
            _policy = policy;
            _pool.Clear();
        }

        // Each search does a step, so that the choice does not stay limited to the keys that were indexed first.
        evictable.ContinueIndexing();
        return policy.Order switch
        {
            EvictionOrder.None => null,
            EvictionOrder.Random => FindAny(),
            EvictionOrder.EarliestExpiry when !evictable.AreIndexed => FindEarliest(),
            _ => FindBest(nowMs),
        };
    }

    /// <summary>
    /// Finds the best key to evict among the sampled candidates in the eviction pool. Skips those that were removed, used or protected since they were sampled.
    /// </summary>
    private EvictionCandidate? FindBest(long nowMs)
    {
        while (Sample(nowMs))
        {
            while (_pool.TryTake(out EvictionCandidate? candidate))
            {
                KeyValueEntry entry = store[candidate.Database].Find(candidate.Key);
                bool isProtected = settings.MaxMemoryProtected.Covers(candidate.Database, candidate.Key);
                if (entry.Exists && !isProtected && IsEvictable(entry) && Score(entry, nowMs) >= candidate.Score)
                {
                    return candidate;
                }
            }
        }

        return null;
    }

    /// <summary>
    /// Samples keys from each database and offers them to the eviction pool as candidates. Returns false if no database has a key that may be evicted.
    /// </summary>
    private bool Sample(long nowMs)
    {
        bool found = false;
        for (int i = 0; i < store.DatabaseCount; i++)
        {
            Database database = store[i];
            for (long sample = Math.Min(settings.MaxMemorySamples, evictable.CountIn(database));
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
        for (int i = 0; i < store.DatabaseCount; i++)
        {
            _nextDatabase = (_nextDatabase + 1) % store.DatabaseCount;
            Database database = store[_nextDatabase];
            if (evictable.CountIn(database) > 0 && RandomOf(database) is { Exists: true } entry)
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
        for (int i = 0; i < store.DatabaseCount; i++)
        {
            Database database = store[i];
            if (settings.MaxMemoryProtected.CoversDatabase(i))
            {
                continue;
            }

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

        if (!authority.MayEvict(earliest.NextExpiringEntry.Key))
        {
            return FindAny();
        }

        _single.Set(earliest.Index, earliest.NextExpiringEntry.Key, score: 0);
        return _single;
    }

    /// <summary>
    /// Moves locked keys and those of other shards away from the front of the expiry index, because they must not be evicted. Moves a limited
    /// number of keys per call.
    /// </summary>
    private void DeferForeignKeys(Database database)
    {
        for (int i = 0; i < DrawsMax && database.NextExpiringEntry is { Exists: true } entry && !authority.MayEvict(entry.Key); i++)
        {
            database.DeferExpiry(entry);
        }
    }

    private long Score(KeyValueEntry entry, long nowMs) =>
        _policy.IsLfu ? byte.MaxValue - LfuCounter.At(entry.AccessClock, nowMs, settings.LfuDecayMinutes)
        : _policy.Order == EvictionOrder.EarliestExpiry ? -entry.ExpireAtMs
        : KeyLastAccessClock.IdleSeconds(entry.AccessClock, nowMs);

    private bool IsEvictable(KeyValueEntry entry) => (!_policy.OnlyExpiring || entry.ExpireAtMs != Database.NoExpiry) && authority.MayEvict(entry.Key);

    private KeyValueEntry RandomOf(Database database)
    {
        for (int i = 0; i < DrawsMax; i++)
        {
            KeyValueEntry entry = evictable.PickFrom(database, random.Next());
            if (authority.MayEvict(entry.Key) && !ImportMarkerKeys.IsNeverEvicted(entry.Key))
            {
                return entry;
            }
        }

        return default;
    }
}
