using AkkaKv.EndToEnd.Tests.Backups;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Released;

/// <summary>
/// Opens the same documents, filters, vector sets, indexes and users in each form in which a release stores them. Those before f12ec17 have neither these
/// types nor archives.
/// </summary>
public sealed class ReleasedModuleDataTests : IDisposable
{
    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("f12ec17", "on")]
    [InlineData("f12ec17", "off")]
    [InlineData("e796840", "on")]
    [InlineData("e796840", "off")]
    public async Task A_directory_opens_whole(string release, string appendOnly)
    {
        PastReleaseDataFiles.Copy(PastReleaseDataFiles.PathOf(release, "modules"), _directory.FullName);

        using var node = await DataNode.StartAsync($"akkakv.data-dir={_directory.FullName}", "akkakv.name=node", $"akkakv.persistence.appendonly={appendOnly}");

        await AssertWholeAsync(release, node);
    }

    [Theory]
    [InlineData("f12ec17", "archive")]
    [InlineData("f12ec17", "continuous-archive")]
    [InlineData("e796840", "archive")]
    public async Task An_archive_is_intact_and_is_restored_whole(string release, string archive)
    {
        PastReleaseDataFiles.Copy(PastReleaseDataFiles.PathOf(release, archive), _directory.FullName);
        using var node = await DataNode.StartAsync();

        await BackupCommandRunner.RunAsync(0, "backup", "verify", _directory.FullName);
        await BackupCommandRunner.RunAsync(0, "restore", _directory.FullName, "--to", $"127.0.0.1:{node.Port}");

        await AssertWholeAsync(release, node);
    }

    private static Task AssertWholeAsync(string release, DataNode node) =>
        ReleasedReplies.AssertAsync(PastReleaseDataFiles.PathOf(release, "modules.json"), node.CallAsync);
}
