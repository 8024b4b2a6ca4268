using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AkkaKv.Hosting;

/// <summary>A health check that passes while the node answers, has loaded its data and, as a replica, is linked to its master.</summary>
internal sealed class AkkaKvHealthCheck(AkkaKvServer server) : IHealthCheck
{
    /// <inheritdoc/>
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        await server.CheckHealthAsync(cancellationToken).ConfigureAwait(false) is { Status: not HealthStatus.Healthy } failure
            ? new HealthCheckResult(context.Registration.FailureStatus, failure.Description)
            : HealthCheckResult.Healthy();
}
