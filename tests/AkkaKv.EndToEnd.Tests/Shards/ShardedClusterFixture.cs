using AkkaKv.EndToEnd.Tests.Clients;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>A cluster of three masters with one replica each, which the client tests share one after another.</summary>
public sealed class ShardedClusterFixture : IAsyncLifetime, ISingleEndpointFixture
{
    /// <summary>The name of the xunit collection that shares the sharded cluster.</summary>
    public const string Collection = "clients of shards";

    /// <summary>The number of shards.</summary>
    public const int Count = 3;

    private LocalCluster? _cluster;

    public LocalCluster Cluster => _cluster ?? throw new InvalidOperationException("not started");

    /// <inheritdoc/>
    int ISingleEndpointFixture.Port => Cluster.RouterPort;

    /// <summary>The first data node of each shard.</summary>
    public IEnumerable<int> SeedPorts => Enumerable.Range(0, Count).Select(shard => Cluster.BasePort + 1 + (shard * LocalCluster.ShardOffset));

    /// <inheritdoc/>
    public async Task InitializeAsync() =>
        // Use a long down-after timeout, so that a busy machine does not cause unplanned failovers in these tests.
        _cluster = await LocalCluster.StartShardsAsync(Count, replicas: 1, "--set", "akkakv.sentinel.master-defaults.down-after=10s");

    /// <inheritdoc/>
    public Task DisposeAsync()
    {
        _cluster?.Dispose();
        return Task.CompletedTask;
    }

    /// <summary>Performs a planned failover of one shard, and waits until the old master replicates from the new one.</summary>
    public async Task FailOverAsync(int shard)
    {
        string name = $"shard{shard + 1}";
        int old = await MasterPortAsync(name);
        await PlannedFailover.RunAsync(Cluster.SentinelPorts[0], name, "COORDINATED");
        await Eventually.TrueAsync("the old master as a replica", async () => await RespConnection.InfoAsync(old, "replication", "master_link_status") == "up");
    }

    /// <summary>Moves slots between two masters, given by node id, and waits until the target owns them.</summary>
    public async Task MoveSlotsAsync(string from, int first, int last, string to)
    {
        int port = SeedPorts.First();
        string nodes = (await RespConnection.OnceAsync(port, "CLUSTER", "NODES")).Text;
        string line = nodes.Split('\n').First(node => node.StartsWith(from, StringComparison.Ordinal));
        int source = int.Parse(line.Split(' ')[1].Split('@')[0].Split(':')[1], null);
        Assert.Equal("OK", (await RespConnection.OnceAsync(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", $"{first}", $"{last}", "NODE", to)).Text);
        string state = "";
        await Eventually.TrueAsync($"the end of the move of the slots {first} to {last}", async () =>
        {
            RespValue newest = (await RespConnection.OnceAsync(source, "CLUSTER", "GETSLOTMIGRATIONS"))[0];
            state = newest[Enumerable.Range(0, newest.Items.Count).First(i => newest[i].Text == "state") + 1].Text;
            return state is "success" or "failed" or "cancelled";
        });
        Assert.Equal("success", state);
    }

    /// <summary>The port of a shard's master.</summary>
    public async Task<int> MasterPortAsync(string name)
    {
        RespValue address = await RespConnection.OnceAsync(Cluster.SentinelPorts[0], "SENTINEL", "GET-MASTER-ADDR-BY-NAME", name);
        return int.Parse(address[1].Text, null);
    }
}

/// <summary>Binds <see cref="ShardedClusterFixture"/> to its collection.</summary>
[CollectionDefinition(ShardedClusterFixture.Collection)]
public sealed class ShardedClusterTestCollection : ICollectionFixture<ShardedClusterFixture>;
