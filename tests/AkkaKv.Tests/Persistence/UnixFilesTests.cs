using AkkaKv.Platform;

namespace AkkaKv.Tests.Persistence;

/// <summary>Which errors of fsync mean that a file system cannot sync directories.</summary>
public sealed class UnixFilesTests
{
    [Theory]
    [InlineData("EBADF", 9, true)]
    [InlineData("EINVAL", 22, true)]
    [InlineData("EIO", 5, false)]
    [InlineData("ENOSPC", 28, false)]
    public void A_file_system_that_cannot_sync_directories_is_no_failure_of_the_disk(string name, int error, bool isUnsupported) =>
        Assert.True(isUnsupported == UnixFiles.IsUnsupported(error), name);
}
