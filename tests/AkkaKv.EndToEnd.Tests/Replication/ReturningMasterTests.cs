using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>
/// A crashed master restarts from its saved data, which cover a prefix of the new master's replication stream, and resynchronises partially from there.
/// </summary>
public sealed class ReturningMasterTests
{
    [Fact]
    public async Task It_resynchronises_partially_from_an_AkkaKv_master()
    {
        await using var successor = await InProcessNode.StartAsync();
        await ReturnAsync(successor);
    }

    [RequiresProgram("redis-server")]
    public async Task It_resynchronises_partially_from_a_Redis_master()
    {
        using var successor = await RedisReplicationServer.StartAsync("--enable-debug-command", "yes", "--repl-backlog-size", "16mb");
        await ReturnAsync(successor);
    }

    private static async Task ReturnAsync(IRespTestServer successor)
    {
        using var node = await DataNode.StartAsync("akkakv.persistence.save=");
        var master = new CrashingServer(node);
        await successor.FollowAsync(master.Port);
        await master.WriteAsync(1, 1000);
        Assert.Equal("OK", await master.CallAsync("SAVE"));
        await master.WriteAsync(2, 1000);
        await RandomWriteWorkload.SettleAsync(master, successor);
        node.Process.Kill();
        Assert.Equal("OK", await successor.CallAsync("REPLICAOF", "NO", "ONE"));
        await successor.WriteAsync(3, 1000);

        await node.RestartAsync();
        Assert.Equal("master", await master.InfoAsync("replication", "role"));
        await master.FollowAsync(successor.Port);
        await RandomWriteWorkload.SettleAsync(successor, master);
        Assert.Equal(("0", "1"), (await successor.InfoAsync("stats", "sync_full"), await successor.InfoAsync("stats", "sync_partial_ok")));
    }

    private sealed class CrashingServer(DataNode node) : IRespTestServer
    {
        public int Port => node.Port;
    }
}
