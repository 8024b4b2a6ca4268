using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Ownership;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Statistics;
using AkkaKv.Engine.Storage;
using AkkaKv.Keyspace;
using AkkaKv.Platform;

namespace AkkaKv.Engine.Eviction;

/// <summary>
/// Keeps memory below <c>maxmemory</c> by evicting keys before every command. If an eviction runs out of time, it continues between commands. Modelled on Redis
/// 7.0's performEvictions.
/// </summary>
internal sealed class MaxMemoryEnforcer(
    KeyValueStore store, ServerSettings settings, IServerControl server, IReplicationControl replication, CommandPauseState pause, TurnRequests turns,
    ServerStatistics statistics, CommandEffects effects, MaxMemoryAccounting memory, LazyFree lazyFree, ExpiredKeyRemover expiry,
    ForeignKeyRemover foreignKeyRemover, CommandRunner runner, ScriptCache scriptCache, SlotImportCoordinator imports, EvictionVictimSearch victims,
    WriteThrottle throttle, EvictableKeys evictable, CatalogStatus catalog)
{
    private const int KeysBetweenChecks = 16;
    private const int LinearTenacity = 10;
    private const int EndlessTenacity = 100;
    private const long NanosecondsPerTenacity = 50_000;
    private const double GrowthPerTenacity = 1.15;

    private long _exceededSince;
    private bool _isExceeded;
    private long _exceededNanoseconds;
    private bool _isContinuing;
    private long? _interruptedAt;

    /// <inheritdoc cref="MaxMemoryAccounting.IsOutOfMemory"/>
    public bool IsOutOfMemory => memory.IsOutOfMemory;

    /// <summary>The bytes that count towards maxmemory.</summary>
    public long CountedBytes => memory.CountedBytes;

    /// <inheritdoc cref="MaxMemoryAccounting.SharedOverhead"/>
    public long SharedOverhead => memory.SharedOverhead;

    /// <summary>The total time that memory was above the limit, including during eviction, in milliseconds.</summary>
    public long ExceededMs => (_exceededNanoseconds + CurrentNanoseconds) / 1_000_000;

    /// <summary>How long memory has currently been above the limit, in milliseconds; 0 if it is not.</summary>
    public long CurrentlyExceededMs => CurrentNanoseconds / 1_000_000;

    /// <summary>The memory of keys and values, excluding removed values that are still being freed.</summary>
    private long UsedByData => store.UsedMemory - store.ReclaimBytes;

    /// <summary>
    /// Whether the cluster protects keys, and this node may have missed a further rule. A refused write can be repeated, whereas an evicted key is gone. A
    /// plain cache goes on evicting.
    /// </summary>
    private bool MayLackProtection => catalog.MayLackChanges && settings.MaxMemoryProtected.Count > 0;

    /// <summary>
    /// A standby evicts nothing, and must hold all keys of a full primary with the same limit, besides its follower's requests. The bound keeps a standby that
    /// is far too small within its machine.
    /// </summary>
    private long StandbyExcess => settings.Role.IsReadOnly ? settings.MaxMemory / 4 : 0;

    private long CurrentNanoseconds => _isExceeded ? server.TimestampNanoseconds - _exceededSince : 0;

    /// <summary>
    /// Evicts until memory fits or the time limit is reached; in the latter case eviction continues between commands. Returns false only if memory does not fit
    /// and nothing can be evicted.
    /// </summary>
    /// <param name="nowMs">The current time in Unix milliseconds.</param>
    /// <param name="replyBytes">The memory of replies buffered until the current batch of requests ends, which is not counted elsewhere yet.</param>
    public bool Enforce(long nowMs, long replyBytes = 0)
    {
        if (settings.MaxMemory == 0)
        {
            return true;
        }

        EvictionState state = Excess(replyBytes) <= 0 || !MayEvict(nowMs) ? EvictionState.Kept : Evict(nowMs, replyBytes);
        Finish(state);
        return state != EvictionState.Exhausted;
    }

    /// <summary>Continues an eviction that <see cref="Enforce"/> left unfinished.</summary>
    public void Continue(long nowMs)
    {
        if (_isContinuing)
        {
            _isContinuing = false;
            Enforce(nowMs);
        }
    }

    /// <summary>Applies a new maxmemory: starts evicting without waiting for a command, or stops if memory now fits.</summary>
    public void LimitChanged()
    {
        if (Excess(0) <= 0)
        {
            Finish(EvictionState.Kept);
        }
        else if (!_isContinuing)
        {
            ContinueLater();
        }
    }

    /// <summary>Resets the time spent above maxmemory, for CONFIG RESETSTAT.</summary>
    public void ResetStatistics()
    {
        _exceededNanoseconds = 0;
        _exceededSince = server.TimestampNanoseconds;
    }

    /// <summary>The bytes by which memory exceeds maxmemory. Large removed values that are still being freed do not count, nor do added replies.</summary>
    private long Excess(long replyBytes)
    {
        long excess = settings.MaxMemory == 0 ? 0 : CountedBytes + replyBytes - settings.MemoryLimit;
        return excess > 0 ? excess - store.ReclaimBytes - replication.ToleratedMemoryExcess - StandbyExcess - CountExemptClientBytes() : excess;
    }

    /// <summary>
    /// The requests of a slowed bulk load wait in the clients' buffers, and would cause the refusals and evictions that their wait is to prevent. The bound
    /// keeps a process whose limit is 60 % of its machine within that machine.
    /// </summary>
    private long CountExemptClientBytes() =>
        Math.Max(memory.AddedReplies.CountExemptBytes(), throttle.AwaitsRoom ? Math.Min(memory.ClientBytes, settings.MaxMemory / 2) : 0);

    /// <summary>
    /// Whether keys may be evicted now: not on a replica that leaves eviction to its master, while loading, during a pause, or while clients wait for the
    /// check of the catalog.
    /// </summary>
    private bool MayEvict(long nowMs) =>
        server.Loading is null
        && !(replication.IsReplica && settings.ReplicaIgnoreMaxMemory)
        && !pause.IsActive(nowMs)
        && !catalog.HoldsClients;

    private EvictionState Evict(long nowMs, long replyBytes)
    {
        // A client can send an evicted script again, whereas an evicted key is gone.
        scriptCache.EvictSurplus();
        long toFree = Excess(replyBytes);
        long started = server.TimestampNanoseconds;
        long limit = TimeLimit();
        if (_interruptedAt is { } since && settings.MaxMemoryEvictionTenacity >= LinearTenacity)
        {
            // Otherwise slow commands could add data faster than short runs evict them.
            limit = Math.Max(limit, BackgroundShare.EarnedBy(runner.EndedAtNanoseconds - since));
        }

        long freed = 0;
        bool isLate = false;

        for (long before = UsedByData; freed < toFree && !isLate && RemoveInvisibleKeys(nowMs);)
        {
            effects.UpdateObservers(nowMs);
            freed = before - UsedByData;
            isLate = server.TimestampNanoseconds - started > limit;
        }

        for (int keys = 1; freed < toFree && !isLate; keys++)
        {
            EvictionCandidate? victim = settings.MaxMemoryPolicy.Order == EvictionOrder.None || settings.FollowsSource || MayLackProtection
                ? null
                : victims.Find(nowMs);
            if (victim is null && evictable.ContinueIndexing())
            {
                isLate = server.TimestampNanoseconds - started > limit;
                continue;
            }

            if (victim is null)
            {
                // Nothing is left to evict. Try to abort a running slot import; if that succeeds, the imported keys can be removed, so run eviction again.
                return imports.FailForLackOfMemory() ? Evict(nowMs, replyBytes) : EvictionState.Exhausted;
            }

            freed += Evict(victim, nowMs);
            isLate = keys % KeysBetweenChecks == 0 && server.TimestampNanoseconds - started > limit;
        }

        if (freed >= toFree)
        {
            return EvictionState.Kept;
        }

        ContinueLater();
        return EvictionState.Continuing;
    }

    /// <summary>Removes some keys that clients can no longer see: flushed, expired, or left over from slot moves. They go before any key is evicted.</summary>
    private bool RemoveInvisibleKeys(long nowMs) =>
        store.RemoveFlushedKeys() || expiry.RemoveSome(nowMs) || foreignKeyRemover.RemoveSome(nowMs);

    /// <summary>Removes a key as DEL would, and propagates the removal as a separate command.</summary>
    /// <returns>The bytes of data freed. Output buffered for replicas and subscribers is not subtracted.</returns>
    private long Evict(EvictionCandidate victim, long nowMs)
    {
        bool inBackground = settings.LazyFreeLazyEviction;
        Database database = store[victim.Database];
        long before = UsedByData;
        effects.BeforeRemoval("evicted"u8, victim.Key, database);
        lazyFree.Remove(database, victim.Key, inBackground);
        statistics.EvictedKeys++;
        effects.KeyChanged(by: null, database, victim.Key);
        effects.UpdateObservers(nowMs);
        long freed = before - UsedByData;
        effects.Notify(KeyspaceEvents.Evicted, "evicted"u8, victim.Key, database);

        effects.PropagateRemoval(database.Index, 2);
        effects.PropagateArgument(inBackground ? "UNLINK"u8 : "DEL"u8);
        effects.PropagateArgument(victim.Key);
        effects.Flush();
        return freed;
    }

    /// <summary>
    /// The time limit of one eviction run, derived from maxmemory-eviction-tenacity as in Redis. It grows linearly to half a millisecond at tenacity 10, then
    /// by 15 % for each further unit, and is unlimited at 100.
    /// </summary>
    private long TimeLimit()
    {
        int tenacity = settings.MaxMemoryEvictionTenacity;
        return tenacity switch
        {
            <= LinearTenacity => NanosecondsPerTenacity * tenacity,
            < EndlessTenacity => (long)(NanosecondsPerTenacity * LinearTenacity * Math.Pow(GrowthPerTenacity, tenacity - LinearTenacity)),
            _ => long.MaxValue,
        };
    }

    private void ContinueLater()
    {
        _isContinuing = true;
        turns.RequestTurn();
    }

    private void Finish(EvictionState state)
    {
        memory.IsOutOfMemory = state == EvictionState.Exhausted;
        _interruptedAt = state == EvictionState.Continuing ? server.TimestampNanoseconds : null;
        bool exceeded = state != EvictionState.Kept;
        if (exceeded == _isExceeded)
        {
            return;
        }

        if (exceeded)
        {
            _exceededSince = server.TimestampNanoseconds;
        }
        else
        {
            _exceededNanoseconds += CurrentNanoseconds;
        }

        _isExceeded = exceeded;
    }

    private enum EvictionState
    {
        /// <summary>No eviction is under way: memory use is within <c>maxmemory</c>, or this server is currently not evicting keys.</summary>
        Kept,

        /// <summary>Memory is above the limit, and eviction continues between commands.</summary>
        Continuing,

        /// <summary>Memory is above the limit, and no key can be evicted.</summary>
        Exhausted,
    }
}
