using System.Collections.Concurrent;
using AkkaKv.EndToEnd.Tests.Clients;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using StackExchange.Redis;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>Tests Redis Cluster client libraries that are connected directly to the data nodes of three shards while the shards' masters change.</summary>
[Collection(ShardedClusterFixture.Collection)]
public sealed class ClusterClientTests(ShardedClusterFixture shared)
{
    [RequiresProgram("redis-cli")]
    public async Task Redis_cli_cluster_check_passes()
    {
        (int code, string output) = await TestProcess.RunAsync("redis-cli", "--cluster", "check", $"127.0.0.1:{shared.SeedPorts.First()}");
        Assert.True(code == 0, output);
        Assert.Contains("All nodes agree about slots configuration", output, StringComparison.Ordinal);
        Assert.Contains("All 16384 slots covered", output, StringComparison.Ordinal);
        (code, output) = await TestProcess.RunAsync("redis-cli", "-c", "-p", $"{shared.SeedPorts.First()}", "SET", "foo", "bar");
        Assert.Equal((0, "OK"), (code, output.Trim()));
    }

    [RequiresProgram("redis-cli")]
    public async Task Redis_cli_copies_the_keys_of_a_single_server_into_the_cluster()
    {
        using DataNode single = await DataNode.StartAsync();
        for (int number = 0; number < 50; number++)
        {
            await single.CallAsync("SET", $"imported:{number}", $"{number}", "EX", "1000");
        }

        string seed = $"127.0.0.1:{shared.SeedPorts.First()}";
        (int code, string output) = await TestProcess.RunAsync(
            "redis-cli", "--cluster", "import", seed, "--cluster-from", $"127.0.0.1:{single.Port}", "--cluster-replace");
        Assert.True(code == 0, output);
        Assert.Equal(0, (await single.CallAsync("DBSIZE")).Integer);
        for (int number = 0; number < 50; number++)
        {
            (_, output) = await TestProcess.RunAsync("redis-cli", "-c", "-p", $"{shared.SeedPorts.First()}", "GET", $"imported:{number}");
            Assert.Equal($"{number}", output.Trim());
        }

        (code, output) = await TestProcess.RunAsync("redis-cli", "--cluster", "fix", seed);
        Assert.True(code == 0, output);
    }

    [Fact]
    public async Task A_message_published_at_a_master_reaches_a_subscriber_at_each_node_once()
    {
        int master = await shared.MasterPortAsync("shard1");
        foreach (int port in shared.SeedPorts.SelectMany(first => (int[])[first + 1, first]))
        {
            using RespConnection listener = await RespConnection.OpenAsync(port);
            await listener.CallAsync("SUBSCRIBE", $"once:{port}");
            for (int number = 0; number < 5; number++)
            {
                await RespConnection.OnceAsync(master, "PUBLISH", $"once:{port}", $"{number}");
                Assert.Equal($"{number}", (await listener.ReceiveAsync())[2].Text);
            }
        }
    }

    [Fact]
    public async Task Clients_are_sent_to_the_name_that_a_node_announces()
    {
        // Ask a replica, because it redirects the request to a master no matter which shard owns the slot by now.
        int asked = shared.SeedPorts.First();
        asked += await shared.MasterPortAsync("shard1") == asked ? 1 : 0;
        int named = int.Parse((await RespConnection.OnceAsync(asked, "GET", "foo")).Text.Split(':')[1], null);
        await RespConnection.OnceAsync(asked, "CONFIG", "SET", "cluster-preferred-endpoint-type", "hostname");
        try
        {
            await RespConnection.OnceAsync(named, "CONFIG", "SET", "cluster-announce-hostname", "localhost");
            await IsSentToAsync("localhost");
            await RespConnection.OnceAsync(named, "CONFIG", "SET", "cluster-announce-hostname", "");
            await IsSentToAsync("127.0.0.1");
        }
        finally
        {
            await RespConnection.OnceAsync(asked, "CONFIG", "SET", "cluster-preferred-endpoint-type", "ip");
        }

        Task IsSentToAsync(string host) =>
            Eventually.TrueAsync($"MOVED to {host}", async () => (await RespConnection.OnceAsync(asked, "GET", "foo")).Text == $"MOVED 12182 {host}:{named}");
    }

    [RequiresProgram("redis-cli")]
    public async Task Redis_cli_set_timeout_sets_down_after_on_all_sentinels()
    {
        (int code, string output) = await TestProcess.RunAsync("redis-cli", "--cluster", "set-timeout", $"127.0.0.1:{shared.SeedPorts.First()}", "12345");
        Assert.True(code == 0 && output.Contains("6 OK, 0 ERR", StringComparison.Ordinal), output);
        foreach (int sentinel in shared.Cluster.SentinelPorts)
        {
            await Eventually.TrueAsync($"down-after-milliseconds at {sentinel}", async () =>
            {
                RespValue masters = await RespConnection.OnceAsync(sentinel, "SENTINEL", "MASTERS");
                return masters.Items.Count(master => master.Items.SkipWhile(field => field.Text != "down-after-milliseconds")
                    .ElementAt(1).Text == "12345") == ShardedClusterFixture.Count;
            });
        }
    }

    [NodeTheory]
    [InlineData("ioredis")]
    [InlineData("node-redis")]
    public async Task Node_libraries_keep_incrementing_through_failovers(string library)
    {
        using TestProcess client = NodeJsScripts.Start("cluster.mjs", [library, .. shared.SeedPorts.Cast<object>()]);
        await CountThroughFailoversAsync(client);
    }

    [RequiresPython("redis.cluster")]
    public async Task Redis_py_keeps_incrementing_through_failovers()
    {
        string script = Path.Combine(NodeJsScripts.ScriptFolder!, "..", "clients-at-work", "cluster.py");
        using TestProcess client = TestProcess.Start(RequiresPythonAttribute.Program, [script, .. shared.SeedPorts.Select(port => $"{port}")]);
        await CountThroughFailoversAsync(client);
    }

    [Fact]
    public async Task StackExchange_Redis_keeps_incrementing_through_failovers()
    {
        string seeds = string.Join(',', shared.SeedPorts.Select(port => $"127.0.0.1:{port}"));
        using ConnectionMultiplexer connection = await ConnectionMultiplexer.ConnectAsync($"{seeds},connectTimeout=10000");
        Assert.All(connection.GetServers().Where(server => server.IsConnected), server => Assert.Equal(ServerType.Cluster, server.ServerType));
        IDatabase database = connection.GetDatabase();
        string[] keys = [.. Enumerable.Range(0, 20).Select(number => $"cluster:ser:{number}")];
        var counted = new ConcurrentDictionary<string, long>(keys.Select(key => KeyValuePair.Create(key, 0L)));
        using var end = new CancellationTokenSource();
        Task[] workers = [.. keys.Select(key => CountAsync(database, key, counted, end.Token))];
        for (int shard = 0; shard < ShardedClusterFixture.Count; shard++)
        {
            await shared.FailOverAsync(shard);
            Dictionary<string, long> before = new(counted);
            await Eventually.TrueAsync($"counting on all keys after the failover of shard {shard + 1}",
                () => Task.FromResult(keys.All(key => counted[key] > before[key] + 2)), TimeSpan.FromMinutes(2));
        }

        await end.CancelAsync();
        await Task.WhenAll(workers);
        foreach (string key in keys)
        {
            Assert.True((long)await database.StringGetAsync(key) >= counted[key], $"{key}: an acknowledged count is lost");
        }
    }

    private static async Task CountAsync(IDatabase database, string key, ConcurrentDictionary<string, long> counted, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            try
            {
                await database.StringIncrementAsync(key);
                counted[key]++;
            }
            catch (Exception e) when (e is RedisException or TimeoutException)
            {
                // During a failover, connections are expected to break and their in-flight requests to fail.
            }

            await Task.Delay(5, CancellationToken.None);
        }
    }

    private async Task CountThroughFailoversAsync(TestProcess client)
    {
        await client.LineAsync("0: counting");
        for (int shard = 0; shard < ShardedClusterFixture.Count; shard++)
        {
            await shared.FailOverAsync(shard);
            await client.Input.WriteLineAsync();
            await client.Input.FlushAsync();
            await client.LineAsync($"{shard + 1}: counting");
        }

        client.Input.Close();
        Assert.Equal(0, await client.EndAsync());
        Assert.EndsWith("done", client.Output, StringComparison.Ordinal);
    }
}
