using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;
using AkkaKv.Simulation.Disks;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Tests.Persistence;

/// <summary>Data that a process relies on survive a power cut, also when the previous process was killed or an fsync has failed.</summary>
public sealed class PowerCutTests
{
    private const string Home = "/data/node";
    private const int CallsMax = 16;

    [Fact]
    public void A_state_file_survives_in_a_directory_whose_creation_was_interrupted() => AfterEveryKill(
        mount => new StateFile(mount, Home, "votes").Write("old"u8),
        disk =>
        {
            new StateFile(disk.Mount(), Home, "votes").Write("new"u8);
            disk.PowerCut();
            Assert.Equal("new"u8.ToArray(), new StateFile(disk.Mount(), Home, "votes").Read());
        });

    [Fact]
    public void An_increment_survives_in_a_directory_whose_first_fsync_failed()
    {
        foreach (var disk in Disks())
        {
            DurableFiles.CreateDirectory(disk.Mount(), Home);
            var directory = Load(disk.Mount());
            disk.FailFsyncs = 1;
            Assert.Throws<IOException>(directory.Continue);
            disk.FailFsyncs = 0;
            Append(directory, "acknowledged"u8).Fsync();
            disk.PowerCut();
            Assert.Equal("acknowledged"u8.ToArray(), LastIncrement(disk));
        }
    }

    [Fact]
    public void An_increment_continued_under_the_manifest_of_a_killed_process_survives() => AfterEveryKill(
        mount => Load(mount).Continue(),
        disk =>
        {
            Append(Load(disk.Mount()), "acknowledged"u8).Fsync();
            disk.PowerCut();
            Assert.Equal("acknowledged"u8.ToArray(), LastIncrement(disk));
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Commands_that_were_loaded_from_the_cache_survive(bool failsAtFirst)
    {
        foreach (var disk in Disks())
        {
            Append(Load(disk.Mount()), "written"u8);
            disk.Unmount();
            if (failsAtFirst)
            {
                // Let the first three fsyncs (two directories and the AOF manifest) succeed, and fail the ones after them.
                disk.CrashAfter(3, () => disk.FailFsyncs = 1);
                Assert.Throws<IOException>(() => Load(disk.Mount()));
                disk.FailFsyncs = 0;
                disk.Unmount();
            }

            Load(disk.Mount());
            disk.PowerCut();
            Assert.Equal("written"u8.ToArray(), LastIncrement(disk));
        }
    }

    private static IEnumerable<SimulatedDisk> Disks() =>
        Enumerable.Range(0, 20).Select(seed => new SimulatedDisk(new SimulationRandom((ulong)seed), () => DateTimeOffset.UnixEpoch));

    /// <summary>
    /// Runs an action repeatedly, killing its simulated process after the first disk call, then after the second, and so on. After each kill, runs the
    /// restarted process on the same disk.
    /// </summary>
    private static void AfterEveryKill(Action<IDisk> killed, Action<SimulatedDisk> next)
    {
        for (var calls = 1; calls <= CallsMax; calls++)
        {
            foreach (var disk in Disks())
            {
                var mount = disk.Mount();
                disk.CrashAfter(calls, disk.Unmount);
                Assert.True(Record.Exception(() => killed(mount)) is null or IOException);
                disk.Unmount();
                next(disk);
            }
        }
    }

    private static AofDirectory Load(IDisk disk)
    {
        var directory = new AofDirectory(disk, Home, "appendonlydir", "appendonly.aof");
        directory.Load();
        return directory;
    }

    private static IAofFile Append(AofDirectory directory, ReadOnlySpan<byte> bytes)
    {
        var increment = directory.Continue();
        increment.Write(bytes);
        return increment;
    }

    private static byte[] LastIncrement(SimulatedDisk disk)
    {
        var mount = disk.Mount();
        var directory = Load(mount);
        return mount.ReadAllBytes(directory.PathOf(Assert.Single(directory.Manifest.Increments).Name));
    }
}
