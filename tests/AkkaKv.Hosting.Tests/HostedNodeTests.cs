using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace AkkaKv.Hosting.Tests;

public sealed class HostedNodeTests
{
    [Fact]
    public async Task A_node_serves_the_services_of_its_application_from_their_start_to_their_stop()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<NodeUsingService>();
        builder.Services.AddHostedService(provider => provider.GetRequiredService<NodeUsingService>());
        builder.Services.AddAkkaKv(options => options.Databases = 1);
        using var host = builder.Build();
        await host.StartAsync();
        await host.StopAsync();
        Assert.Equal(2, host.Services.GetRequiredService<NodeUsingService>().Visits);
    }

    [Fact]
    public async Task A_service_can_connect_in_its_constructor()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(provider => ConnectionMultiplexer.Connect(provider.GetRequiredService<AkkaKvServer>().ConnectionString));
        builder.Services.AddHostedService<ConnectedService>();
        builder.Services.AddAkkaKv().AddAkkaKv();
        using var host = builder.Build();
        await host.StartAsync();
        Assert.Equal("yes", await host.Services.GetRequiredService<ConnectionMultiplexer>().GetDatabase().StringGetAsync("started"));
        await host.StopAsync();
    }

    [Fact]
    public async Task Keys_expire_by_the_registered_time_and_blocking_commands_time_out_while_it_stands()
    {
        var time = new ManualTime();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<TimeProvider>(time).AddAkkaKv();
        using var host = builder.Build();
        await using var client = await ConnectionMultiplexer.ConnectAsync(host.Services.GetRequiredService<AkkaKvServer>().ConnectionString);
        var database = client.GetDatabase();
        await database.StringSetAsync("key", "value", TimeSpan.FromMinutes(5));

        time.Now += TimeSpan.FromMinutes(4);
        Assert.True((await database.ExecuteAsync("BLPOP", "nothing", "0.1")).IsNull);
        Assert.Equal(TimeSpan.FromMinutes(1), await database.KeyTimeToLiveAsync("key"));
        time.Now += TimeSpan.FromMinutes(2);
        Assert.False(await database.KeyExistsAsync("key"));
    }

    [Fact]
    public async Task The_health_check_follows_the_node()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLogging().AddAkkaKv().AddHealthChecks().AddAkkaKv(tags: ["ready"]);
        using var host = builder.Build();
        var checks = host.Services.GetRequiredService<HealthCheckService>();
        await host.StartAsync();
        Assert.Equal(HealthStatus.Healthy, (await checks.CheckHealthAsync()).Status);
        await host.StopAsync();
        Assert.Equal(HealthStatus.Unhealthy, (await checks.CheckHealthAsync()).Status);
    }

    [Fact]
    public async Task The_node_logs_through_the_application()
    {
        using var lines = new CollectingLoggerProvider();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(lines);
        builder.Services.AddAkkaKv();
        using (var host = builder.Build())
        {
            await host.StartAsync();
            await host.StopAsync();
        }

        Assert.Contains(lines.All, line => line.StartsWith("AkkaKv.GatewayActor: Ready to accept connections on 127.0.0.1:", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_meter_reports_client_activity()
    {
        await using var server = await AkkaKvServer.StartAsync();
        await using var client = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString);
        await client.GetDatabase().StringSetAsync("key", "value");
        await client.GetDatabase().StringGetAsync("key");
        await client.GetDatabase().StringGetAsync("missing");

        var values = new Dictionary<string, long>();
        using var listener = new MeterListener
        {
            InstrumentPublished = (instrument, self) =>
            {
                if (instrument.Meter.Name == "AkkaKv")
                {
                    self.EnableMeasurementEvents(instrument);
                }
            },
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) =>
        {
            Assert.Contains(new KeyValuePair<string, object?>("server.port", server.EndPoint.Port), tags.ToArray());
            values[instrument.Name] = value;
        });
        listener.Start();
        listener.RecordObservableInstruments();

        Assert.Equal(
            ["akkakv.clients", "akkakv.commands", "akkakv.keyspace.hits", "akkakv.keyspace.misses", "akkakv.memory.used", "akkakv.replicas",
                "akkakv.replication.offset"],
            values.Keys.Order(StringComparer.Ordinal));
        Assert.InRange(values["akkakv.clients"], 1, 2);
        Assert.Equal(1, values["akkakv.keyspace.hits"]);
        Assert.True(values["akkakv.keyspace.misses"] >= 1);
        Assert.True(values["akkakv.memory.used"] > 0);
    }

    /// <summary>A hosted service that uses the node both when it starts and when it stops.</summary>
    private sealed class NodeUsingService(AkkaKvServer server) : IHostedService
    {
        public long Visits { get; private set; }

        public Task StartAsync(CancellationToken cancellationToken) => VisitAsync();

        public Task StopAsync(CancellationToken cancellationToken) => VisitAsync();

        private async Task VisitAsync()
        {
            await using var client = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString);
            Visits = await client.GetDatabase().StringIncrementAsync("visits");
        }
    }

    private sealed class ConnectedService(ConnectionMultiplexer client) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => client.GetDatabase().StringSetAsync("started", "yes");

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class ManualTime : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

        public override DateTimeOffset GetUtcNow() => Now;
    }

    /// <summary>A logger provider that collects the logged lines.</summary>
    private sealed class CollectingLoggerProvider : ILoggerProvider
    {
        public ConcurrentQueue<string> All { get; } = [];

        public ILogger CreateLogger(string categoryName) => new LineCollectingLogger(categoryName, All);

        public void Dispose()
        {
        }

        private sealed class LineCollectingLogger(string category, ConcurrentQueue<string> lines) : ILogger
        {
            public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

            public bool IsEnabled(LogLevel logLevel) => true;

            public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
                lines.Enqueue($"{category}: {formatter(state, exception)}");
        }
    }
}
