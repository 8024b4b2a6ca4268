using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Stores;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups.Archives;

/// <summary>The base class for tests of a backup archive on the backup tools' simulated disk, with no server running.</summary>
public abstract class ArchiveTestBase : BackupTestBase
{
    private protected const string Root = "/archive";

    private protected static readonly ArchiveOptions Following = new() { IsContinuous = true };

    private protected ArchiveTestBase(ITestOutputHelper output)
        : base(output)
    {
        Launch(SingleServer);
        Kill([.. World.Hosts]);
    }

    private protected List<string> Files => [.. Tool.Disk.Files.Select(file => file.Path)];

    private protected static UnreliableStore StoreOf(JobEventLoop loop) => new(loop, new DirectoryArchiveStore(loop, Root));

    private protected static async Task<SyntheticBackupSource> BeginAsync(JobEventLoop loop, ArchiveOptions options, IArchiveStore? store = null)
    {
        var source = new SyntheticBackupSource(loop, await ArchiveWriter.OpenAsync(loop, store ?? StoreOf(loop), options, default));
        await source.StartAsync();
        return source;
    }

    /// <summary>Runs an archive writer from start to end. Returns its last restore point.</summary>
    private protected RestorePoint Store(ArchiveOptions options, Func<SyntheticBackupSource, Task>? before = null) => Run(async (loop, stop) =>
    {
        var source = await BeginAsync(loop, options);
        await (before?.Invoke(source) ?? Task.CompletedTask);
        var point = await source.StepAsync();
        await source.Writer.FlushAsync(stop);
        return point;
    });

    /// <summary>Finds the backup archive's last restore point at or before the given time, and verifies all of its data.</summary>
    private protected RestorePoint? Read(long timeMs = long.MaxValue) => Run(async (loop, stop) =>
    {
        var reader = await ArchiveReader.OpenAsync(loop, StoreOf(loop), stop);
        var (point, _) = await reader.FindPointsAsync(timeMs, stop);
        if (point is not null)
        {
            await SyntheticBackupSource.CheckAsync(reader, point);
        }

        return point;
    });

    private protected void AssertRestorable(RestorePoint point) =>
        Assert.Equal(SyntheticBackupSource.Describe(point), SyntheticBackupSource.Describe(Read(point.TimeMs)));

    private protected VerifyReport Verify() => Run((loop, stop) => ArchiveVerifier.RunAsync(loop, StoreOf(loop), new JobProgress(), stop));

    private protected ArchiveListing List() => Run(async (loop, stop) => await (await ArchiveReader.OpenAsync(loop, StoreOf(loop), stop)).ListAsync(stop));

    private protected void AssertIntact() => Assert.Null(Verify().Problems.FirstOrDefault());

    private protected void AssertTidy()
    {
        var report = Verify();
        Assert.Null(report.Problems.Concat(report.Leftovers).FirstOrDefault());
    }
}
