using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Platform;

namespace AkkaKv.Engine.Execution.Eviction;

/// <summary>
/// Keeps memory below <c>maxmemory</c> by evicting keys before every command. If an eviction runs out of time, it continues between commands. Modelled on Redis
/// 7.0's performEvictions.
/// </summary>
internal sealed class MaxMemoryEnforcer
{
    private const int KeysBetweenChecks = 16;
    private const int LinearTenacity = 10;
    private const int EndlessTenacity = 100;
    private const long NanosecondsPerTenacity = 50_000;
    private const double GrowthPerTenacity = 1.15;

    private readonly CommandEngine _engine;
    private readonly EvictionVictimSearch _victims;
    private long _exceededSince;
    private bool _isExceeded;
    private long _exceededNanoseconds;
    private bool _isContinuing;
    private long? _interruptedAt;

    public MaxMemoryEnforcer(CommandEngine engine)
    {
        _engine = engine;
        _victims = new EvictionVictimSearch(engine);
    }

    /// <summary>
    /// Whether memory exceeded the limit before the running command and nothing could be evicted. Commands flagged deny-oom are then refused.
    /// </summary>
    public bool IsOutOfMemory { get; private set; }

    /// <summary>The bytes that count towards maxmemory.</summary>
    public long CountedBytes => MaxMemoryAccounting.Of(_engine);

    /// <inheritdoc cref="MaxMemoryAccounting.SharedOverhead"/>
    public long SharedOverhead => MaxMemoryAccounting.SharedOverhead(_engine);

    /// <summary>The total time that memory was above the limit, including during eviction, in milliseconds.</summary>
    public long ExceededMs => (_exceededNanoseconds + CurrentNanoseconds) / 1_000_000;

    /// <summary>How long memory has currently been above the limit, in milliseconds; 0 if it is not.</summary>
    public long CurrentlyExceededMs => CurrentNanoseconds / 1_000_000;

    /// <summary>The memory of keys and values, excluding removed values that are still being freed.</summary>
    private long UsedByData => _engine.Store.UsedMemory - _engine.Store.ReclaimBytes;

    private long CurrentNanoseconds => _isExceeded ? _engine.Server.TimestampNanoseconds - _exceededSince : 0;

    /// <summary>
    /// Evicts until memory fits or the time limit is reached; in the latter case eviction continues between commands. Returns false only if memory does not fit
    /// and nothing can be evicted.
    /// </summary>
    /// <param name="nowMs">The current time in Unix milliseconds.</param>
    /// <param name="replyBytes">The memory of replies buffered until the current batch of requests ends, which is not counted elsewhere yet.</param>
    public bool Enforce(long nowMs, long replyBytes = 0)
    {
        ServerSettings settings = _engine.Settings;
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
        _exceededSince = _engine.Server.TimestampNanoseconds;
    }

    /// <summary>The bytes by which memory exceeds maxmemory. Large removed values that are still being freed do not count.</summary>
    private long Excess(long replyBytes)
    {
        long excess = _engine.Settings.MaxMemory == 0 ? 0 : CountedBytes + replyBytes - _engine.Settings.MaxMemory;
        return excess > 0 ? excess - _engine.Store.ReclaimBytes : excess;
    }

    /// <summary>Whether keys may be evicted now: not on a replica that leaves eviction to its master, while loading, or during a pause.</summary>
    private bool MayEvict(long nowMs) =>
        _engine.Server.Loading is null
        && !(_engine.Replication.IsReplica && _engine.Settings.ReplicaIgnoreMaxMemory)
        && !_engine.Pause.IsActive(nowMs);

    private EvictionState Evict(long nowMs, long replyBytes)
    {
        // A client can send an evicted script again, whereas an evicted key is gone.
        _engine.Scripts.Cache.EvictSurplus();
        long toFree = Excess(replyBytes);
        long started = _engine.Server.TimestampNanoseconds;
        long limit = TimeLimit();
        if (_interruptedAt is { } since && _engine.Settings.MaxMemoryEvictionTenacity >= LinearTenacity)
        {
            // Otherwise slow commands could add data faster than short runs evict them.
            limit = Math.Max(limit, BackgroundShare.EarnedBy(_engine.CommandEndedAtNanoseconds - since));
        }

        long freed = 0;
        bool isLate = false;

        for (long before = UsedByData; freed < toFree && !isLate && RemoveInvisibleKeys(nowMs);)
        {
            _engine.KeyChanges.CatchUp(nowMs);
            freed = before - UsedByData;
            isLate = _engine.Server.TimestampNanoseconds - started > limit;
        }

        for (int keys = 1; freed < toFree && !isLate; keys++)
        {
            EvictionCandidate? victim = _engine.Settings.MaxMemoryPolicy.Order == EvictionOrder.None || _engine.Settings.ImportMode
                ? null
                : _victims.Find(nowMs);
            if (victim is null)
            {
                // Nothing is left to evict. Try to abort a running slot import; if that succeeds, the imported keys can be removed, so run eviction again.
                return _engine.Slots.Imports.FailForLackOfMemory() ? Evict(nowMs, replyBytes) : EvictionState.Exhausted;
            }

            freed += Evict(victim, nowMs);
            isLate = keys % KeysBetweenChecks == 0 && _engine.Server.TimestampNanoseconds - started > limit;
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
        _engine.Store.RemoveFlushedKeys() || _engine.Expiry.RemoveSome(nowMs) || _engine.ForeignKeys.RemoveSome(nowMs);

    /// <summary>Removes a key as DEL would, and propagates the removal as a separate command.</summary>
    /// <returns>The bytes of data freed. Output buffered for replicas and subscribers is not subtracted.</returns>
    private long Evict(EvictionCandidate victim, long nowMs)
    {
        bool inBackground = _engine.Settings.LazyFreeLazyEviction;
        Database database = _engine.Store[victim.Database];
        long before = UsedByData;
        _engine.LazyFree.Remove(database, victim.Key, inBackground);
        _engine.Statistics.EvictedKeys++;
        _engine.KeyChanges.KeyChanged(by: null, database, victim.Key);
        _engine.KeyChanges.CatchUp(nowMs);
        long freed = before - UsedByData;
        if ((_engine.Settings.NotifyKeyspaceEvents & KeyspaceEvents.Evicted) != 0)
        {
            _engine.PubSub.PublishKeyspaceEvent(_engine.Settings.NotifyKeyspaceEvents, "evicted"u8, victim.Key, database.Index);
        }

        _engine.Propagation.AddRemoval(database.Index, 2);
        _engine.Propagation.AddArgument(inBackground ? "UNLINK"u8 : "DEL"u8);
        _engine.Propagation.AddArgument(victim.Key);
        _engine.Propagation.Flush();
        return freed;
    }

    /// <summary>
    /// The time limit of one eviction run, derived from maxmemory-eviction-tenacity as in Redis. It grows linearly to half a millisecond at tenacity 10, then
    /// by 15 % for each further unit, and is unlimited at 100.
    /// </summary>
    private long TimeLimit()
    {
        int tenacity = _engine.Settings.MaxMemoryEvictionTenacity;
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
        _engine.Housekeeping.RequestTurn();
    }

    private void Finish(EvictionState state)
    {
        IsOutOfMemory = state == EvictionState.Exhausted;
        _interruptedAt = state == EvictionState.Continuing ? _engine.Server.TimestampNanoseconds : null;
        bool exceeded = state != EvictionState.Kept;
        if (exceeded == _isExceeded)
        {
            return;
        }

        if (exceeded)
        {
            _exceededSince = _engine.Server.TimestampNanoseconds;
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
