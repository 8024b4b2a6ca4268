using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>A master is stopped while a replica lags (<c>shutdown-timeout</c>). No acknowledged write may be lost when the replica replaces it.</summary>
public sealed class StopWithReplicasTests
{
    /// <summary>The number of writes; together they exceed the socket buffers between two processes.</summary>
    private const int Writes = 40;

    private static readonly string Value = new('x', 1024 * 1024);

    [Theory]
    [InlineData("TERM")]
    [InlineData("SHUTDOWN")]
    public async Task A_stopping_master_exits_when_its_replica_has_caught_up(string how)
    {
        // The shutdown timeout is longer than the test waits, so the master must exit because the replica has acknowledged everything.
        using DataNode master = await DataNode.StartAsync("akkakv.parameters.shutdown-timeout=1000");
        using DataNode replica = await DataNode.StartReplicaAsync(master.Port);
        using RespConnection client = await LeaveBehindAsync(master, replica);
        if (how == "TERM")
        {
            master.Process.Signal(how);
        }
        else
        {
            await client.SendAsync(how);
        }

        replica.Process.Signal("CONT");
        Assert.Equal(0, await master.Process.EndAsync());
        await Eventually.TrueAsync("the replica has the last write", async () => (await replica.CallAsync("GET", "last")).Text == $"{Writes}");
    }

    [Fact]
    public async Task A_second_signal_stops_the_master_without_waiting()
    {
        using DataNode master = await DataNode.StartAsync("akkakv.parameters.shutdown-timeout=1000");
        using DataNode replica = await DataNode.StartReplicaAsync(master.Port);
        using RespConnection client = await LeaveBehindAsync(master, replica);
        master.Process.Signal("TERM");
        await master.Process.LineAsync("was asked to stop");
        master.Process.Signal("TERM");
        await master.Process.EndAsync();
    }

    private static async Task<RespConnection> LeaveBehindAsync(DataNode master, DataNode replica)
    {
        replica.Process.Signal("STOP");
        RespConnection client = await master.ConnectAsync();
        for (int i = 1; i <= Writes; i++)
        {
            Assert.Equal("OK", (await client.CallAsync("SET", "large", Value)).Text);
            Assert.Equal("OK", (await client.CallAsync("SET", "last", $"{i}")).Text);
        }
        return client;
    }
}
