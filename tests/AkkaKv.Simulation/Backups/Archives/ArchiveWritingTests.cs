using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Archives.Writing;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups.Archives;

public sealed class ArchiveWritingTests(ITestOutputHelper output) : ArchiveTestBase(output)
{
    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    public void A_frozen_follower_is_fenced_by_its_successor(int stepsOfSuccessor)
    {
        SyntheticBackupSource? first = null;
        var frozen = Tool.Start(async (loop, stop) =>
        {
            for (first = await BeginAsync(loop, Following); !stop.IsCancellationRequested;)
            {
                await first.StepAsync();
            }
        });
        Await("a stored point", () => first?.Writer.LastStored is not null);
        frozen.Pause();
        var stored = first!.Writer.LastStored!;
        var newest = Run(async (loop, stop) =>
        {
            var second = await BeginAsync(loop, Following);
            for (var step = 0; step < stepsOfSuccessor; step++)
            {
                await second.StepAsync(2);
            }

            await second.Writer.FlushAsync(stop);
            return second.Writer.LastStored!;
        });

        frozen.Resume();

        Assert.Equal(BackupFailureKind.InUse, Assert.Throws<BackupException>(() => AwaitEnd(frozen)).Failure);
        Assert.Same(stored, first.Writer.LastStored);
        Assert.Equal(newest.TimeMs, Read()!.TimeMs);
        Store(Following);
        AssertTidy();
    }

    [Fact]
    public void Another_cluster_is_refused_before_anything_is_written()
    {
        Store(Following);
        Store(Following with { ClusterId = "one" });
        var files = Files;

        foreach (var options in new[] { Following, new(), Following with { ClusterId = "two" }, new() { ClusterId = "two" } })
        {
            Assert.Equal(BackupFailureKind.InUse, Assert.Throws<BackupException>(() => Store(options)).Failure);
        }

        Assert.Equal(files, Files);
        Assert.All(files, file => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, Tool.Disk.Mount().GetStatus(file)!.Value.Permissions));
    }

    [Fact]
    public void A_follower_waits_for_a_full_disk_and_says_so_once()
    {
        var point = Store(Following, async source =>
        {
            Tool.Disk.Capacity = Tool.Disk.Used;
            for (var step = 0; step < 400; step++)
            {
                await source.StepAsync();
            }

            Assert.Null(source.Writer.LastStored);
            Assert.InRange(source.Writer.StoreErrors, 10, 100);
            Tool.Disk.Capacity = null;
        });

        Assert.Collection(Tool.Log, line => Assert.Contains("No space", line), line => Assert.Contains("available again", line));
        AssertRestorable(point);
        AssertTidy();
    }

    [Fact]
    public void A_single_backup_gives_up_on_an_unreachable_store_and_holds_bounded_memory_meanwhile() => Run(async (loop, stop) =>
    {
        var store = StoreOf(loop);
        var source = await BeginAsync(loop, new(), store);
        store.FailureRate = 1;
        var megabyte = new byte[1 << 20];
        for (var count = 0; !source.Writer.IsFull; count++)
        {
            Assert.InRange(count, 0, 64);
            source.Append(0, megabyte);
            await source.StepAsync();
        }

        Assert.True((await Assert.ThrowsAsync<BackupException>(() => source.Writer.FlushAsync(stop))).IsTransient);
        store.FailureRate = 0;
        await source.Writer.CloseAsync();
        Assert.Empty(Files);
    });

    [Fact]
    public void The_manifest_and_its_pages_stay_small_while_many_users_keep_changing()
    {
        var points = new List<RestorePoint>();
        Store(Following, async source =>
        {
            for (var step = 0; step < 100; step++)
            {
                source.Users = ManyUsers(version: step);
                points.Add(await source.StepAsync());
            }
        });

        Assert.All(Tool.Disk.Files, file => Assert.InRange(file.Length, 0, 1 << 20));
        points.ForEach(AssertRestorable);
        AssertTidy();
    }

    [Fact]
    public void Changed_users_count_in_the_memory_that_waits_for_an_unreachable_store() => Run(async (loop, stop) =>
    {
        var store = StoreOf(loop);
        var source = await BeginAsync(loop, Following, store);
        store.FailureRate = 1;
        for (var step = 0; !source.Writer.IsFull; step++)
        {
            Assert.InRange(step, 0, 400);
            source.Users = ManyUsers(version: step);
            await source.StepAsync();
        }

        store.FailureRate = 0;
        await source.Writer.FlushAsync(stop);
        Assert.False(source.Writer.IsFull);
    });

    [Fact]
    public void A_base_whose_fsync_has_failed_is_given_up()
    {
        Store(Following, async source =>
        {
            await source.Writer.FlushAsync(default);
            Tool.Disk.Syncing += Fail;
            Assert.True((await Assert.ThrowsAsync<BackupException>(() => source.RebaseAsync(0))).IsTransient);
            Tool.Disk.Syncing -= Fail;
        });
        AssertTidy();

        static void Fail() => throw new IOException("Input/output error");
    }

    [Fact]
    public void A_chain_without_its_base_is_not_continued()
    {
        Store(Following);
        Tool.Disk.Mount().Delete(Files.First(file => file.EndsWith(".rdb", StringComparison.Ordinal)));

        AssertRestorable(Store(Following));
    }

    [Fact]
    public void Large_bases_and_commands_are_read_back_through_broken_downloads()
    {
        var bytes = new byte[(5 << 20) + 1];
        new Random(1).NextBytes(bytes);
        var chain = Store(new(), async source =>
        {
            await source.RebaseAsync(0, bytes);
            source.Append(0, bytes);
        }).Shards[0].ChainId;

        Run(async (loop, stop) =>
        {
            var store = StoreOf(loop);
            store.FailureRate = 0.02;
            var reader = await ArchiveReader.OpenAsync(loop, store, stop);
            foreach (var pieces in new[] { reader.ReadBaseAsync(chain, stop), reader.ReadLogAsync(chain, 0, bytes.Length, stop) })
            {
                Assert.True((await SyntheticBackupSource.CollectAsync(pieces)).AsSpan().SequenceEqual(bytes));
            }
        });
    }

    [Fact]
    public void A_quiet_cluster_costs_few_files_and_stays_restorable()
    {
        Store(Following, async source =>
        {
            for (var step = 0; step < 600; step++)
            {
                var point = await source.StepAsync(step % 50 == 0 ? 1 : 0);
                Assert.True(step < 20 || point.TimeMs - source.Writer.LastStored!.TimeMs < 2_000);
            }
        });

        Assert.Equal(6, Files.Count);
        Assert.Single(List().Ranges);
    }

    [Fact]
    public void The_newest_state_stays_the_last_point_when_the_clock_is_set_back()
    {
        Store(Following);
        Tool.Hardware.DateErrorMs -= 60_000;

        var newest = Store(Following with { RetentionMs = 0 });

        Assert.Equal(newest.Shards, Read()!.Shards);
        AssertTidy();
    }

    [Fact]
    public void Retention_keeps_the_point_before_its_start_and_leaves_single_backups_alone()
    {
        var single = Store(new());
        var points = Enumerable.Range(0, 4).Select(_ => Store(Following, source => source.RebaseAsync(0))).ToList();

        Store(Following with { RetentionMs = 0 }, source => Task.FromResult(source.Writer.KeepFromMs = points[1].TimeMs + 1));

        AssertRestorable(points[1]);
        Assert.Equal(single.TimeMs, Read(points[0].TimeMs)!.TimeMs);
        Assert.Equal(2 + 1 + 3, Files.Count(file => file.EndsWith(".rdb", StringComparison.Ordinal)));
        AssertTidy();
    }

    [Fact]
    public void A_single_backup_deletes_only_expired_and_abandoned_single_backups()
    {
        var (followed, _) = (Store(Following), Store(new()));
        Tool.Hardware.DateErrorMs += OneOffBackupCleanup.AbandonedAfterMs;
        var kept = Store(new());
        Run((loop, _) => BeginAsync(loop, new()));
        Tool.Hardware.DateErrorMs += OneOffBackupCleanup.AbandonedAfterMs + 1_000;
        Run((loop, _) => BeginAsync(loop, new()));
        var interrupted = List().Interrupted;

        var newest = Store(new() { RetentionMs = 60_000 });

        Assert.Equal([followed.TimeMs, kept.TimeMs, newest.TimeMs], List().Ranges.Select(range => range.FromMs));
        Assert.Equal([interrupted[1]], Verify().Leftovers);
        AssertIntact();
    }

    [Fact]
    public void A_single_backup_that_was_taken_for_abandoned_does_not_succeed() => Run(async (loop, stop) =>
    {
        var slow = await BeginAsync(loop, new());
        Tool.Hardware.DateErrorMs += OneOffBackupCleanup.AbandonedAfterMs + 1_000;
        await OneOffBackupCleanup.PruneAsync(new ArchiveFiles(loop, StoreOf(loop)), null, stop);
        await slow.StepAsync();

        await Assert.ThrowsAsync<BackupException>(() => slow.Writer.FlushAsync(stop));

        await slow.Writer.CloseAsync();
        Assert.Empty(Files);
    });

    /// <summary>About 100 KB of users, of which one differs between versions.</summary>
    private static string[] ManyUsers(int version) =>
        [$"user changed on ~{version}:*", .. Enumerable.Range(0, 1_000).Select(number => $"user tenant{number} on #{new string('0', 64)} ~{number}:* +@all")];
}
