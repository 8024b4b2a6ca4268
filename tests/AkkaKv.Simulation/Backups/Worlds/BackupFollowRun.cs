using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Recording;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Failures;

namespace AkkaKv.Simulation.Backups.Worlds;

/// <summary>A simulation run in which <c>backup follow</c> runs as a service.</summary>
internal sealed class BackupFollowRun(ClusterSimulation source, BackupSimulationOptions plan, DataLossBudget budget)
    : ArchiveSimulationRun(source, plan, budget)
{
    /// <summary>The Unix times near which a data node exited or a slot move entered a new stage. The test restores the backup to these times.</summary>
    private readonly List<long> _eventTimesMs = [];
    private JobProgress _progress = new();
    private SimulatedBackupToolProcess? _follower;
    private long? _firstStoredMs;
    private bool _isStopped;

    public override void Start()
    {
        base.Start();
        Source.Ended += _ => NoteEvent();
        Source.Moves.Entered += _ => NoteEvent();
        Supervise(StartFollower, _ =>
        {
            NoteProgress();
            Verify();
            return _isStopped;
        });
    }

    public override void Recover()
    {
        var nowMs = Tool.UnixMs;
        Await("new point", () => _progress.CompleteUntilMs > nowMs && _follower is { HasEnded: false, WasSignalled: false });
        NoteProgress();
    }

    /// <summary>
    /// Waits until the archive has the final data. With a retention period, it then stops <c>backup follow</c>, which would expire the restore points that the
    /// test needs. Without a retention period, <c>backup follow</c> keeps running during the test's restores.
    /// </summary>
    protected override void StoreFinalData()
    {
        Recover();
        if (Plan.Archive.RetentionMs is null)
        {
            return;
        }

        _isStopped = true;
        _follower!.Terminate();
        Await("end of the follower", () => _follower.HasEnded);
    }

    protected override IEnumerable<long> DrawTimes(IReadOnlyList<RestorableRange> listed)
    {
        var (fromMs, toMs) = (listed[0].FromMs, listed[^1].ToMs);
        if (fromMs > Math.Max(_firstStoredMs!.Value, (Tool.UnixMs - Plan.Archive.RetentionMs) ?? 0))
        {
            throw new InvariantViolation("archive", $"the times before {TrueMsOf(fromMs)} ms are gone too early");
        }

        return _eventTimesMs.Where(timeMs => timeMs >= fromMs && timeMs <= toMs)
            .Concat(listed.SelectMany(range => new[] { range.FromMs, range.ToMs, Random.Between(range.FromMs, range.ToMs) }));
    }

    private void NoteEvent() => _eventTimesMs.Add(Tool.UnixMs + Random.Between(-200, 100));

    private void NoteProgress()
    {
        _firstStoredMs ??= _progress.CompleteUntilMs;
        StoredUntilMs = Math.Max(StoredUntilMs, _progress.CompleteUntilMs ?? 0);
    }

    private SimulatedBackupToolProcess<bool> StartFollower()
    {
        _progress = new JobProgress();
        var started = Tool.Start(
            (loop, stop) => BackupJob.FollowAsync(loop, DrawAccess(Source), StoreOf(loop), Plan.Recorder, Plan.Archive, _progress, stop), "follow");
        _follower = started;
        return started;
    }
}
