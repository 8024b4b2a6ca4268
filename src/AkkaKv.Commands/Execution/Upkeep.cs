using AkkaKv.Commands.Handlers.Streams;
using AkkaKv.Commands.Statistics;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Execution;

/// <summary>
/// Work that commands leave behind and that has to keep pace with them: removing what has expired, freeing large values that were removed, forgetting keys of client-side caches, long queries, building indexes. It is done in
/// slices of half a millisecond between requests. What it gets is a share of the time and no number of keys, so that it grows with what there is to do; when nobody else has anything to do, it gets all.
/// </summary>
internal sealed class Upkeep(CommandEngine engine)
{
    private const long SliceNanoseconds = 500_000;

    // About 0.1 ms of work.
    private const int ElementsPerRound = 1000;

    // Percent of the time while clients want all of it.
    private const int ShareMin = 50;
    private const int SharePerEffort = 3;

    // What stays although it should be gone raises the share, so that what comes faster than half the time can remove does not pile up: one percent for so many milliseconds.
    private const int MsLatePerShare = 20;
    private const int ShareForLatenessMax = 25;
    private const int ShareMax = 90;

    private static readonly int JobCount = Enum.GetValues<Job>().Length;

    private long _restsUntil;
    private int _firstJob;
    private bool _isLeft;
    private bool _othersHadTurns;

    private enum Job
    {
        Expire,
        Reclaim,
        ForgetCachedKeys,
        RemoveForeignKeys,
        SurveySlots,
        MeasureSlots,
        RunQueries,
        MaintainIndexes,
    }

    /// <summary>The sessions that wait for pending stream entries to become idle.</summary>
    public ClaimWaits ClaimWaits { get; } = new(engine);

    /// <summary>A client's request is executed.</summary>
    public void NoteRequest() => _othersHadTurns = true;

    /// <summary>There is new work, which begins at the end of the turn.</summary>
    public void Wake() => _isLeft = true;

    /// <summary>Several times a second: looks for what only time brings about, and begins.</summary>
    public void Cron(long nowMs)
    {
        engine.Indexes.Cron(nowMs);
        engine.Queries.Cron(nowMs);
        DoSlice(nowMs);
        ClaimWaits.SignalIdle(nowMs);
    }

    /// <summary>The host is about to give the thread to others: does a slice if its share of the time allows.</summary>
    public void EndTurn(long nowMs)
    {
        if (_isLeft ? engine.Server.TimestampNanoseconds >= _restsUntil : engine.Store.ReclaimCount > 0)
        {
            DoSlice(nowMs);
        }
    }

    /// <summary>What waited when there was work left has had its turn. If nobody has asked for anything since, the time is free.</summary>
    public void Continue(long nowMs)
    {
        if (!_isLeft)
        {
            return;
        }

        if (_othersHadTurns && engine.Server.TimestampNanoseconds < _restsUntil)
        {
            _othersHadTurns = false;
            engine.Housekeeping.RequestTurn();
            return;
        }

        DoSlice(nowMs);
    }

    private void DoSlice(long nowMs)
    {
        long started = engine.Server.TimestampNanoseconds;
        long until = started + SliceNanoseconds;
        long ended = started;
        _isLeft = false;
        _othersHadTurns = false;
        for (int i = 0; i < JobCount; i++)
        {
            if (ended >= until && i > 0)
            {
                // Whether there is more to do, the next slice will see.
                _isLeft = true;
                break;
            }

            long begun = ended;
            var job = (Job)((_firstJob + i) % JobCount);
            _isLeft |= Do(job, nowMs, until, ref ended);
            if (job == Job.Expire)
            {
                engine.Statistics.ExpiryCycleNanoseconds += ended - begun;
                engine.ObserveLatency(LatencyMonitor.ExpireCycle, ended - begun, nowMs);
            }
        }

        _firstJob = (_firstJob + 1) % JobCount;
        if (_isLeft)
        {
            int share = Share(nowMs);
            _restsUntil = ended + ((ended - started) * (100 - share) / share);
            engine.Housekeeping.RequestTurn();
        }

        if (engine.Queries.TakeHasFinished())
        {
            engine.Waiting.ResumeReady(nowMs);
        }
    }

    private int Share(long nowMs)
    {
        long forLateness = Math.Min(engine.Expiry.LatenessMs(nowMs) / MsLatePerShare, ShareForLatenessMax);
        return Math.Min(ShareMin + (SharePerEffort * (engine.Settings.ActiveExpireEffort - 1)) + (int)forLateness, ShareMax);
    }

    /// <summary>Does one kind of work until it is done or the time is over, and returns whether more is left.</summary>
    private bool Do(Job job, long nowMs, long until, ref long now)
    {
        while (DoSome(job, nowMs))
        {
            engine.Indexes.Updates.Apply(nowMs);
            now = engine.Server.TimestampNanoseconds;
            if (now >= until)
            {
                engine.Statistics.ExpiryCyclesCutShort += job == Job.Expire ? 1 : 0;
                return true;
            }
        }

        now = engine.Server.TimestampNanoseconds;
        return false;
    }

    /// <summary>Some tens of microseconds of one kind of work; false if there was nothing to do.</summary>
    private bool DoSome(Job job, long nowMs)
    {
        Store store = engine.Store;
        switch (job)
        {
            case Job.Expire:
                bool hasRemovedIds = IdempotencyCommands.ExpireSome(store, nowMs);
                return engine.Expiry.RemoveSome(nowMs) || hasRemovedIds;
            case Job.Reclaim when store.ReclaimCount > 0:
                store.ReclaimSome(ElementsPerRound);
                return true;
            case Job.ForgetCachedKeys when engine.Tracking.Exceeds(engine.Settings.TrackingTableMaxKeys):
                engine.Tracking.DropSome(engine.Settings.TrackingTableMaxKeys);
                return true;
            case Job.RemoveForeignKeys:
                return engine.ForeignKeys.RemoveSome(nowMs);
            case Job.SurveySlots when engine.Cluster?.Survey is { } survey:
                return survey.LookAtSome();
            case Job.MeasureSlots:
                return engine.Slots.Memory.MeasureSome(nowMs);
            case Job.RunQueries:
                // A query must not meet a document whose key is gone.
                engine.Indexes.Updates.Apply(nowMs);
                return engine.Queries.RunSome(nowMs);
            case Job.MaintainIndexes:
                return engine.Indexes.Updates.WorkSome(nowMs);
            default:
                return false;
        }
    }
}
