using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>
/// Tests a cluster created as in Redis's cluster tutorial: servers with <c>cluster-enabled yes</c>, joined by <c>redis-cli --cluster</c>. No AkkaKv-specific
/// setting is used.
/// </summary>
public sealed class RedisCliClusterCreateTests : IDisposable
{
    private const int BusPorts = 10;
    private const int SentinelPorts = 20;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly TestDirectory _directory = new();
    private readonly int _basePort = FreePorts.Block(30);
    private readonly Dictionary<int, TestProcess> _processes = [];

    public void Dispose()
    {
        foreach (TestProcess process in _processes.Values)
        {
            process.Dispose();
        }

        _directory.Dispose();
    }

    [RequiresProgram("redis-cli")]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Redis_cli_creates_a_cluster_that_survives_its_masters_and_a_restart_and_grows()
    {
        await StartAsync(0, 1, 2, 3, 4, 5);
        await RunAsync(["--cluster", "create", .. Enumerable.Range(0, 6).Select(AddressOf), "--cluster-replicas", "1", "--cluster-yes"]);
        await AllServeAsync();
        for (int number = 0; number < 50; number++)
        {
            Assert.Equal("OK", await OfKeyAsync("SET", $"key:{number}", $"{number}"));
        }

        // Wait until the first master's replica has caught up: without a quorum, a write survives the master's failure only if the replica has it. The key
        // "hello" belongs to one of that master's slots.
        await Eventually.TrueAsync("its replica has what the first master has", async () =>
        {
            using RespConnection first = await RespConnection.OpenAsync(_basePort);
            return (await first.CallAsync("SET", "hello", "last")).Text == "OK" && (await first.CallAsync("WAIT", "1", "1000")).Integer == 1;
        }, Patience);
        _processes[0].Kill();
        await Eventually.TrueAsync("a replica has replaced the first master", async () =>
            (await NodesAsync(1))
                .Count(line => line.Split(' ') is { Length: > 8 } words && !words[1].StartsWith($"{AddressOf(0)}@", StringComparison.Ordinal)) == 3, Patience);
        await StartAsync(0);
        await AssertWholeAsync();

        foreach (TestProcess process in _processes.Values)
        {
            process.Signal("TERM");
        }

        foreach (TestProcess process in _processes.Values)
        {
            Assert.Equal(0, await process.EndAsync(Patience));
        }

        await StartAsync(0, 1, 2, 3, 4, 5);
        await AllServeAsync();
        await AssertWholeAsync();

        await StartAsync(6);
        await RunAsync("--cluster", "add-node", AddressOf(6), AddressOf(1));
        await Eventually.TrueAsync("the new master has its share",
            async () => (await NodesAsync(6)).Any(line => line.Contains("myself,master", StringComparison.Ordinal) && line.Split(' ').Length > 8), Patience);
        await AssertWholeAsync();
        await RunAsync("--cluster", "check", AddressOf(6));
    }

    [Fact]
    public async Task Two_nodes_cannot_keep_their_clusters_in_one_file()
    {
        await StartAsync(0);
        string file = Path.Combine(_directory.FullName, "0", "redis.conf");
        using TestProcess second = TestProcess.AkkaKv("redis-server", file, "--port", $"{_basePort + 1}");
        Assert.Equal(1, await second.EndAsync(Patience));
        Assert.Contains("nodes.conf is in use by another node", second.Output, StringComparison.Ordinal);
    }

    private string AddressOf(int number) => $"127.0.0.1:{_basePort + number}";

    private async Task StartAsync(params int[] numbers)
    {
        foreach (int number in numbers)
        {
            string directory = Path.Combine(_directory.FullName, $"{number}");
            Directory.CreateDirectory(directory);
            string file = Path.Combine(directory, "redis.conf");
            await File.WriteAllTextAsync(file, $"""
                port {_basePort + number}
                dir "{directory}"
                cluster-enabled yes
                cluster-config-file nodes.conf
                cluster-node-timeout 3000
                cluster-port {_basePort + BusPorts + number}
                appendonly yes
                repl-diskless-sync-delay 0
                """);
            _processes[number] = TestProcess.AkkaKv(
                new Dictionary<string, string> { ["AKKAKV_SENTINEL_PORT"] = $"{_basePort + SentinelPorts + number}" }, "redis-server", file);
        }

        foreach (int number in numbers)
        {
            await Eventually.TrueAsync($"{number} serves", async () => (await RespConnection.OnceAsync(_basePort + number, "PING")).Text == "PONG", Patience);
        }
    }

    private static async Task<string> RunAsync(params string[] arguments)
    {
        (int code, string output) = await TestProcess.RunAsync("redis-cli", arguments);
        Assert.True(code == 0, output);
        return output.Trim();
    }

    /// <summary>As in Redis, <c>cluster_state</c> is one node's view, and each node learns by itself that the cluster has formed.</summary>
    private Task AllServeAsync() => Task.WhenAll(_processes.Keys.Select(number => Eventually.TrueAsync(
        $"{number} knows the cluster", async () =>
            (await RespConnection.OnceAsync(_basePort + number, "CLUSTER", "INFO")).Text.Contains("cluster_state:ok", StringComparison.Ordinal), Patience)));

    private async Task<string[]> NodesAsync(int number) =>
        (await RespConnection.OnceAsync(_basePort + number, "CLUSTER", "NODES")).Text.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Sends a request and follows redirections, as a cluster client does.</summary>
    private async Task<string> OfKeyAsync(params string[] request)
    {
        string text = (await RespConnection.OnceAsync(_basePort + 1, request)).Text;
        return text.StartsWith("MOVED ", StringComparison.Ordinal)
            ? (await RespConnection.OnceAsync(int.Parse(text[(text.LastIndexOf(':') + 1)..]), request)).Text
            : text;
    }

    private async Task AssertWholeAsync()
    {
        for (int number = 0; number < 50; number++)
        {
            await Eventually.TrueAsync($"key:{number}", async () => await OfKeyAsync("GET", $"key:{number}") == $"{number}", Patience);
        }
    }
}
