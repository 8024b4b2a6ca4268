using System.Security.Cryptography;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Persistence;

public sealed class StopWhileLoadingTests
{
    [Theory]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    [InlineData("no", "SHUTDOWN")]
    [InlineData("yes", "TERM")]
    public async Task A_stop_during_loading_aborts_the_load_and_leaves_the_files_unchanged(string appendOnly, string stop)
    {
        using var node = await DataNode.StartAsync($"akkakv.persistence.appendonly={appendOnly}");
        await node.CallAsync("DEBUG", "POPULATE", "2000000");
        if (appendOnly == "yes")
        {
            await node.CallAsync("BGREWRITEAOF");
            await Eventually.TrueAsync(
                "the rewritten file",
                async () => await RespConnection.InfoHasAsync(node.Port, "persistence", "aof_rewrite_in_progress:0", "aof_rewrite_scheduled:0"));
        }

        node.Process.Signal("TERM");
        await node.Process.EndAsync();
        var files = HashFiles(node.Folder);

        await node.RelaunchAsync();
        await Eventually.TrueAsync("loading", async () => await RespConnection.InfoAsync(node.Port, "persistence", "loading") == "1");
        if (stop == "SHUTDOWN")
        {
            using var client = await node.ConnectAsync();
            await client.SendAsync(stop);
        }
        else
        {
            node.Process.Signal(stop);
        }

        Assert.Equal(0, await node.Process.EndAsync());
        Assert.DoesNotContain("Done loading data", node.Process.Output);
        Assert.Equal(files, HashFiles(node.Folder));
    }

    private static IEnumerable<string> HashFiles(string folder) =>
    [
        .. Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(file => $"{Path.GetRelativePath(folder, file)} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)))}"),
    ];
}
