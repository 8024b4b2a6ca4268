using AkkaKv.Aspire;
using AkkaKv.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

// Every app host imports this namespace.
namespace Aspire.Hosting;

/// <summary>Extension methods that add AkkaKv to an Aspire application.</summary>
public static class AkkaKvResourceExtensions
{
    /// <summary>
    /// Adds a Redis-compatible server that runs inside the app host's process. <c>WithReference</c> gives a project its connection string, and
    /// <c>WaitFor</c> waits until it is healthy.
    /// </summary>
    /// <remarks>A published application has no app host. There the connection string is the secret parameter <c>NAME-connection-string</c>.</remarks>
    /// <param name="builder">The application's builder.</param>
    /// <param name="name">The name of the resource and of its connection string.</param>
    /// <param name="configure">Sets the node's options. By default it listens on a free loopback port and keeps its data in memory.</param>
    public static IResourceBuilder<AkkaKvResource> AddAkkaKv(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, Action<AkkaKvOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (builder.ExecutionContext.IsPublishMode)
        {
            return AddPublished(builder, name);
        }

        var options = new AkkaKvOptions();
        configure?.Invoke(options);
        var node = new AppHostNode(name, options);
        IResourceBuilder<AkkaKvResource> resource = builder.AddResource(new AkkaKvResource(name, ReferenceExpression.Create($"{node}")));
        string healthCheck = $"{name}_check";
        builder.Services.AddHealthChecks().AddCheck(healthCheck, node);
        builder.Services.AddSingleton<IHostedService>(node);
        return resource
            .WithInitialState(new CustomResourceSnapshot { ResourceType = "AkkaKv", State = KnownResourceStates.NotStarted, Properties = [] })
            .WithIconName("Database")
            .WithHealthCheck(healthCheck)
            .OnInitializeResource((_, initialize, cancellationToken) => node.RunAsync(initialize, cancellationToken));
    }

    private static IResourceBuilder<AkkaKvResource> AddPublished(IDistributedApplicationBuilder builder, string name)
    {
        ParameterResource connectionString = builder.AddParameter($"{name}-connection-string", secret: true).Resource;
        var resource = new AkkaKvResource(name, ReferenceExpression.Create($"{connectionString}"));
        return builder.AddResource(resource).WithManifestPublishingCallback(context =>
        {
            context.Writer.WriteString("type", "value.v0");
            context.WriteConnectionString(resource);
        });
    }
}
