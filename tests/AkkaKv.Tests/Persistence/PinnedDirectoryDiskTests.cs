using AkkaKv.Platform;

namespace AkkaKv.Tests.Persistence;

/// <summary>A pinned directory on the real file system.</summary>
public sealed class PinnedDirectoryDiskTests : IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("akkakv-pinned-");

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public void A_directory_keeps_its_birth_time_when_it_is_changed_and_renamed()
    {
        var directory = _root.CreateSubdirectory("node").FullName;
        var time = SystemDisk.Instance.GetBirthTime(directory);
        File.WriteAllText(Path.Combine(directory, "file"), "text");
        Directory.SetLastWriteTimeUtc(directory, DateTime.UnixEpoch);
        Directory.Move(directory, directory + ".away");

        Assert.Equal(time, SystemDisk.Instance.GetBirthTime(directory + ".away"));
        Assert.Null(SystemDisk.Instance.GetBirthTime(directory));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_state_file_is_neither_absent_nor_written_nor_deleted_while_its_directory_is_away(bool leavesMountPoint)
    {
        var directory = _root.CreateSubdirectory("node").FullName;
        var disk = PinnedDirectoryDisk.Pin(SystemDisk.Instance, directory);
        var file = new StateFile(disk, directory, "state");
        file.Write("old"u8);
        Directory.Move(directory, directory + ".away");
        leavesMountPoint &= OperatingSystem.IsLinux();
        if (leavesMountPoint)
        {
            Directory.CreateDirectory(directory);
        }

        Assert.Throws<IOException>(() => file.Exists);
        Assert.Throws<IOException>(() => file.Write("new"u8));
        Assert.Throws<IOException>(file.Delete);
        Assert.Throws<IOException>(() => DurableFiles.CreateDirectory(disk, Path.Combine(directory, "appendonlydir")));
        Assert.True(disk.DirectoryExists(directory + ".away"));

        if (leavesMountPoint)
        {
            Directory.Delete(directory);
        }

        Directory.Move(directory + ".away", directory);
        Assert.Equal("old"u8.ToArray(), file.Read());
    }
}
