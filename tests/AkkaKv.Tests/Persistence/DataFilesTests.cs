using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Persistence.Files;
using AkkaKv.Platform;

namespace AkkaKv.Tests.Persistence;

/// <summary>Tests that a copy of a node's data files is saved before they are overwritten.</summary>
public sealed class DataFilesTests : IDisposable
{
    private const string Increment = "appendonlydir/appendonly.aof.1.incr.aof";
    private const string Manifest = "appendonlydir/appendonly.aof.manifest";

    private static readonly DateTimeOffset Now = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    private readonly TestDirectory _directory = new();
    private readonly DataFiles _files;

    public DataFilesTests() =>
        _files = new DataFiles(SystemDisk.Instance, _directory.FullName, Path.Combine(_directory.FullName, "dump.rdb"), "appendonlydir", "appendonly.aof");

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_kept_set_has_every_file_and_the_reason_and_outlives_the_files_of_the_node()
    {
        WriteFiles();
        var kept = _files.Keep("of a test", Now, keepsAppending: false)!;
        DurableFiles.Write(SystemDisk.Instance, Path.Combine(_directory.FullName, "dump.rdb"), "newer"u8);
        _directory.Write("quorum.json", "newer");
        Directory.Delete(Path.Combine(_directory.FullName, "appendonlydir"), recursive: true);

        Assert.Equal(Path.Combine(_directory.FullName, "kept", "20260102T030405Z"), kept);
        Assert.Equal(["snapshot", "commands", "standing", "Kept because of a test.\n"], Read(kept, "dump.rdb", Increment, "quorum.json", "reason.txt"));
        Assert.True(File.Exists(Path.Combine(kept, Manifest)));
    }

    [Fact]
    public void Two_sets_kept_in_the_same_second_do_not_overwrite_each_other()
    {
        WriteFiles();
        var first = _files.Keep("of one thing", Now, keepsAppending: false)!;
        DurableFiles.Write(SystemDisk.Instance, Path.Combine(_directory.FullName, "dump.rdb"), "newer"u8);
        var second = _files.Keep("of another", Now, keepsAppending: false)!;
        Assert.Equal(["snapshot"], Read(first, "dump.rdb"));
        Assert.Equal(["newer"], Read(second, "dump.rdb"));
    }

    [Fact]
    public void Commands_that_are_appended_afterwards_do_not_reach_the_kept_set()
    {
        WriteFiles();
        var kept = _files.Keep("keys are deleted", Now, keepsAppending: true)!;
        File.AppendAllText(Path.Combine(_directory.FullName, Increment), " and deletions");
        Assert.Equal(["commands"], Read(kept, Increment));
    }

    [Fact]
    public void A_node_without_data_files_keeps_nothing()
    {
        _directory.Write("quorum.json", "standing");
        Assert.Null(_files.Keep("of a test", Now, keepsAppending: false));
        Assert.Empty(Directory.GetDirectories(_directory.FullName));
    }

    [Fact]
    public void Files_that_are_moved_aside_leave_only_the_record_of_the_quorum()
    {
        WriteFiles();
        var kept = _files.MoveAside("of damage", Now)!;
        Assert.Equal(["snapshot", "commands"], Read(kept, "dump.rdb", Increment));
        Assert.Equal(
            [Path.Combine(_directory.FullName, "quorum.json")],
            Directory.GetFiles(_directory.FullName, "*", SearchOption.AllDirectories).Where(path => !path.StartsWith(kept, StringComparison.Ordinal)));
    }

    private static string[] Read(string directory, params string[] names) => [.. names.Select(name => File.ReadAllText(Path.Combine(directory, name)))];

    private void WriteFiles()
    {
        Directory.CreateDirectory(Path.Combine(_directory.FullName, "appendonlydir"));
        _directory.Write("dump.rdb", "snapshot");
        _directory.Write("quorum.json", "standing");
        _directory.Write(Increment, "commands");
        _directory.Write(Manifest, "file appendonly.aof.1.incr.aof seq 1 type i\n");
    }
}
