using System.Net;
using System.Net.Sockets;
using AkkaKv.EndToEnd.Tests.Harness;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using StackExchange.Redis;

// Threads and metrics are process-wide, so tests that count them must not run in parallel.
[assembly: CollectionBehavior(DisableTestParallelization = true)]

namespace AkkaKv.Hosting.Tests;

public sealed class SingleNodeTests
{
    [Fact]
    public async Task A_node_serves_clients_on_a_free_port_of_this_machine()
    {
        await using var server = await AkkaKvServer.StartAsync();
        Assert.Equal(IPAddress.Loopback, server.EndPoint.Address);
        await using var client = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString);
        var database = client.GetDatabase();
        await database.StringSetAsync("greeting", "hello");
        Assert.Equal("hello", await database.StringGetAsync("greeting"));
        Assert.Equal("hello", (string?)await database.ScriptEvaluateAsync("return redis.call('get', KEYS[1])", ["greeting"]));
    }

    [Fact]
    public async Task A_reset_removes_what_a_test_has_stored()
    {
        await using var server = await AkkaKvServer.StartAsync(new() { Password = "secret" });
        await using var client = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString + ",allowAdmin=true");
        var database = client.GetDatabase();
        await client.GetDatabase(3).StringSetAsync("key", "value");
        await database.ExecuteAsync("FT.CREATE", "index", "SCHEMA", "field", "TAG");
        await database.ExecuteAsync("FUNCTION", "LOAD", "#!lua name=library\nredis.register_function('f', function() return 1 end)");

        await server.ResetAsync();

        Assert.False(await client.GetDatabase(3).KeyExistsAsync("key"));
        Assert.Equal((0, 0), ((await database.ExecuteAsync("FT._LIST")).Length, (await database.ExecuteAsync("FUNCTION", "LIST")).Length));
        await database.ExecuteAsync("CONFIG", "SET", "requirepass", "another");
        Assert.Contains("WRONGPASS", (await Assert.ThrowsAsync<AkkaKvException>(() => server.ResetAsync())).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_has_the_built_in_modules()
    {
        await using var server = await AkkaKvServer.StartAsync();
        await using var client = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString + ",allowAdmin=true");
        var database = client.GetDatabase();
        await database.ExecuteAsync("JSON.SET", "document", "$", """{"a":[1]}""");
        Assert.Equal("[1]", (string?)await database.ExecuteAsync("JSON.GET", "document", "$.a[0]"));
        Assert.Contains("module:name=bf,", await client.GetServers()[0].InfoRawAsync("modules"));
    }

    [Fact]
    public async Task Nodes_start_and_stop_side_by_side_each_with_its_own_data()
    {
        var servers = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => AkkaKvServer.StartAsync()));
        Assert.Equal(4, servers.Select(server => server.EndPoint.Port).Distinct().Count());
        await Task.WhenAll(servers.Select(async server =>
        {
            await using var client = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString);
            Assert.Equal(1, await client.GetDatabase().StringIncrementAsync("counter"));
        }));
        await Task.WhenAll(servers.Select(server => server.DisposeAsync().AsTask()));
    }

    [Fact]
    public async Task A_stopped_node_leaves_no_port_no_file_and_no_thread()
    {
        var server = await AkkaKvServer.StartAsync();
        string directory;
        await using (var client = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString + ",allowAdmin=true"))
        {
            var admin = client.GetServers()[0];
            directory = (await admin.ConfigGetAsync("dir"))[0].Value;
            Assert.False(Directory.Exists(directory), "nothing is written unless a client asks for it");
            await client.GetDatabase().StringSetAsync("key", "value");
            await admin.ExecuteAsync("SAVE");
            Assert.True(File.Exists(Path.Combine(directory, "dump.rdb")));
        }

        await server.DisposeAsync();

        Assert.False(Directory.Exists(Path.GetDirectoryName(directory)));
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await Assert.ThrowsAsync<SocketException>(() => socket.ConnectAsync(server.EndPoint));
        if (OperatingSystem.IsLinux())
        {
            await Eventually.TrueAsync(
                "the node's threads end", () => Task.FromResult(!ThreadNames().Any(name => name.StartsWith("akka-", StringComparison.Ordinal))));
        }
    }

    [Fact]
    public async Task Nodes_that_come_and_go_leave_no_more_threads_than_the_first()
    {
        await (await AkkaKvServer.StartAsync()).DisposeAsync();
        var before = OwnThreads();
        for (var round = 0; round < 5; round++)
        {
            await (await AkkaKvServer.StartAsync()).DisposeAsync();
        }

        await Eventually.TrueAsync($"no more than {before} threads", () => Task.FromResult(OwnThreads() <= before));

        // The number of thread pool and runtime threads varies with the machine's load.
        static int OwnThreads() => OperatingSystem.IsLinux() ? ThreadNames().Count(name => !name.StartsWith(".NET", StringComparison.Ordinal)) : 0;
    }

    [Fact]
    public async Task A_node_with_a_data_directory_keeps_its_data_across_a_restart()
    {
        using var directory = new TestDirectory();
        foreach (var appendOnly in new[] { false, true })
        {
            var options = new AkkaKvOptions { DataDirectory = directory.FullName, AppendOnly = appendOnly };
            await using (var server = await AkkaKvServer.StartAsync(options))
            await using (var client = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString))
            {
                await client.GetDatabase().StringIncrementAsync("starts");
            }
        }

        await using var last = await AkkaKvServer.StartAsync(new AkkaKvOptions { DataDirectory = directory.FullName, AppendOnly = true });
        await using var reader = await ConnectionMultiplexer.ConnectAsync(last.ConnectionString);
        Assert.Equal(2, (int)await reader.GetDatabase().StringGetAsync("starts"));
    }

    [Fact]
    public async Task A_directory_belongs_to_one_node_at_a_time()
    {
        using var directory = new TestDirectory();
        var options = new AkkaKvOptions { DataDirectory = directory.FullName };
        await using (await AkkaKvServer.StartAsync(options))
        {
            Assert.Contains("in use", (await Assert.ThrowsAsync<AkkaKvException>(() => AkkaKvServer.StartAsync(options))).Message);
        }

        await using var next = await AkkaKvServer.StartAsync(options);
    }

    [Fact]
    public async Task A_password_is_required_and_is_in_the_connection_string()
    {
        await using var server = await AkkaKvServer.StartAsync(new AkkaKvOptions { Password = "open sesame" });
        await Assert.ThrowsAsync<RedisConnectionException>(() => ConnectionMultiplexer.ConnectAsync(server.EndPoint.ToString()));
        await using var client = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString);
        await client.GetDatabase().PingAsync();
    }

    [Fact]
    public async Task Any_setting_can_be_given_by_its_path()
    {
        await using var server = await AkkaKvServer.StartAsync(
            new AkkaKvOptions { Databases = 3, MaxMemory = 5_000_000, Settings = { ["akkakv.keyspace.eviction.policy"] = "allkeys-lru" } });
        await using var client = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString + ",allowAdmin=true");
        var admin = client.GetServers()[0];
        Assert.Equal("3", (await admin.ConfigGetAsync("databases"))[0].Value);
        Assert.Equal("5000000", (await admin.ConfigGetAsync("maxmemory"))[0].Value);
        Assert.Equal("allkeys-lru", (await admin.ConfigGetAsync("maxmemory-policy"))[0].Value);
    }

    [Fact]
    public async Task Invalid_options_are_reported()
    {
        Assert.Contains("AkkaKvOptions.Port: akkakv.gateway.port", await ProblemOf(new AkkaKvOptions { Port = 70_000 }));
        Assert.Contains("did you mean akkakv.gateway.port?", await ProblemOf(new AkkaKvOptions { Settings = { ["akkakv.gateway.prt"] = "1" } }));
        Assert.Contains("DataDirectory", await ProblemOf(new AkkaKvOptions { AppendOnly = true }));
        await using var server = await AkkaKvServer.StartAsync();
        Assert.Contains("another program listens there already", await ProblemOf(new AkkaKvOptions { Port = server.EndPoint.Port }));

        static async Task<string> ProblemOf(AkkaKvOptions options) =>
            (await Assert.ThrowsAsync<AkkaKvException>(() => AkkaKvServer.StartAsync(options))).Message;
    }

    [Fact]
    public async Task A_start_can_be_cancelled()
    {
        using var source = new CancellationTokenSource();
        using var loggers = new CancellingLoggerFactory(source);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => AkkaKvServer.StartAsync(loggerFactory: loggers, cancellationToken: source.Token));
        Assert.True(source.IsCancellationRequested);
    }

    private static IEnumerable<string> ThreadNames()
    {
        foreach (var task in Directory.EnumerateDirectories("/proc/self/task"))
        {
            string name;
            try
            {
                name = File.ReadAllText(Path.Combine(task, "comm")).Trim();
            }
            catch (IOException)
            {
                // The thread exited after it was listed, so its name can no longer be read.
                continue;
            }

            yield return name;
        }
    }

    /// <summary>Cancels a node's start while it is under way, at the moment when it asks for a logger.</summary>
    private sealed class CancellingLoggerFactory(CancellationTokenSource source) : ILoggerFactory
    {
        public ILogger CreateLogger(string categoryName)
        {
            source.Cancel();
            return NullLogger.Instance;
        }

        public void AddProvider(ILoggerProvider provider)
        {
        }

        public void Dispose()
        {
        }
    }
}
