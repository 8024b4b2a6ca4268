using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>Operator commands that change a shard node's role: following a node of another shard by mistake, and taking over from its master.</summary>
[Collection(ShardedClusterFixture.Collection)]
public sealed class RoleChangeCommandsTests(ShardedClusterFixture shared)
{
    [Fact]
    public async Task A_node_does_not_follow_the_master_of_another_shard()
    {
        int master = await shared.MasterPortAsync("shard1");
        int other = await shared.MasterPortAsync("shard2");
        Assert.Equal($"ERR 127.0.0.1:{other} is the master of shard2, and this node belongs to shard1",
            (await RespConnection.OnceAsync(master, "REPLICAOF", "127.0.0.1", $"{other}")).Text);
    }

    [Fact]
    public async Task A_replica_loads_no_data_from_another_shard()
    {
        int master = await shared.MasterPortAsync("shard1");
        int replica = await ReplicaPortAsync("shard1");
        int other = await ReplicaPortAsync("shard2");
        string? syncs = await RespConnection.InfoAsync(master, "stats", "sync_full");

        Assert.Equal("OK", (await RespConnection.OnceAsync(replica, "REPLICAOF", "127.0.0.1", $"{other}")).Text);
        await Eventually.TrueAsync("the replica is led back", async () =>
            await RespConnection.InfoAsync(replica, "replication", "master_port") == $"{master}"
                && await RespConnection.InfoAsync(replica, "replication", "master_link_status") == "up");

        // The master's count of full resynchronisations must be unchanged, which shows that the replica kept its data.
        Assert.Equal(syncs, await RespConnection.InfoAsync(master, "stats", "sync_full"));
    }

    [Fact]
    public async Task A_replica_takes_the_role_of_its_master_when_it_is_asked_to()
    {
        int replica = await ReplicaPortAsync("shard3");
        Assert.Equal("OK", (await RespConnection.OnceAsync(replica, "CLUSTER", "FAILOVER")).Text);
        await Eventually.TrueAsync("the replica is the master", async () => await shared.MasterPortAsync("shard3") == replica);
    }

    private async Task<int> ReplicaPortAsync(string shard)
    {
        int master = await shared.MasterPortAsync(shard);
        int first = shared.SeedPorts.ElementAt(shard[^1] - '1');
        return first == master ? first + 1 : first;
    }
}
