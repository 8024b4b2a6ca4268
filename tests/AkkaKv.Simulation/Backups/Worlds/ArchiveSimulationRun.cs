using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Restoring;
using AkkaKv.Backup.Stores;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Failures;

namespace AkkaKv.Simulation.Backups.Worlds;

/// <summary>A simulation run with a backup archive. The archive is verified whenever its writer ends, and finally restored to several points in time.</summary>
internal abstract class ArchiveSimulationRun(ClusterSimulation source, BackupSimulationOptions plan, DataLossBudget budget)
    : BackupToolRun(source, plan, budget)
{
    /// <summary>A restore point may include writes that were sent up to this long after its time.</summary>
    private const long LateWriteMaxMs = 2_500;

    private const int EarlierRestores = 5;

    private SimulatedBackupToolProcess? _verifier;
    private TargetCluster? _target;

    /// <summary>The time of the newest restore point that an archive writer has reported as stored.</summary>
    protected long StoredUntilMs { get; set; }

    public override void Finish()
    {
        var evictions = CountSourceEvictions();
        StoreFinalData();
        Await("end of the verification", () => _verifier is not { HasEnded: false });
        Verify();
        var listing = Tool.Start(async (loop, stop) => await (await ArchiveReader.OpenAsync(loop, StoreOf(loop), stop)).ListAsync(stop), "list");
        Await("end of the verification", () => listing.HasEnded && _verifier!.HasEnded);

        var target = _target = new TargetCluster(Source, Plan.Target, Random.Fork());
        target.ExpectOnlyFinalValues();
        Restore(target, atMs: null, hasFaults: true);
        ExpectEqualData("the restore of the last point", target, evictions);
        var times = DrawTimes(listing.GetResult().Ranges).OrderBy(_ => Random.Next()).Take(EarlierRestores).ToList();
        foreach (var atMs in times)
        {
            Restore(target, atMs, hasFaults: atMs == times[0]);
        }
    }

    protected static DirectoryArchiveStore StoreOf(JobEventLoop loop) => new(loop, "/backups/archive");

    /// <summary>Runs the simulation until the backup archive contains the source cluster's current data.</summary>
    protected abstract void StoreFinalData();

    /// <summary>Picks random Unix times to which the backup archive must be restorable.</summary>
    protected abstract IEnumerable<long> DrawTimes(IReadOnlyList<RestorableRange> listed);

    /// <summary>Starts a verification of the archive, unless one is running. The next archive writer may start meanwhile.</summary>
    protected void Verify()
    {
        if (_verifier is { HasEnded: false })
        {
            return;
        }

        var process = Tool.Start(FindProblemAsync, "verify");
        _verifier = process;
        process.Ended += () =>
        {
            if ((process.HasSucceeded ? process.GetResult() : process.WasSignalled ? null : process.Thrown?.ToString()) is { } problem)
            {
                Source.Fail("archive", problem);
            }

            if (process.HasSucceeded)
            {
                Source.Count("verified archives");
            }
        };
    }

    private async Task<string?> FindProblemAsync(JobEventLoop loop, CancellationToken stop)
    {
        var promisedMs = StoredUntilMs;
        if (await ArchiveVerifier.RunAsync(loop, StoreOf(loop), new JobProgress(), stop) is { Problems: [var problem, ..] })
        {
            return problem;
        }

        var (newest, _) = await (await ArchiveReader.OpenAsync(loop, StoreOf(loop), stop)).FindPointsAsync(long.MaxValue, stop);
        return (newest?.TimeMs ?? 0) < promisedMs ? $"the point of {TrueMsOf(promisedMs)} ms was reported as stored, and is gone" : null;
    }

    /// <summary>A restore may ask to be started again if its target has lost data while it ran.</summary>
    protected override bool IsExpected(BackupException failure, long startedAtMs) => base.IsExpected(failure, startedAtMs)
        || (failure.Message.Contains("has lost data: start again", StringComparison.Ordinal) && _target?.World.Workload.MayHaveLostSince(startedAtMs) == true);

    private void Restore(TargetCluster target, long? atMs, bool hasFaults)
    {
        var what = atMs is { } at ? $"the restore to {TrueMsOf(at)} ms" : "the restore of the last point";
        if (hasFaults)
        {
            target.BeginFaults();
            Faults.Begin();
            Source.Run(Random.Between(0, 1_500));
        }

        Source.Trace.Note("operator", $"begins {what}");
        var (startedAtMs, report) = (Source.Queue.NowMs, (RestoreReport?)null);
        var options = new RestoreOptions { AtMs = atMs, Replaces = true, Description = "the archive" };
        Supervise(
            () => Tool.Start(
                (loop, stop) => RestoreJob.FromArchiveAsync(loop, StoreOf(loop), DrawAccess(target.World), options, new JobProgress(), stop), "restore"),
            ended => (report = ended.HasSucceeded ? ended.GetResult() : null) is not null);
        if (hasFaults)
        {
            Source.RunUntil(() => report is not null, Random.Between(2_000, 12_000));
            Faults.Heal();
            target.Heal();
            target.Recover();
        }

        Await($"end of {what}", () => report is not null);
        if (hasFaults && target.World.Workload.MayHaveLostSince(startedAtMs))
        {
            Restore(target, atMs, hasFaults: false);
        }
        else
        {
            Check(what, atMs, report!, LedgerWorkload.Read(target.World));
        }
    }

    private void Check(string what, long? atMs, RestoreReport report, List<int> numbers)
    {
        Source.Count(report.IsOrdered ? "restores of ordered points" : "restores of unordered points");
        var timeMs = TrueMsOf(report.TimeMs!.Value);
        what = $"{what} (as of {timeMs} ms{string.Concat(report.Warnings.Select(warning => $"; {warning}"))})";
        if (report.TimeMs < atMs && !Warns("writes are missing"))
        {
            throw new InvariantViolation("point in time", $"{what} does not say that writes are missing");
        }

        // A restore that stops before a FLUSHALL or FLUSHDB reports the time by the master's clock. If a clock has jumped, that time is unreliable, so only
        // require the writes up to the preceding restore point.
        var completeUntilMs = Warns("were moving") ? 0 : report.EndsBeforeFlush && Source.Counts.ContainsKey("date-jump")
            ? FindPointBefore(report.TimeMs.Value)
            : timeMs;
        Ledger.Check(what, numbers, completeUntilMs - 1, timeMs + LateWriteMaxMs, report.IsOrdered);

        bool Warns(string text) => report.Warnings.Any(warning => warning.Contains(text, StringComparison.Ordinal));
    }

    private long FindPointBefore(long unixMs)
    {
        var search = Tool.Start(
            async (loop, stop) => await (await ArchiveReader.OpenAsync(loop, StoreOf(loop), stop)).FindPointsAsync(unixMs - 1, stop), "list");
        Await("end of the listing", () => search.HasEnded);
        return search.GetResult().Before is { } point ? TrueMsOf(point.TimeMs) : 0;
    }
}
