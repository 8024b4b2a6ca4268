using System.Text;
using AkkaKv.Platform;
using AkkaKv.Simulation.Disks;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Tests;

public sealed class SimulatedDiskTests
{
    private const int Seeds = 300;

    private readonly SimulatedDisk _disk = Create(seed: 1);

    [Fact]
    public void A_killed_process_leaves_its_writes_and_no_lock_and_changes_nothing_more()
    {
        var killed = _disk.Mount();
        var file = killed.Open("/d/a", FileMode.Create, FileAccess.ReadWrite, FileShare.None);
        file.Write("one"u8, 0);
        Assert.Equal(DiskErrors.WouldBlock, Assert.Throws<IOException>(() => _disk.Mount().OpenRead("/d/a")).HResult);

        _disk.Unmount();

        Assert.Throws<IOException>(() => file.Write("two"u8, 0));
        Assert.Throws<IOException>(file.Sync);
        Assert.Throws<IOException>(() => killed.Delete("/d/a"));
        Assert.Throws<IOException>(() => killed.FileExists("/d/a"));
        Assert.Throws<IOException>(() => killed.ReadAllText("/d/a"));
        Assert.Equal("one", _disk.Mount().ReadAllText("/d/a"));
        Assert.Equal(killed.BootId, _disk.Mount().BootId);
    }

    [Fact]
    public void A_power_cut_changes_the_boot_id()
    {
        var before = _disk.Mount().BootId;
        _disk.PowerCut();
        Assert.NotEqual(before, _disk.Mount().BootId);
    }

    [Fact]
    public void A_power_cut_keeps_synced_bytes_and_loses_the_others_in_every_way()
    {
        var unsynced = new string('u', 4 * FileInode.SectorLength);
        var tails = Outcomes(
            (_, view) =>
            {
                DurableFiles.Write(view, "/d/a", "synced"u8);
                view.Open("/d/a", FileMode.Open, FileAccess.Write).Write(Encoding.ASCII.GetBytes(unsynced), "synced".Length);
            },
            view => view.ReadAllText("/d/a"));

        Assert.All(tails, text => Assert.Matches("^synced[u\0]*$", text));
        Assert.Contains("synced", tails);
        Assert.Contains("synced" + unsynced, tails);
        Assert.Contains(tails, text => text.EndsWith('u') && text.Length < unsynced.Length && text.Length % FileInode.SectorLength != 0);
        Assert.Contains(tails, text => text.EndsWith('\0'));
        Assert.Contains(tails, text => text.Contains("\0u", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, new[] { "ab", "abcd" })]
    [InlineData(true, new[] { "ab" })]
    public void A_truncation_is_durable_after_its_fsync(bool isSynced, string[] expected) => Assert.Equal(expected, Outcomes(
        (_, view) =>
        {
            DurableFiles.Write(view, "/d/a", "abcd"u8);
            var file = view.Open("/d/a", FileMode.Open, FileAccess.Write);
            file.SetLength(2);
            if (isSynced)
            {
                file.Sync();
            }
        },
        view => view.ReadAllText("/d/a")));

    [Fact]
    public void Unsynced_changes_to_a_directory_are_undone_from_the_last_one_back() => Assert.Equal(["", "/d/a", "/d/a /d/b", "/d/b /d/c"], Outcomes(
        (_, view) =>
        {
            view.WriteAllBytes("/d/a", []);
            view.WriteAllBytes("/d/b", []);
            view.Move("/d/a", "/d/c");
        },
        view => string.Join(' ', view.ListFiles("/d"))));

    [Fact]
    public void A_rename_between_directories_is_atomic() => Assert.Equal(["/d/a", "/e/a"], Outcomes(
        (_, view) =>
        {
            DurableFiles.CreateDirectory(view, "/e");
            DurableFiles.Write(view, "/d/a", "x"u8);
            view.Move("/d/a", "/e/a");
        },
        view => string.Join(' ', view.ListFiles("/d").Concat(view.ListFiles("/e")))));

    [Fact]
    public void A_successful_fsync_does_not_save_the_bytes_of_a_failed_one() => Assert.Equal(["\0\0\0\0"], Outcomes(
        (disk, view) =>
        {
            DurableFiles.Write(view, "/d/a", []);
            var file = view.Open("/d/a", FileMode.Open, FileAccess.Write);
            file.Write("lost"u8, 0);
            disk.FailFsyncs = 1;
            Assert.Throws<IOException>(file.Sync);
            disk.FailFsyncs = 0;
            file.Sync();
            Assert.Equal("lost", view.ReadAllText("/d/a"));
        },
        view => view.ReadAllText("/d/a")));

    [Fact]
    public void A_full_disk_stores_what_fits_and_frees_a_deleted_file_when_it_is_closed()
    {
        var view = _disk.Mount();
        _disk.Capacity = 4;
        var file = view.Open("/d/a", FileMode.Create, FileAccess.Write);

        Assert.Equal(DiskErrors.NoSpaceLeft, Assert.Throws<IOException>(() => file.Write("abcdef"u8, 0)).HResult);
        Assert.Equal("abcd", view.ReadAllText("/d/a"));
        view.Delete("/d/a");
        Assert.Equal(4, _disk.Used);
        file.Dispose();
        Assert.Equal(0, _disk.Used);
    }

    [Fact]
    public void A_failed_write_is_incomplete_and_a_failed_rename_changes_nothing()
    {
        var view = _disk.Mount();
        (_disk.FailWrites, _disk.FailRenames) = (1, 1);

        Assert.Throws<IOException>(() => view.WriteAllBytes("/d/a", "abcdef"u8));
        Assert.Throws<IOException>(() => view.Move("/d/a", "/d/b"));
        Assert.InRange(view.GetLength("/d/a"), 0, 5);
    }

    [Fact]
    public void Hard_links_share_their_bytes_and_copies_do_not()
    {
        var view = _disk.Mount();
        view.WriteAllBytes("/d/z", "old"u8);
        Assert.True(view.TryLink("/d/z", "/d/link"));
        view.Copy("/d/z", "/d/copy");
        view.WriteAllBytes("/d/z", "newer"u8);

        Assert.Equal([("/d/copy", 3), ("/d/link", 5), ("/d/z", 5)], _disk.Files);
        Assert.Equal(8, _disk.Used);
    }

    [Fact]
    public void A_flipped_bit_hits_only_the_chosen_files_and_stays()
    {
        var view = _disk.Mount();
        DurableFiles.Write(view, "/d/a", [0, 0]);
        DurableFiles.Write(view, "/d/b", [0, 0]);

        Assert.Null(_disk.FlipBit(path => path == "/d/c"));
        Assert.Equal("/d/b", _disk.FlipBit(path => path == "/d/b")?.Path);
        _disk.PowerCut();
        Assert.Equal([0, 0], _disk.Mount().ReadAllBytes("/d/a"));
        Assert.Equal(1, _disk.Mount().ReadAllBytes("/d/b").Sum(value => byte.PopCount(value)));
    }

    [Fact]
    public void Zeros_at_the_end_of_a_file_last_until_a_power_cut()
    {
        DurableFiles.Write(_disk.Mount(), "/d/a", [1, 2]);

        Assert.Equal("/d/a", _disk.ZeroEnd(_ => true, lengthMax: 1));
        Assert.Equal([1, 0], _disk.Mount().ReadAllBytes("/d/a"));
        _disk.PowerCut();
        Assert.Equal([1, 2], _disk.Mount().ReadAllBytes("/d/a"));
    }

    [Fact]
    public void A_process_that_dies_inside_a_write_leaves_only_a_part_of_it() => Assert.Equal(["", "a", "ab"], Outcomes(
        (disk, view) =>
        {
            using var file = view.Open("/d/a", FileMode.Create, FileAccess.Write);
            disk.CrashAfter(1, disk.Unmount, CrashPoint.InsideWrite);
            file.Write("abc"u8, 0);
            DurableFiles.Sync(disk.Mount(), "/d/a");
            disk.Mount().SyncDirectory("/d");
        },
        view => view.ReadAllText("/d/a")));

    [Fact]
    public void A_backup_is_restored_in_part_or_whole()
    {
        var view = _disk.Mount();
        DurableFiles.Write(view, "/d/a", "1"u8);
        DurableFiles.Write(view, "/d/b", "1"u8);
        var backup = _disk.Snapshot();
        foreach (var path in new[] { "/d/a", "/d/b", "/d/c" })
        {
            DurableFiles.Write(view, path, "22"u8);
        }

        _disk.Restore(backup, path => path != "/d/b");
        _disk.PowerCut();
        Assert.Equal([("/d/a", 1), ("/d/b", 2)], _disk.Files);
        _disk.Wipe();
        _disk.PowerCut();
        Assert.Empty(_disk.Files);
        _disk.Restore(backup);
        _disk.PowerCut();
        Assert.Equal([("/d/a", 1), ("/d/b", 1)], _disk.Files);
    }

    /// <summary>The test crashes after each of a durable write's five disk operations: create, write, fsync, rename, and fsync of the directory.</summary>
    [Theory]
    [InlineData(0, new[] { "old" })]
    [InlineData(1, new[] { "old" })]
    [InlineData(2, new[] { "old" })]
    [InlineData(3, new[] { "old" })]
    [InlineData(4, new[] { "new content", "old" })]
    [InlineData(5, new[] { "new content" })]
    public void A_durable_write_leaves_the_old_or_the_new_content_at_every_crash_point(int operations, string[] expected) => Assert.Equal(expected, Outcomes(
        (disk, view) =>
        {
            DurableFiles.Write(view, "/d/a", "old"u8);
            disk.CrashAfter(operations, disk.Unmount);
            var error = Record.Exception(() => DurableFiles.Write(view, "/d/a", "new content"u8));
            Assert.True(operations == 5 ? error is null : error is IOException, error?.ToString());
        },
        view => view.ReadAllText("/d/a")));

    private static SimulatedDisk Create(int seed)
    {
        var disk = new SimulatedDisk(new SimulationRandom((ulong)seed), () => DateTimeOffset.UnixEpoch);
        DurableFiles.CreateDirectory(disk.Mount(), "/d");
        return disk;
    }

    /// <summary>Runs <c>work</c> on a simulated disk and then cuts the power, once for each of many seeds. Returns the distinct outcomes, sorted.</summary>
    private static string[] Outcomes(Action<SimulatedDisk, IDisk> work, Func<IDisk, string> look)
    {
        var outcomes = new SortedSet<string>(StringComparer.Ordinal);
        for (var seed = 0; seed < Seeds; seed++)
        {
            var disk = Create(seed);
            work(disk, disk.Mount());
            disk.PowerCut();
            outcomes.Add(look(disk.Mount()));
        }

        return [.. outcomes];
    }
}
