using AkkaKv.Backup;
using AkkaKv.Backup.Copying;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Failures;

namespace AkkaKv.Simulation.Backups.Worlds;

/// <summary>
/// Simulates <c>akkakv copy</c> running as a service while faults are injected into both clusters. At the end, the job cuts over to the target cluster while
/// clients are writing.
/// </summary>
internal sealed class ClusterCopySimulationRun(ClusterSimulation source, BackupSimulationOptions plan, DataLossBudget budget)
    : BackupToolRun(source, plan, budget)
{
    private const long PauseMs = 600_000;

    private TargetCluster? _target;
    private JobProgress _progress = new();
    private CopyJob? _job;
    private bool _replaces;
    private bool _wantsCutover;
    private bool _isCutOver;
    private bool _isPromoting;
    private bool _hasEndedForGood;

    private TargetCluster Target => _target ?? throw new InvalidOperationException("The target is not started.");

    public override void Start()
    {
        base.Start();
        _target = new TargetCluster(Source, Plan.Target, Random.Fork());
        Supervise(() => Tool.Start(CopyAsync, "copy"), ended =>
        {
            _replaces |= ended.Thrown is BackupException { Failure: BackupFailureKind.InUse or BackupFailureKind.Different };
            _isCutOver = ended.HasSucceeded && ended.GetResult().IsCutOver;
            return _hasEndedForGood = _isCutOver || _isPromoting;
        });
    }

    public override void BeginFaults()
    {
        base.BeginFaults();
        Target.BeginFaults();
    }

    public override void Heal()
    {
        base.Heal();
        Target.Heal();
    }

    public override void Recover()
    {
        Target.Recover();
        var nowMs = Tool.UnixMs;
        Await("new point at the target", () => _progress.CompleteUntilMs > nowMs);
    }

    public override void Finish()
    {
        Recover();
        Ledger.IsPaused = false;
        _replaces = false;
        if (Plan.HasPromotion)
        {
            Promote();
        }
        else
        {
            CutOver();
        }
    }

    /// <summary>
    /// Whether a failure of the cluster copy job is acceptable in this simulation. An error that demands <c>--replace</c> is acceptable if either cluster may
    /// have lost data, or once a cutover was requested, because it may be interrupted while taking the target cluster out of import mode.
    /// </summary>
    protected override bool IsExpected(BackupException failure, long startedAtMs)
    {
        return failure.IsTransient
            || (_isPromoting && failure.Failure == BackupFailureKind.InUse)
            || (Says("work directory") && Faults.WereOnSince(startedAtMs))
            || (Says("--replace") && (_wantsCutover || Source.Workload.MayHaveLostSince(0) || Target.World.Workload.MayHaveLostSince(0)));

        bool Says(string text) => failure.Message.Contains(text, StringComparison.Ordinal);
    }

    private void CutOver()
    {
        _wantsCutover = true;
        _job!.RequestCutover();

        // Inject faults during the cutover only if the target has a quorum. Otherwise a failover just after the cutover would lose data.
        var (startedAtMs, hasFaults) = (Source.Queue.NowMs, Plan.Target.HasQuorum && Random.Chance(0.5));
        if (hasFaults)
        {
            Source.Run(Random.Between(1_500, 2_500));
            BeginFaults();
            Source.RunUntil(() => _isCutOver, Random.Between(2_000, 8_000));
            Heal();
            Target.Recover();
        }

        Await("cutover", () => _isCutOver);
        Ledger.IsPaused = true;

        // Fail if the cutover had to repair differences between the source and target clusters, because the repair would hide a bug in replaying the source's
        // commands.
        if (Tool.Log.Find(line => line.StartsWith("Source and target differ", StringComparison.Ordinal)
            && !line.Contains("functions", StringComparison.Ordinal)) is { } repair)
        {
            throw new InvariantViolation("equal data", repair);
        }

        if (!hasFaults || !Target.World.Workload.MayHaveLostSince(startedAtMs))
        {
            ExpectEqualData("the copy", Target);
        }
    }

    /// <summary>
    /// Promotes the copy's target cluster, whether or not the copy job is still running. Since --force is not used, the target must then have all data that the
    /// job has reported as copied.
    /// </summary>
    private void Promote()
    {
        var (startedAtMs, reportedMs) = (Source.Queue.NowMs, _progress.CompleteUntilMs!.Value);
        BeginFaults();
        Source.Run(Random.Between(500, 5_000));
        (_isPromoting, reportedMs) = (true, _progress.CompleteUntilMs ?? reportedMs);

        // A copy that is due to start again may also end between two polls.
        Await("start of the copy", () => _hasEndedForGood || Tool.Running.Any());
        if (Random.Chance(0.5))
        {
            Tool.CutPower();
        }

        bool? isPromoted = null;
        Supervise(
            () => Tool.Start((loop, stop) => CopyJob.PromoteAsync(loop, DrawAccess(Target.World), stop), "promote"),
            ended =>
                (isPromoted = ended.HasSucceeded ? true : ended.Thrown is BackupException { Failure: BackupFailureKind.InUse } ? false : null) is not null);
        Source.RunUntil(() => isPromoted is not null, Random.Between(2_000, 8_000));
        Heal();
        Target.Recover();
        Await("end of the promotion", () => isPromoted is not null);
        Source.Count(isPromoted == true ? "promotions" : "refused promotions");
        if (isPromoted == false || Target.World.Workload.MayHaveLostSince(startedAtMs))
        {
            return;
        }

        Await("end of the copy", () => !Tool.Running.Any());
        Ledger.Check("the promoted target", LedgerWorkload.Read(Target.World), TrueMsOf(reportedMs) - 1, long.MaxValue, isOrdered: false);
        Target.ExpectRelease("the promotion");
    }

    private Task<CopyReport> CopyAsync(JobEventLoop loop, CancellationToken stop)
    {
        _progress = new JobProgress();
        _job = new CopyJob(loop, DrawAccess(Source), DrawAccess(Target.World),
            new CopyOptions { WorkDirectory = "/copy", Replaces = _replaces, Forces = _replaces, PauseMs = PauseMs }, _progress);
        if (_wantsCutover)
        {
            _job.RequestCutover();
        }

        return _job.RunAsync(stop);
    }
}
