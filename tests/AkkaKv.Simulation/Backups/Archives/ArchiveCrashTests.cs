using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups.Archives;

public sealed class ArchiveCrashTests(ITestOutputHelper output) : ArchiveTestBase(output)
{
    private const long RetentionMs = 30_000;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_power_cut_after_any_call_to_the_disk_leaves_a_valid_archive(bool isContinuous)
    {
        var options = new ArchiveOptions { IsContinuous = isContinuous, RetentionMs = 0 };
        for (var (calls, hasFinished) = (1, false); !hasFinished; calls++)
        {
            RestorePoint? stored = null;
            Tool.Disk.Wipe();
            Tool.Disk.CrashAfter(calls, Tool.CutPower);
            var process = Tool.Start(async (loop, stop) =>
            {
                for (var run = 0; run < 2; run++)
                {
                    var source = await BeginAsync(loop, options);
                    await source.RebaseAsync(0);
                    await source.StepAsync();
                    await source.Writer.FlushAsync(stop);
                    stored = source.Writer.LastStored;
                }
            });
            Await("the power cut", () => process.HasEnded);

            Assert.Null(process.Thrown);
            AssertIntact();
            Assert.True((Read()?.TimeMs ?? 0) >= (stored?.TimeMs ?? 0));
            hasFinished = process.HasSucceeded;
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Every_stored_point_of_the_retention_period_survives_random_faults(int seed)
    {
        var (random, points) = (new Random(seed), new List<RestorePoint>());
        for (var run = 0; run < 10; run++)
        {
            SyntheticBackupSource? source = null;
            var process = Tool.Start(async (loop, stop) =>
            {
                var store = StoreOf(loop);
                store.FailureRate = random.Next(2) * 0.05;
                source = await BeginAsync(loop, Following with { RetentionMs = RetentionMs }, store);
                Tool.Disk.FailWrites = Tool.Disk.FailFsyncs = random.Next(2) * 0.02;
                while (!stop.IsCancellationRequested)
                {
                    if (random.Next(12) == 0)
                    {
                        await ConcurrentStoreCalls.SettleAsync(source.RebaseAsync(random.Next(8) / 7));
                    }

                    if (random.Next(20) == 0)
                    {
                        source.Users = [$"user u{random.Next()}"];
                    }

                    points.Add(await source.StepAsync(random.Next(30) == 0 ? 1_100 : random.Next(3)));
                }
            });
            Tool.Disk.CrashAfter(random.Next(1, 1_500), random.Next(2) == 0 ? Tool.CutPower : process.Kill);
            Await("the crash", () => process.HasEnded);
            Tool.Disk.FailWrites = Tool.Disk.FailFsyncs = 0;

            Assert.Null(process.Thrown);
            AssertIntact();
            var (newestMs, storedMs) = (Read()?.TimeMs ?? 0, source?.Writer.LastStored?.TimeMs ?? 0);
            Assert.True(newestMs >= storedMs);
            points.RemoveAll(point => point.TimeMs > newestMs || point.TimeMs < Tool.UnixMs - RetentionMs);
            foreach (var point in points.Where((_, i) => i == 0 || random.Next(50) == 0))
            {
                AssertRestorable(point);
            }
        }

        Store(Following, source => source.Writer.FlushAsync(default));
        AssertTidy();
    }

    [Fact]
    public void Slow_readers_see_no_damage_while_a_follower_replaces_and_prunes_files()
    {
        SyntheticBackupSource? source = null;
        Tool.Start(async (loop, stop) =>
        {
            source = await BeginAsync(loop, Following with { RetentionMs = 0 });
            for (var step = 0; !stop.IsCancellationRequested; step++)
            {
                if (step % 20 == 0)
                {
                    await source.RebaseAsync(0);
                }

                await source.StepAsync();
            }
        });
        Await("a stored point", () => source?.Writer.LastStored is not null);

        Run(async (loop, stop) =>
        {
            var store = StoreOf(loop);
            store.LatencyMs = 200;
            Assert.Null((await ArchiveVerifier.RunAsync(loop, store, new JobProgress(), stop)).Problems.FirstOrDefault());
            source!.Writer.KeepFromMs = source.Writer.LastStored!.TimeMs;
            var reader = await ArchiveReader.OpenAsync(loop, store, stop);
            var (point, _) = await reader.FindPointsAsync(long.MaxValue, stop);
            await loop.DelayAsync(11_000, stop);
            await SyntheticBackupSource.CheckAsync(reader, point!);
        });
    }
}
