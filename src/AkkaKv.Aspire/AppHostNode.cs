using AkkaKv.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Aspire;

/// <summary>The node behind an <see cref="AkkaKvResource"/>: it reports its state to Aspire, and provides the connection string and the health.</summary>
internal sealed class AppHostNode(string name, AkkaKvOptions options) : IValueProvider, IManifestExpressionProvider, IHealthCheck, IHostedLifecycleService
{
    // Completes when the start has ended; with null if it has failed.
    private readonly TaskCompletionSource<AkkaKvServer?> _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _hasBegun;

    /// <inheritdoc/>
    public string ValueExpression => $"{{{name}.connectionString}}";

    /// <summary>Starts the node. A failure becomes the resource's state, so that the app host and its dashboard stay up and show the reason.</summary>
    public async Task RunAsync(InitializeResourceEvent initialize, CancellationToken cancellationToken)
    {
        _hasBegun = true;
        IResource resource = initialize.Resource;
        try
        {
            await initialize.Eventing.PublishAsync(new BeforeResourceStartedEvent(resource, initialize.Services), cancellationToken).ConfigureAwait(false);
            await ReportAsync(KnownResourceStates.Starting).ConfigureAwait(false);
            _started.SetResult(await AkkaKvServer.StartAsync(options, new ResourceLoggers(initialize.Logger), cancellationToken).ConfigureAwait(false));
        }
        catch (AkkaKvException e)
        {
            initialize.Logger.LogError("The node did not start: {Reason}", e.Message);
            await ReportAsync(KnownResourceStates.FailedToStart).ConfigureAwait(false);
            return;
        }
        finally
        {
            _started.TrySetResult(null);
        }

        await initialize.Eventing.PublishAsync(new ConnectionStringAvailableEvent(resource, initialize.Services), cancellationToken).ConfigureAwait(false);
        await ReportAsync(KnownResourceStates.Running).ConfigureAwait(false);

        Task ReportAsync(string state) => initialize.Notifications.PublishUpdateAsync(
            resource, snapshot => snapshot with { State = state, StartTimeStamp = snapshot.StartTimeStamp ?? DateTime.UtcNow });
    }

    /// <summary>Waits for the node's start, and returns its connection string.</summary>
    public async ValueTask<string?> GetValueAsync(CancellationToken cancellationToken = default) =>
        (await _started.Task.WaitAsync(cancellationToken).ConfigureAwait(false))?.ConnectionString
        ?? throw new InvalidOperationException($"The resource {name} did not start. Its log has the reason.");

    /// <inheritdoc/>
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        _started.Task.IsCompleted && await _started.Task.ConfigureAwait(false) is { } server
            ? await server.CheckHealthAsync(cancellationToken).ConfigureAwait(false)
            : HealthCheckResult.Unhealthy("The node has not started.");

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

    /// <summary>Stops the node after Aspire has stopped the other resources, which may be its clients.</summary>
    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        if (_hasBegun && await _started.Task.WaitAsync(cancellationToken).ConfigureAwait(false) is { } server)
        {
            await server.DisposeAsync().AsTask().WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}
