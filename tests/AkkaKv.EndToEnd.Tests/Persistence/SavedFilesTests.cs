using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Persistence;

/// <summary>Tests where and how a node writes its data files for commands such as SAVE and BGREWRITEAOF.</summary>
public sealed class SavedFilesTests
{
    [Fact]
    public async Task A_rewrite_compresses_as_CONFIG_SET_says()
    {
        var value = new string('a', 1000);
        using var node = await DataNode.StartAsync();
        await node.CallAsync("SET", "key", value);
        await node.CallAsync("CONFIG", "SET", "rdbcompression", "no");
        await node.CallAsync("BGREWRITEAOF");
        Assert.Equal("ok", await AofFolder.RewrittenAsync(node.Port));

        var baseFile = Assert.Single(node.AofFiles(), name => name.EndsWith(".rdb", StringComparison.Ordinal));
        Assert.Contains(value, await File.ReadAllTextAsync(node.AofPath(baseFile), Encoding.Latin1), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_without_a_shard_starts_again_after_it_has_saved()
    {
        var clusterPort = FreePorts.One();
        using var node = await DataNode.StartAsync(
            "akkakv.shards=[\"*\"]", $"akkakv.cluster.port={clusterPort}", "akkakv.cluster.secret=not-a-secret",
            $"akkakv.cluster.seeds=[\"127.0.0.1:{clusterPort}\"]");
        Assert.Equal("OK", (await node.CallAsync("SAVE")).Text);
        Assert.False((await node.CallAsync("BGREWRITEAOF")).IsError);
        Assert.Equal("ok", await AofFolder.RewrittenAsync(node.Port));

        await node.KillAndRestartAsync();

        Assert.Equal("PONG", (await node.CallAsync("PING")).Text);
    }
}
