using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;
using AkkaKv.Simulation.Disks;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Tests.Persistence;

/// <summary>A path is absent only if the system says so. On the real disk, a link to itself provides another error (ELOOP), also for root.</summary>
public sealed class FailedLookupTests : IDisposable
{
    private readonly SystemDisk _disk = SystemDisk.Instance;
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("akkakv-lookup-");

    public FailedLookupTests()
    {
        File.WriteAllText(PathOf("file"), "text");
        Directory.CreateDirectory(PathOf("folder"));
        File.CreateSymbolicLink(PathOf("loop"), "loop");
        File.CreateSymbolicLink(PathOf("to-file"), "file");
        File.CreateSymbolicLink(PathOf("to-folder"), "folder");
        File.CreateSymbolicLink(PathOf("to-nothing"), "nothing");
        File.CreateSymbolicLink(PathOf("to-failed"), "loop/folder");
    }

    public void Dispose() => _directory.Delete(recursive: true);

    [Theory]
    [InlineData("file")]
    [InlineData("file/")]
    [InlineData("file/below")]
    [InlineData("folder")]
    [InlineData("folder/")]
    [InlineData("nothing")]
    [InlineData("nothing/below")]
    [InlineData("to-file")]
    [InlineData("to-folder")]
    [InlineData("to-folder/")]
    [InlineData("to-nothing")]
    [InlineData("to-nothing/")]
    [InlineData("nul\0")]
    [InlineData(null)]
    public void A_working_disk_answers_as_dotnet_does(string? name)
    {
        var path = name is null ? "" : PathOf(name);
        Assert.Equal((File.Exists(path), Directory.Exists(path)), (_disk.FileExists(path), _disk.DirectoryExists(path)));
        Assert.Equal(File.Exists(path), _disk.GetStatus(path) is not null);
    }

    [Fact]
    public void An_error_is_not_taken_for_absence()
    {
        Assert.Throws<IOException>(() => _disk.FileExists(PathOf("loop/file")));
        Assert.Throws<IOException>(() => _disk.DirectoryExists(PathOf("loop/folder")));
        Assert.Throws<IOException>(() => _disk.GetStatus(PathOf("loop/file")));
    }

    [Fact]
    public void A_link_to_a_directory_on_a_failed_volume_is_not_taken_for_a_dangling_one() =>
        Assert.Throws<IOException>(() => _disk.DirectoryExists(PathOf("to-failed")));

    [Fact]
    public void A_state_file_on_a_failed_disk_counts_neither_as_missing_nor_as_deleted()
    {
        var file = new StateFile(_disk, PathOf("loop/node"), "quorum.json");
        Assert.Throws<IOException>(file.Read);
        Assert.Throws<IOException>(file.Delete);
    }

    [Fact]
    public void A_state_file_without_a_directory_counts_as_deleted()
    {
        var file = new StateFile(_disk, PathOf("nothing"), "quorum.json");
        file.Delete();
        Assert.Null(file.Read());
    }

    [Fact]
    public void A_watched_file_on_a_failed_disk_is_unreadable_and_not_missing()
    {
        var path = PathOf("loop/password");
        var contents = FileGroupReadResult.Read(_disk, [path]);
        Assert.True(contents.Exists(path));
        Assert.Throws<IOException>(() => contents.GetBytes(path));
    }

    [Fact]
    public void A_durable_change_of_the_manifest_stands_although_its_files_cannot_be_measured()
    {
        var disk = new SimulatedDisk(new SimulationRandom(1), () => DateTimeOffset.UnixEpoch);
        var directory = new AofDirectory(disk.Mount(), "/data", "appendonlydir", "appendonly.aof");
        directory.Continue().Dispose();

        disk.FailLookups = path => path.EndsWith(".incr.aof", StringComparison.Ordinal);
        directory.BeginIncrement(directory.Manifest.Increments[0]).Dispose();

        Assert.Equal(2, directory.Manifest.Increments.Count);
    }

    private string PathOf(string name) => Path.Combine(_directory.FullName, name);
}
