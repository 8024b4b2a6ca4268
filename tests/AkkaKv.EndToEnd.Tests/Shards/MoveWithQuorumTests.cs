using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>Slots move only between masters that serve their quorums.</summary>
public sealed class MoveWithQuorumTests
{
    private static readonly string[] WithoutFiles = ["--set", "akkakv.persistence.appendonly=off"];

    [Fact]
    public async Task A_master_that_has_lost_its_data_neither_gives_nor_takes_slots()
    {
        using LocalCluster cluster = await LocalCluster.StartShardsAsync(shards: 2, replicas: 2, [.. WithoutFiles, "--set", "akkakv.sentinel.master-defaults.down-after=10s"]);
        (int first, int second) = (cluster.BasePort + 1, cluster.BasePort + 1 + LocalCluster.ShardOffset);
        await Eventually.TrueAsync("a write", async () => (await RespConnection.OnceAsync(first, "SET", "hello", "1")).Text == "OK");
        string firstId = (await RespConnection.OnceAsync(first, "CLUSTER", "MYID")).Text;
        string secondId = (await RespConnection.OnceAsync(second, "CLUSTER", "MYID")).Text;
        await LocalCluster.KillAsync(first + 1);
        await LocalCluster.KillAsync(first);
        using TestProcess empty = TestProcess.AkkaKv(["node", cluster.ConfigurationFile(first), .. WithoutFiles]);
        await empty.LineAsync("confirm this node as the master");
        await Eventually.TrueAsync("the slot map", async () => (await RespConnection.OnceAsync(first, "CLUSTER", "SLOTS")).Kind == RespKind.Array);

        // Slot 16383 has no keys, so nothing but the source's own check is written to the target.
        Assert.Equal("OK", (await RespConnection.OnceAsync(second, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "16383", "16383", "NODE", firstId)).Text);

        // A move is accepted while the master still hopes to serve, and waits.
        await Eventually.TrueAsync("the refusal of a move", async () =>
            (await RespConnection.OnceAsync(first, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "866", "866", "NODE", secondId)).Text.Contains("does not serve", StringComparison.Ordinal));
        Assert.Contains("does not serve", (await RespConnection.OnceAsync(first, "CLUSTER", "LEAVE", "ON")).Text, StringComparison.Ordinal);
        Assert.DoesNotContain((await RespConnection.OnceAsync(first, "CLUSTER", "GETSLOTMIGRATIONS")).Items, move => move.Field("state") == "success");
        await Eventually.TrueAsync("the target's refusal", async () =>
            (await RespConnection.OnceAsync(second, "CLUSTER", "GETSLOTMIGRATIONS"))[0].Field("message").Contains("the target says", StringComparison.Ordinal));
        Assert.Equal("connecting", (await RespConnection.OnceAsync(second, "CLUSTER", "GETSLOTMIGRATIONS"))[0].Field("state"));
    }
}
