using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using StackExchange.Redis;

namespace AkkaKv.Aspire.Tests;

/// <summary>Tests the resource on Aspire's application model, with a real node. tests/try-packages runs it under Aspire's orchestrator.</summary>
public sealed class AkkaKvResourceTests
{
    private readonly IDistributedApplicationBuilder _builder = ModelAppHost.CreateBuilder();

    [Fact]
    public async Task A_connection_string_is_given_once_the_node_serves_and_has_its_password()
    {
        var cache = _builder.AddAkkaKv("cache", options => options.Password = "secret").Resource;
        await using var host = new ModelAppHost(_builder);
        var connectionString = cache.ConnectionStringExpression.GetValueAsync(default).AsTask();
        Assert.False(connectionString.IsCompleted);

        await host.StartAsync(cache);

        await using var redis = await ConnectionMultiplexer.ConnectAsync((await connectionString)!);
        Assert.Equal(1, await redis.GetDatabase().StringIncrementAsync("visits"));
        Assert.EndsWith(",password=secret", await connectionString);
        Assert.Equal(KnownResourceStates.Running, host.StateOf(cache));
    }

    [Fact]
    public async Task Each_resource_is_healthy_only_while_its_own_node_runs()
    {
        var first = _builder.AddAkkaKv("first").Resource;
        var second = _builder.AddAkkaKv("second").Resource;
        await using var host = new ModelAppHost(_builder);

        await host.StartAsync(first);
        Assert.Equal(HealthStatus.Healthy, await host.HealthOfAsync(first));
        Assert.Equal(HealthStatus.Unhealthy, await host.HealthOfAsync(second));

        await host.StopAsync();
        Assert.Equal(HealthStatus.Unhealthy, await host.HealthOfAsync(first));
    }

    [Fact]
    public async Task Bad_options_fail_the_resource_and_not_the_app_host()
    {
        var cache = _builder.AddAkkaKv("cache", options => options.Settings["akkakv.no-such-setting"] = "1").Resource;
        await using var host = new ModelAppHost(_builder);

        await host.StartAsync(cache);

        Assert.Equal(KnownResourceStates.FailedToStart, host.StateOf(cache));
        Assert.Equal(HealthStatus.Unhealthy, await host.HealthOfAsync(cache));
        await Assert.ThrowsAsync<InvalidOperationException>(() => cache.ConnectionStringExpression.GetValueAsync(default).AsTask());
    }

    [Fact]
    public void A_published_application_takes_the_connection_string_from_a_secret_parameter()
    {
        var builder = ModelAppHost.CreateBuilder("--operation", "publish");

        var cache = builder.AddAkkaKv("cache").Resource;

        Assert.Equal("{cache-connection-string.value}", cache.ConnectionStringExpression.ValueExpression);
        Assert.True(builder.Resources.OfType<ParameterResource>().Single().Secret);
    }
}
