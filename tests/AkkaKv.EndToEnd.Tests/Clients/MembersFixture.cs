using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>Members of <c>akkakv start</c> behind one port, which tests of clients share in turn. Each checks that it has stayed quiet.</summary>
public abstract class MembersFixture(int members) : IAsyncLifetime, ISingleEndpointFixture
{
    private LoadBalancer _balancer = null!;

    public StartedCluster Cluster { get; private set; } = null!;

    /// <inheritdoc/>
    public int Port => _balancer.Port;

    /// <inheritdoc/>
    public void AssertQuiet() => Cluster.AssertQuiet();

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        Cluster = await StartedCluster.StartAsync(members);
        _balancer = new LoadBalancer(Cluster);
    }

    /// <inheritdoc/>
    public Task DisposeAsync()
    {
        _balancer?.Dispose();

        // xunit would not show the message of a failure here.
        Cluster?.ExpectFaults();
        Cluster?.Dispose();
        return Task.CompletedTask;
    }
}

/// <summary>A cluster of one shard.</summary>
public sealed class ThreeMembersFixture() : MembersFixture(3);

/// <summary>A cluster of two shards.</summary>
public sealed class SixMembersFixture() : MembersFixture(6);

/// <summary>The tests that share a <see cref="SixMembersFixture"/>. They run alone, like those of <see cref="WholeMachineCollection"/>.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class SixMembersCollection : ICollectionFixture<SixMembersFixture>
{
    /// <summary>The name of the xunit collection.</summary>
    public const string Name = "clients of six members";
}
