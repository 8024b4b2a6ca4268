using AkkaKv.Backup;
using AkkaKv.Backup.Copying;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

/// <summary>The base class of scripted tests that copy data from one simulated cluster to another.</summary>
public abstract class ClusterCopyTestBase(ITestOutputHelper output) : BackupTestBase(output)
{
    private protected const int KeyCount = 20;

    private protected static readonly CopyOptions Usual = new() { WorkDirectory = "/copy" };

    private CopyJob? _job;

    private protected ClusterSimulation Target { get; private set; } = null!;

    /// <summary>The progress of the most recently started job that copies one cluster to another.</summary>
    private protected JobProgress Progress { get; private set; } = new();

    private protected SimulatedHost From => EntryOf(World);

    private protected SimulatedHost To => EntryOf(Target);

    private protected void StartBoth(ClusterOptions? source = null, ClusterOptions? target = null)
    {
        Start(source ?? SingleServer);
        AwaitClusterId();
        Target = StartAnother(target ?? SingleServer);
        IncrementAll();
    }

    private protected void IncrementAll()
    {
        for (var key = 0; key < KeyCount; key++)
        {
            Assert.False(Call(From, "INCR", $"key{key}").IsError);
        }
    }

    private protected SimulatedBackupToolProcess<CopyReport> StartCopy(CopyOptions? options = null, bool cutsOver = false, SimulatedHost? to = null)
    {
        var progress = Progress = new JobProgress();
        return Tool.Start(async (loop, stop) =>
        {
            var job = _job = new CopyJob(loop, AccessTo(From), AccessTo(to ?? To), options ?? Usual, progress);
            if (cutsOver)
            {
                job.RequestCutover();
            }

            var report = await job.RunAsync(stop);
            await job.GuardPauseAsync(stop);
            return report;
        });
    }

    private protected SimulatedBackupToolProcess<CopyReport> Follow(CopyOptions? options = null)
    {
        var copy = StartCopy(options);
        AwaitPhase(copy, "following");
        return copy;
    }

    private protected void AwaitPhase(SimulatedBackupToolProcess copy, string phase)
    {
        AwaitMoment(phase, () => Progress.Phase == phase || copy.HasEnded);
        Assert.False(copy.HasEnded, copy.Thrown?.ToString());
    }

    /// <summary>Waits for a condition, checking it every simulated millisecond so that short-lived states are not missed.</summary>
    private protected void AwaitMoment(string what, Func<bool> hasCome)
    {
        for (var endMs = World.Queue.NowMs + PatienceMs; !hasCome(); World.Run(1))
        {
            Assert.True(World.Queue.NowMs < endMs, what);
        }
    }

    private protected void RequestCutover() => _job!.RequestCutover();

    private protected CopyReport CutOver(SimulatedBackupToolProcess<CopyReport> copy, bool mayRepair = false)
    {
        RequestCutover();
        var report = AwaitEnd(copy);
        Assert.True(report.IsCutOver);
        Assert.Equal(DataOf(World), DataOf(Target));
        Assert.True(mayRepair || !Tool.Log.Exists(line => line.Contains("Source and target differ", StringComparison.Ordinal)));
        return report;
    }

    private protected void AssertFails(BackupFailureKind failure, string text, SimulatedBackupToolProcess process)
    {
        Await("the failure", () => process.HasEnded);
        var thrown = Assert.IsType<BackupException>(process.Thrown);
        Assert.Contains(text, thrown.Message, StringComparison.Ordinal);
        Assert.Equal(failure, thrown.Failure);
    }

    private protected void AwaitPoint(JobProgress progress)
    {
        var nowMs = Tool.UnixMs;
        Await("a new point", () => progress.CompleteUntilMs > nowMs);
    }
}
