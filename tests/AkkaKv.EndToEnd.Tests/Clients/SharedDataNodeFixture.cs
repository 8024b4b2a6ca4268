using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>A data node that several tests share, one after another. Each test either empties it or uses only its own keys.</summary>
public sealed class SharedDataNodeFixture : IAsyncLifetime, ISingleEndpointFixture
{
    /// <summary>The name of the xunit collection that shares the data node.</summary>
    public const string Collection = "clients of a data node";

    private DataNode? _node;

    /// <summary>The shared node's RESP port.</summary>
    public int Port => Node.Port;

    public DataNode Node => _node ?? throw new InvalidOperationException("not started");

    /// <inheritdoc/>
    public async Task InitializeAsync() => _node = await DataNode.StartAsync();

    /// <inheritdoc/>
    public Task DisposeAsync()
    {
        _node?.Dispose();
        return Task.CompletedTask;
    }
}

/// <summary>Binds <see cref="SharedDataNodeFixture"/> to its collection.</summary>
[CollectionDefinition(SharedDataNodeFixture.Collection)]
public sealed class SharedDataNodeTestCollection : ICollectionFixture<SharedDataNodeFixture>;
