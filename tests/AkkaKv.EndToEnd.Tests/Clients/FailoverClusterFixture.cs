using System.Globalization;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>One local topology for the tests of clients that follow a failover, one after another.</summary>
public sealed class FailoverClusterFixture : IAsyncLifetime
{
    /// <summary>The name of the xunit collection that shares the cluster.</summary>
    public const string Collection = "clients of a cluster";

    /// <summary>How many failovers a client in sentinel mode must follow; CLIENT_FAILOVERS sets another number.</summary>
    public static readonly int Failovers =
        int.TryParse(Environment.GetEnvironmentVariable("CLIENT_FAILOVERS"), CultureInfo.InvariantCulture, out int count) ? count : 10;

    private LocalCluster? _cluster;

    public LocalCluster Cluster => _cluster ?? throw new InvalidOperationException("not started");

    /// <inheritdoc/>
    public async Task InitializeAsync() =>
        // All failovers here are planned; a busy machine must not cause others.
        _cluster = await LocalCluster.StartAsync(arguments: ["--set", "akkakv.sentinel.master-defaults.down-after=10s"]);

    /// <inheritdoc/>
    public Task DisposeAsync()
    {
        _cluster?.Dispose();
        return Task.CompletedTask;
    }

    /// <summary>Makes the sentinels switch to another master, and waits until the old one follows it. Returns the new master's port.</summary>
    public async Task<int> FailOverAsync()
    {
        int old = await Cluster.MasterPortAsync();
        int now = await PlannedFailover.RunAsync(Cluster.SentinelPorts[0], "mymaster");
        await Eventually.TrueAsync("the old master as a replica", async () =>
            await RespConnection.InfoHasAsync(old, "replication", "master_link_status:up", $"master_port:{now}"));
        return now;
    }
}

/// <summary>Binds <see cref="FailoverClusterFixture"/> to its collection.</summary>
[CollectionDefinition(FailoverClusterFixture.Collection)]
public sealed class FailoverClusterTestCollection : ICollectionFixture<FailoverClusterFixture>;
