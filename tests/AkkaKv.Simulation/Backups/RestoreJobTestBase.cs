using AkkaKv.Backup;
using AkkaKv.Backup.Recording;
using AkkaKv.Backup.Restoring;
using AkkaKv.Backup.Stores;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

/// <summary>The base class for tests that back a cluster up into one archive and restore from it.</summary>
public abstract class RestoreJobTestBase(ITestOutputHelper output) : BackupTestBase(output)
{
    private protected const string Archive = "/archive";

    private readonly JobProgress _followed = new();

    private protected SimulatedBackupToolProcess Follower { get; private set; } = null!;

    private protected void Do(ClusterSimulation cluster, params string[] lines) =>
        Assert.All(lines, line => Assert.False(Call(EntryOf(cluster), line.Split(' ')).IsError));

    private protected RestoreReport RestoreFiles(RestoreOptions options, params string[] paths) =>
        Run((loop, stop) => RestoreJob.FromFilesAsync(loop, paths, AccessTo(World), options, new JobProgress(), stop));

    private protected void Create(long? retentionMs = null) =>
        Run((loop, stop) => BackupJob.CreateAsync(
            loop, AccessTo(World), new DirectoryArchiveStore(loop, Archive), new(), new() { RetentionMs = retentionMs }, new JobProgress(), stop));

    private protected SimulatedBackupToolProcess<RestoreReport> StartRestore(ClusterSimulation target, RestoreOptions options, JobProgress progress) =>
        Tool.Start((loop, stop) => RestoreJob.FromArchiveAsync(loop, new DirectoryArchiveStore(loop, Archive), AccessTo(target), options, progress, stop));

    private protected RestoreReport Restore(ClusterSimulation target, RestoreOptions options) => AwaitEnd(StartRestore(target, options, new JobProgress()));

    private protected SimulatedBackupToolProcess<RestoreReport> StartRestoreUntilItWrites(ClusterSimulation target, RestoreOptions options)
    {
        var progress = new JobProgress();
        var restore = StartRestore(target, options, progress);
        while (progress.Phase != "restoring" && !restore.HasEnded)
        {
            World.Run(1);
        }

        Assert.Null(restore.Thrown);
        return restore;
    }

    private protected void StartFollower(long? retentionMs = null) => Follower = Tool.Start((loop, stop) => BackupJob.FollowAsync(
        loop, AccessTo(World), new DirectoryArchiveStore(loop, Archive), new(), new() { RetentionMs = retentionMs }, _followed, stop));

    private protected void Follow()
    {
        StartFollower();
        AwaitPoint();
    }

    private protected void AwaitPoint()
    {
        var nowMs = Tool.UnixMs;
        Await("a new point", () => _followed.CompleteUntilMs > nowMs);
    }
}
