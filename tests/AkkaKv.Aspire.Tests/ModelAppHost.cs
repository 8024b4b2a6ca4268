using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Aspire.Tests;

/// <summary>An app host that sends the orchestrator's events itself, so that the solution need not download that program.</summary>
internal sealed class ModelAppHost(IDistributedApplicationBuilder builder) : IAsyncDisposable
{
    private readonly DistributedApplication _application = builder.Build();

    public static IDistributedApplicationBuilder CreateBuilder(params string[] arguments)
    {
        var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { Args = arguments, DisableDashboard = true });
        builder.Services.AddLogging(logging => logging.ClearProviders());
        return builder;
    }

    public Task StartAsync(IResource resource) => builder.Eventing.PublishAsync(new InitializeResourceEvent(
        resource, builder.Eventing, Get<ResourceLoggerService>(), _application.ResourceNotifications, _application.Services));

    public string? StateOf(IResource resource) =>
        _application.ResourceNotifications.TryGetCurrentState(resource.Name, out var current) ? current.Snapshot.State?.Text : null;

    public async Task<HealthStatus> HealthOfAsync(IResource resource)
    {
        var key = resource.Annotations.OfType<HealthCheckAnnotation>().Single().Key;
        return (await Get<HealthCheckService>().CheckHealthAsync(check => check.Name == key)).Entries[key].Status;
    }

    /// <summary>Stops the resources' services. Aspire's own are registered by type, and are not created.</summary>
    public Task StopAsync() => Task.WhenAll(builder.Services
        .Where(service => service.ServiceType == typeof(IHostedService))
        .Select(service => service.ImplementationInstance)
        .OfType<IHostedLifecycleService>()
        .Select(service => service.StoppedAsync(default)));

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await _application.DisposeAsync();
    }

    private T Get<T>()
        where T : notnull => _application.Services.GetRequiredService<T>();
}
