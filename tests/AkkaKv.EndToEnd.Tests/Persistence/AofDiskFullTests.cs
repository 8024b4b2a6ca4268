using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Persistence;

/// <summary>
/// Tests a node whose disk is full. The node gets a small file system of its own, so the tests run only where the current user may mount one.
/// </summary>
public sealed class AofDiskFullTests
{
    [SmallDiskFact]
    public async Task Nothing_is_acknowledged_that_is_not_on_the_disk_and_the_node_recovers_by_itself()
    {
        using var disk = TinyInMemoryFileSystem.Mount(sizeKilobytes: 2048);
        using var node = await DataNode.StartAsync(
            $"akkakv.data-dir={disk.Path}", "akkakv.persistence.appendonly=on", "akkakv.persistence.appendfsync=always", "akkakv.persistence.save=",
            "akkakv.persistence.rdbcompression=off");
        var folder = Path.Combine(disk.Path, $"127.0.0.1-{node.Port}");
        var ballast = Path.Combine(disk.Path, "ballast");
        await File.WriteAllBytesAsync(ballast, new byte[1024 * 1024]);
        using var connection = await node.ConnectAsync();
        var value = new string('x', 10_000);
        var acknowledged = 0;
        var error = "";
        await Eventually.TrueAsync("a full disk", async () =>
        {
            // Keep writing until the error persists, because the nearly full test file system accepts or refuses writes unpredictably.
            while (await connection.CallAsync("SET", $"key:{acknowledged}", value) is var reply)
            {
                if (reply.IsError)
                {
                    error = reply.Text.StartsWith("MISCONF Errors", StringComparison.Ordinal) ? error : reply.Text;
                    break;
                }

                Assert.InRange(++acknowledged, 1, 1000);
            }

            await Task.Delay(300);
            return await RespConnection.InfoAsync(node.Port, "persistence", "aof_last_write_status") == "err";
        });
        Assert.StartsWith("MISCONF The command was executed, but the AOF file does not have it yet: No space left on device", error);
        Assert.Equal("MISCONF Errors writing to the AOF file: No space left on device", (await connection.CallAsync("SET", "other", "value")).Text);
        Assert.Equal(value, (await connection.CallAsync("GET", "key:0")).Text);
        Assert.Equal("err", await RespConnection.InfoAsync(node.Port, "persistence", "aof_last_write_status"));
        File.Delete(ballast);
        await Eventually.TrueAsync("writes", async () => (await node.CallAsync("SET", "other", "value")).Text == "OK");
        Assert.Equal("ok", await RespConnection.InfoAsync(node.Port, "persistence", "aof_last_write_status"));
        var digest = await AofFolder.DigestAsync(node.Port);
        node.Process.Kill();
        await node.RestartAsync();
        Assert.Equal(digest, await AofFolder.DigestAsync(node.Port));
        Assert.Equal(10_000, (await node.CallAsync("STRLEN", $"key:{acknowledged - 1}")).Integer);

        // An append-only file rewrite that runs out of disk space must leave the existing files intact.
        await File.WriteAllBytesAsync(ballast, new byte[Math.Max(0, disk.FreeBytes - 200_000)]);
        await node.CallAsync("BGREWRITEAOF");
        Assert.Equal("err", await AofFolder.RewrittenAsync(node.Port));
        Assert.DoesNotContain(Directory.GetFiles(Path.Combine(folder, "appendonlydir")), file => file.EndsWith(".new", StringComparison.Ordinal));
        File.Delete(ballast);
        Assert.Equal("OK", (await node.CallAsync("SET", "last", "value")).Text);
        digest = await AofFolder.DigestAsync(node.Port);
        node.Process.Kill();
        await node.RestartAsync();
        Assert.Equal(digest, await AofFolder.DigestAsync(node.Port));
        node.Process.Kill();
        await node.Process.EndAsync();
    }
}
