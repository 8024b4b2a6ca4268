using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Eviction;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Ownership;
using AkkaKv.Engine.Placement;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Statistics;
using AkkaKv.Engine.Storage;
using AkkaKv.Engine.Tracking;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Platform;

namespace AkkaKv.Engine.Maintenance;

/// <summary>
/// Background work that must keep pace with commands: expiry, freeing large removed values, trimming the tracking table, and the jobs of the modules. It runs
/// in slices of half a millisecond between requests. Its budget is a share of the time, not a number of keys, so it scales with the load; an idle server gives
/// it all the time. Behind slow commands the slices are longer; see <see cref="BackgroundShare"/>.
/// </summary>
internal sealed class BackgroundWork(
    KeyValueStore store, ServerSettings settings, IServerControl server, EngineModules modules, ShardScope scope, TurnRequests turns,
    ServerStatistics statistics, LatencyMonitor latency, TrackingTable trackingTable, CommandEffects effects, ExpiredKeyRemover expiry,
    ForeignKeyRemover foreignKeyRemover, SlotMemoryMeter slotMemory, ShardPlacement placement, EvictableKeys evictable)
{
    // The number of elements that one step of background work handles, for example when freeing a large value. Such a step takes about 0.1 ms.
    private const int ElementsPerRound = 1000;

    // The minimum percentage of time for background work on a saturated server.
    private const int ShareMin = 50;
    private const int SharePerEffort = 3;

    // When the removal of expired keys falls behind, each delay of this many milliseconds adds one percentage point to background work's share of the time, so
    // that expired keys do not pile up.
    private const int MsLatePerShare = 20;
    private const int ShareForLatenessMax = 25;
    private const int ShareMax = 90;

    private static readonly int OwnJobCount = Enum.GetValues<BackgroundJobKind>().Length;

    // The modules' jobs take their turns after the engine's own, and are numbered after them.
    private readonly List<Func<long, bool>> _moduleJobs = [];
    private long _restsUntil;
    private long? _waitsSince;
    private int _nextJob;
    private bool _hasWorkLeft;
    private bool _hadClientRequests;

    private enum BackgroundJobKind
    {
        Expire,
        Reclaim,
        ForgetCachedKeys,
        RemoveForeignKeys,
        ScanKeys,
        MeasureSlots,
    }

    private int JobCount => OwnJobCount + _moduleJobs.Count;

    /// <inheritdoc cref="EngineModule.BackgroundJobs"/>
    public void AddJobs(IEnumerable<Func<long, bool>> jobs) => _moduleJobs.AddRange(jobs);

    /// <summary>Records that a client's request is being executed.</summary>
    public void NoteRequest() => _hadClientRequests = true;

    /// <summary>Signals new background work, which begins after the current batch of requests.</summary>
    public void Wake() => _hasWorkLeft = true;

    /// <summary>Runs the time-driven background jobs and one slice of background work. Called several times a second.</summary>
    public void Cron(long nowMs)
    {
        foreach (EngineModule module in modules.All)
        {
            module.BeginCron(nowMs);
        }

        DoSlice(nowMs);
        foreach (EngineModule module in modules.All)
        {
            module.EndCron(nowMs);
        }
    }

    /// <summary>Runs about half a millisecond of background work after a batch of requests, unless background work has used up its share of the time.</summary>
    public void EndTurn(long nowMs)
    {
        if (_hasWorkLeft ? server.TimestampNanoseconds >= _restsUntil : store.ReclaimCount > 0)
        {
            DoSlice(nowMs);
        }
    }

    /// <summary>
    /// Continues unfinished background work after the queued messages have been processed. If no request ran meanwhile, the server is idle and the work's time
    /// share is not limited.
    /// </summary>
    public void Continue(long nowMs)
    {
        if (!_hasWorkLeft)
        {
            return;
        }

        if (_hadClientRequests && server.TimestampNanoseconds < _restsUntil)
        {
            _hadClientRequests = false;
            turns.RequestTurn();
            return;
        }

        DoSlice(nowMs);
    }

    private void DoSlice(long nowMs)
    {
        long started = server.TimestampNanoseconds;
        long until = started + Math.Max(BackgroundShare.EarnedBy(started - (_waitsSince ?? started)), BackgroundShare.SliceNanoseconds);
        long ended = started;
        _hasWorkLeft = false;
        _hadClientRequests = false;
        for (int i = 0; i < JobCount; i++)
        {
            if (ended >= until && i > 0)
            {
                // This run of background work has used up its time, so leave the remaining jobs for the next run.
                _hasWorkLeft = true;
                break;
            }

            long begun = ended;
            var job = (BackgroundJobKind)_nextJob;
            _nextJob = (_nextJob + 1) % JobCount;
            _hasWorkLeft |= Do(job, nowMs, until, ref ended);
            if (job == BackgroundJobKind.Expire)
            {
                statistics.ExpiryCycleNanoseconds += ended - begun;
                latency.Observe(LatencyMonitor.ExpireCycle, ended - begun, nowMs);
            }
        }

        _waitsSince = _hasWorkLeft ? ended : null;
        if (_hasWorkLeft)
        {
            int share = Share(nowMs);
            _restsUntil = ended + ((ended - started) * (100 - share) / share);
            turns.RequestTurn();
        }

        foreach (EngineModule module in modules.All)
        {
            module.EndSlice(nowMs);
        }
    }

    private int Share(long nowMs)
    {
        long forLateness = Math.Min(expiry.LatenessMs(nowMs) / MsLatePerShare, ShareForLatenessMax);
        return Math.Min(ShareMin + (SharePerEffort * (settings.ActiveExpireEffort - 1)) + (int)forLateness, ShareMax);
    }

    /// <summary>Runs one background job until it is done or its time runs out. Returns whether work remains.</summary>
    private bool Do(BackgroundJobKind job, long nowMs, long until, ref long now)
    {
        while (DoSome(job, nowMs))
        {
            effects.UpdateObservers(nowMs);
            now = server.TimestampNanoseconds;
            if (now >= until)
            {
                statistics.ExpiryCyclesCutShort += job == BackgroundJobKind.Expire ? 1 : 0;
                return true;
            }
        }

        now = server.TimestampNanoseconds;
        return false;
    }

    /// <summary>Does a small amount of work, some tens of microseconds, on one background job. Returns false if the job had nothing to do.</summary>
    private bool DoSome(BackgroundJobKind job, long nowMs)
    {
        switch (job)
        {
            case BackgroundJobKind.Expire:
                bool hasRemovedIds = ExpireIdempotentIds(store, nowMs);
                return expiry.RemoveSome(nowMs) || hasRemovedIds;
            case BackgroundJobKind.Reclaim when store.ReclaimCount > 0:
                store.ReclaimSome(ElementsPerRound);
                return true;
            case BackgroundJobKind.ForgetCachedKeys when trackingTable.Exceeds(settings.TrackingTableMaxKeys):
                trackingTable.DropSome(settings.TrackingTableMaxKeys);
                return true;
            case BackgroundJobKind.RemoveForeignKeys:
                return foreignKeyRemover.RemoveSome(nowMs);
            case BackgroundJobKind.ScanKeys:
                return placement.ContinueScans() || scope.Cluster?.LoadScan?.MeasureSome() == true || evictable.ContinueIndexing();
            case BackgroundJobKind.MeasureSlots:
                return slotMemory.MeasureSome(nowMs);
            default:
                return (int)job >= OwnJobCount && _moduleJobs[(int)job - OwnJobCount](nowMs);
        }
    }

    /// <summary>
    /// Removes some of the expired ids that streams keep to deduplicate XADD retries, in each database. Returns false if there was nothing to do.
    /// </summary>
    private static bool ExpireIdempotentIds(KeyValueStore store, long nowMs)
    {
        bool hasWorked = false;
        for (int i = 0; i < store.DatabaseCount; i++)
        {
            hasWorked |= store[i].ExpireIdempotentIds(nowMs);
        }

        return hasWorked;
    }
}
