using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace AkkaKv.Hosting;

/// <summary>Extension methods that run an embedded node as part of a .NET Generic Host application.</summary>
public static class AkkaKvHostingExtensions
{
    /// <summary>
    /// Runs a node with the application: it serves clients as soon as <see cref="AkkaKvServer"/> is resolved, which gives its address, and before any other
    /// hosted service is created. It stops after them. An application has one such node; calling this again changes its options.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="configure">Sets the embedded node's options.</param>
    public static IServiceCollection AddAkkaKv(this IServiceCollection services, Action<AkkaKvOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddOptions<AkkaKvOptions>().Configure(options => configure?.Invoke(options));
        services.TryAddSingleton(Start);

        // The host creates its services in this order, and their constructors may connect.
        if (!services.Any(service => service is { IsKeyedService: false } && service.ImplementationType == typeof(AkkaKvHostedService)))
        {
            services.Insert(0, ServiceDescriptor.Singleton<IHostedService, AkkaKvHostedService>());
        }

        return services;
    }

    /// <summary>Adds a health check of the application's node: healthy while it answers and has its data.</summary>
    /// <param name="builder">The application's health checks.</param>
    /// <param name="name">The name of the health check.</param>
    /// <param name="failureStatus">The status to report when the check fails; null: unhealthy.</param>
    /// <param name="tags">Tags by which health checks can be filtered.</param>
    public static IHealthChecksBuilder AddAkkaKv(
        this IHealthChecksBuilder builder, string name = "akkakv", HealthStatus? failureStatus = null, IEnumerable<string>? tags = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Add(
            new HealthCheckRegistration(name, provider => new AkkaKvHealthCheck(provider.GetRequiredService<AkkaKvServer>()), failureStatus, tags));
    }

    /// <summary>Blocks until the node serves, because a service cannot be resolved asynchronously.</summary>
    private static AkkaKvServer Start(IServiceProvider provider)
    {
        AkkaKvOptions options = provider.GetRequiredService<IOptions<AkkaKvOptions>>().Value;
        options.TimeProvider ??= provider.GetService<TimeProvider>();
        CancellationToken stopping = provider.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default;
        return AkkaKvServer.StartAsync(options, provider.GetService<ILoggerFactory>(), stopping).GetAwaiter().GetResult();
    }
}
