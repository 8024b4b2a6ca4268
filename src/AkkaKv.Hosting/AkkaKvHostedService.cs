using Microsoft.Extensions.Hosting;

namespace AkkaKv.Hosting;

/// <summary>Has the node started before the application's other services are created, and stops it when all have stopped: they may be its clients.</summary>
internal sealed class AkkaKvHostedService(AkkaKvServer server) : IHostedLifecycleService
{
    /// <inheritdoc/>
    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>If the .NET host's shutdown timeout expires, this method stops waiting, and the node finishes shutting down in the background.</summary>
    public Task StoppedAsync(CancellationToken cancellationToken) => server.DisposeAsync().AsTask().WaitAsync(cancellationToken);
}
