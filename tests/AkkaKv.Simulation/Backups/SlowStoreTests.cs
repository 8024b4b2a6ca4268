using AkkaKv.Backup;
using AkkaKv.Backup.Recording;
using AkkaKv.Backup.Stores;
using AkkaKv.Simulation.Backups.Archives;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

public sealed class SlowStoreTests(ITestOutputHelper output) : BackupTestBase(output)
{
    [Fact]
    public void A_backup_needs_one_snapshot_although_each_part_takes_longer_than_any_timeout()
    {
        Start(SingleServer);
        var noise = new byte[75_000];
        new Random(1).NextBytes(noise);
        for (var key = 0; key < 240; key++)
        {
            Call(World.Hosts[0], "SET", $"{key}", Convert.ToBase64String(noise));
        }

        var job = Tool.Start((loop, stop) =>
        {
            var store = new UnreliableStore(loop, new DirectoryArchiveStore(loop, "/archive")) { UploadBytesPerSecond = 100_000 };
            return BackupJob.CreateAsync(loop, AccessTo(World), store, new(), new JobProgress(), stop);
        });

        Assert.InRange(AwaitEnd(job, timeoutMs: 300_000).StoredBytes, 20 << 20, 24 << 20);
        Assert.Equal("1", Info(World.Hosts[0], "stats", "sync_full"));
    }
}
