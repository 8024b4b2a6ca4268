using System.Formats.Tar;
using System.IO.Compression;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Released;

/// <summary>Opens the directories of six members that a released <c>akkakv start</c> wrote. Their password and token were made for this test alone.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class ReleasedMemberDataTests
{
    private const string Release = "e796840";

    [LinuxFact]
    public async Task Six_members_open_whole_without_edits_and_survive_the_loss_of_a_master()
    {
        using var directory = new TestDirectory();
        await using (var archive = new GZipStream(File.OpenRead(PastReleaseDataFiles.PathOf(Release, "machines.tar.gz")), CompressionMode.Decompress))
        {
            await TarFile.ExtractToDirectoryAsync(archive, directory.FullName, overwriteFiles: false);
        }

        // A member keeps its address for life.
        using var cluster = await StartedCluster.OpenAsync(
            Enumerable.Range(0, 6).Select(number => ($"127.0.0.{71 + number}", Path.Combine(directory.FullName, $"{number}"))));
        await AssertWholeAsync(cluster);
        cluster.AssertQuiet();

        await (await cluster.MasterAsync()).KillAsync();
        var successor = await cluster.MasterAsync();
        await AssertWholeAsync(cluster);
        Assert.Equal("OK", (await successor.CallAsync("MSET", "a", "in one shard", "b", "in the other")).Text);
    }

    private static Task AssertWholeAsync(StartedCluster cluster) =>
        Task.WhenAll(cluster.Running.Select(member => ReleasedReplies.AssertAsync(PastReleaseDataFiles.PathOf(Release, "machines.json"), member.CallAsync)));
}
