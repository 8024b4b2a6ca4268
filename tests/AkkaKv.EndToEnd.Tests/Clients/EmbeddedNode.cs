using AkkaKv.Hosting;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>One data node inside of this process, as an application's tests start it.</summary>
public sealed class EmbeddedNode : IAsyncLifetime, ISingleEndpointFixture
{
    private AkkaKvServer? _server;

    /// <inheritdoc/>
    public int Port => _server?.EndPoint.Port ?? throw new InvalidOperationException("not started");

    /// <inheritdoc/>
    public async Task InitializeAsync() => _server = await AkkaKvServer.StartAsync();

    /// <inheritdoc/>
    public Task DisposeAsync() => _server?.DisposeAsync().AsTask() ?? Task.CompletedTask;
}
