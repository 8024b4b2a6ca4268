using AkkaKv.Backup;
using AkkaKv.Backup.Recording;
using AkkaKv.Backup.Restoring;
using AkkaKv.Backup.Stores;
using AkkaKv.Simulation.Scripted;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

public sealed class WholeTransactionBackupTests(ITestOutputHelper output) : ClusterCopyTestBase(output)
{
    private const string Archive = "/archive";

    [Fact]
    [Trait("Suite", "Long")]
    public void Every_restore_point_has_whole_transactions_across_shards()
    {
        StartBoth(Sharded(2), Sharded(2));
        AwaitFeatureLevel();
        var progress = new JobProgress();
        Tool.Start((loop, stop) =>
            BackupJob.FollowAsync(loop, AccessTo(World), new DirectoryArchiveStore(loop, Archive), new() { HoldMs = 0 }, new(), progress, stop));
        AwaitPoint(progress);
        var restored = 0L;
        foreach (var _ in Enumerable.Range(0, 4))
        {
            var counters = new PairedCounters(World.Queue, Enumerable.Range(0, 4).Select(_ => Connect(Router)), pauseMs: 0);
            AwaitPoint(progress);
            var untilMs = progress.CompleteUntilMs;
            counters.IsStopped = true;
            AwaitPoint(progress);
            Run((loop, stop) => RestoreJob.FromArchiveAsync(
                loop, new DirectoryArchiveStore(loop, Archive), AccessTo(Target), new() { Replaces = true, AtMs = untilMs }, new(), stop));
            var values = Call(EntryOf(Target), "MGET", PairedCounters.First, PairedCounters.Last).Items;
            Assert.Equal(values[0].Text, values[1].Text);
            Assert.True(counters.Count > 0);
            restored += values[0].IsNull ? 0 : 1;
        }

        Assert.True(restored > 0, "No point had a transaction.");
    }
}
