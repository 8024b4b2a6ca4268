using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Recording;
using AkkaKv.Backup.Stores;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

public sealed class BackupJobTests(ITestOutputHelper output) : BackupTestBase(output)
{
    private const string ArchivePath = "/archive";

    private readonly JobProgress _progress = new();

    private int BasesTaken => Tool.Log.Count(line => line.StartsWith("Taking a snapshot of", StringComparison.Ordinal));

    [Fact]
    public void A_single_backup_reports_the_point_that_it_has_stored()
    {
        Start(SingleServer);

        var report = Run((loop, stop) => BackupJob.CreateAsync(loop, AccessTo(World), new DirectoryArchiveStore(loop, ArchivePath), new(), _progress, stop));

        Assert.Equal((ReadLastPointMs(), 1, 1, true), (report.TimeMs, report.Shards, report.Users, report.IsOrdered));
    }

    [Fact]
    public void A_backup_needs_no_sentinel()
    {
        Start(new());
        AwaitFeatureLevel();
        Kill([.. World.SentinelHosts]);
        World.Run(3_000);

        var report = Run((loop, stop) => BackupJob.CreateAsync(loop, AccessTo(World), new DirectoryArchiveStore(loop, ArchivePath), new(), _progress, stop));

        Assert.True(report.IsOrdered);
    }

    [Fact]
    public void A_stopped_follower_stores_its_last_points()
    {
        Start(SingleServer);
        var follower = Follow(new() { FlushIntervalMs = PatienceMs });
        World.Run(1_000);
        var stoppedMs = Tool.UnixMs;

        Stop(follower);

        Assert.InRange(ReadLastPointMs(), stoppedMs - 200, stoppedMs);
    }

    [Fact]
    public void A_follower_reports_only_stored_points_and_stops_although_its_store_is_down()
    {
        Start(SingleServer);
        var follower = Follow(new());
        AwaitStoredPoint();

        Tool.Disk.FailWrites = 1;
        World.Run(2_000);
        Stop(follower);

        Assert.Equal(ReadLastPointMs(), _progress.CompleteUntilMs);
    }

    [Fact]
    public void A_restarted_follower_continues_its_chain_and_remembers_its_age()
    {
        Start(SingleServer);
        var options = new ArchiveOptions { RetentionMs = 12_000 };
        var first = Follow(options);
        World.Run(4_000);
        first.Kill();

        Follow(options);
        AwaitStoredPoint();

        Assert.Equal(1, BasesTaken);
        Await("a new base", () => BasesTaken == 2, timeoutMs: 3_000);
    }

    private SimulatedBackupToolProcess<bool> Follow(ArchiveOptions options) =>
        Tool.Start((loop, stop) => BackupJob.FollowAsync(loop, AccessTo(World), new DirectoryArchiveStore(loop, ArchivePath), new(), options, _progress, stop));

    private void AwaitStoredPoint()
    {
        var nowMs = Tool.UnixMs;
        Await("a stored point", () => _progress.CompleteUntilMs > nowMs);
    }

    private long ReadLastPointMs() => Run(async (loop, stop) =>
    {
        var reader = await ArchiveReader.OpenAsync(loop, new DirectoryArchiveStore(loop, ArchivePath), stop);
        return (await reader.FindPointsAsync(Tool.UnixMs, stop)).Before!.TimeMs;
    });
}
