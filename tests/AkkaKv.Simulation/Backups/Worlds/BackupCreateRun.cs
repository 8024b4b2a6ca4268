using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Recording;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Failures;

namespace AkkaKv.Simulation.Backups.Worlds;

/// <summary>Simulates running <c>akkakv backup create</c> repeatedly while faults are injected, and once more after they end.</summary>
internal sealed class BackupCreateRun(ClusterSimulation source, BackupSimulationOptions plan, DataLossBudget budget)
    : ArchiveSimulationRun(source, plan, budget)
{
    private readonly List<long> _timesMs = [];
    private bool _isRunning;

    public override void BeginFaults()
    {
        base.BeginFaults();
        Create();
    }

    public override void Recover() => Await("backup", () => !_isRunning);

    protected override void StoreFinalData()
    {
        Create();
        Recover();
    }

    protected override IEnumerable<long> DrawTimes(IReadOnlyList<RestorableRange> listed) =>
        _timesMs.Except(listed.Select(range => range.FromMs)).ToList() is [var lostMs, ..]
        ? throw new InvariantViolation("archive", $"the backup of {TrueMsOf(lostMs)} ms is not listed")
        : listed.Select(range => range.FromMs);

    private void Create()
    {
        _isRunning = true;
        Supervise(() => Tool.Start((loop, stop) => BackupJob.CreateAsync(loop, DrawAccess(Source), StoreOf(loop), Plan.Recorder, new JobProgress(), stop),
            "create"), ended =>
        {
            if (ended.HasSucceeded)
            {
                Note(ended.GetResult());
            }
            else
            {
                Verify();
            }

            _isRunning = !ended.HasSucceeded || Faults.WereOnSince(Source.Queue.NowMs);
            return !_isRunning;
        });
    }

    private void Note(BackupReport report)
    {
        Source.Count("single backups");
        _timesMs.Add(StoredUntilMs = report.TimeMs);
        if (!report.IsOrdered)
        {
            Source.Fail("order", $"the backup of {TrueMsOf(report.TimeMs)} ms is not of one moment");
        }
    }
}
