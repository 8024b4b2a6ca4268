using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>
/// Tests the <c>--cluster</c> commands of redis-cli 8.8 and valkey-cli 9.1 against three masters. The first master reports Redis version 8.8, and the others
/// 7.0.
/// </summary>
public sealed class RedisCliClusterCommandTests : IDisposable
{
    private const int NodeCount = 3;
    private const int KeyCount = 60;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly TestDirectory _directory = new();
    private readonly int _basePort = FreePorts.Block(3 * NodeCount);
    private readonly List<TestProcess> _processes = [];

    private IEnumerable<int> Ports => Enumerable.Range(_basePort, NodeCount);

    public void Dispose()
    {
        _processes.ForEach(process => process.Dispose());
        _directory.Dispose();
    }

    [RequiresProgram(ReferenceServer.Redis88Cli)]
    public Task Redis_cli_creates_checks_reshards_and_rebalances() => ManageAsync(ReferenceServer.Redis88Cli);

    [RequiresProgram(ReferenceServer.ValkeyCli)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public Task Valkey_cli_does_the_same_with_atomic_migration() => ManageAsync(ReferenceServer.ValkeyCli, "--cluster-use-atomic-slot-migration");

    private static string At(int port) => $"127.0.0.1:{port}";

    /// <summary>Returns the key with the given number. Even-numbered keys are in hash slot 0, which the test moves to another master and back.</summary>
    private static string KeyOf(int number) => number % 2 == 0 ? $"{{06S}}{number}" : $"key:{number}";

    private static async Task<string> RunAsync(string tool, params string[] arguments)
    {
        (int code, string output) = await TestProcess.RunAsync(tool, ["--cluster", .. arguments]);
        Assert.True(code == 0, output);
        return output;
    }

    private async Task ManageAsync(string tool, params string[] moveOptions)
    {
        await StartAsync();
        await RunAsync(tool, ["create", .. Ports.Select(At), "--cluster-yes"]);
        await AwaitSlotsAsync(5461, 5462, 5461);
        Assert.Equal(KeyCount, await CountAsync("OK", key => ["SET", key, "value"]));
        string first = At(_basePort);
        Assert.Contains("All 16384 slots covered", await RunAsync(tool, "check", first), StringComparison.Ordinal);

        string[] ids = await Task.WhenAll(Ports.Select(async port => (await RespConnection.OnceAsync(port, "CLUSTER", "MYID")).Text));
        await RunAsync(tool, ["reshard", first, "--cluster-from", ids[0], "--cluster-to", ids[1], "--cluster-slots", "20", "--cluster-yes", .. moveOptions]);
        await AwaitSlotsAsync(5441, 5482, 5461);
        await RunAsync(tool, ["rebalance", first, "--cluster-threshold", "0.1", .. moveOptions]);
        await AwaitSlotsAsync(5462, 5461, 5461);

        Assert.Equal(KeyCount, await CountAsync("value", key => ["GET", key]));
        Assert.Contains($"{KeyCount} keys in 3 ", await RunAsync(tool, "check", first), StringComparison.Ordinal);
    }

    private async Task StartAsync()
    {
        foreach (int port in Ports)
        {
            string directory = Directory.CreateDirectory(Path.Combine(_directory.FullName, $"{port}")).FullName;
            Dictionary<string, string> environment = new()
            {
                ["AKKAKV_SENTINEL_PORT"] = $"{port + (2 * NodeCount)}",
                ["AKKAKV_REDIS_VERSION"] = port == _basePort ? "8.8" : "7.0",
            };
            _processes.Add(TestProcess.AkkaKv(
                environment, "redis-server", "--port", $"{port}", "--dir", directory, "--cluster-enabled", "yes", "--cluster-port", $"{port + NodeCount}"));
        }

        foreach (int port in Ports)
        {
            await Eventually.TrueAsync($"{port} answers", async () => (await RespConnection.OnceAsync(port, "PING")).Text == "PONG", Patience);
        }

        Assert.StartsWith("8.8", await RespConnection.InfoAsync(_basePort, "server", "redis_version"), StringComparison.Ordinal);
    }

    /// <summary>Waits until every node reports cluster_state:ok and shows the given number of hash slots for each master.</summary>
    private async Task AwaitSlotsAsync(params long[] counts)
    {
        foreach (int asked in Ports)
        {
            await Eventually.TrueAsync($"{string.Join(", ", counts)} slots at {asked}", async () =>
            {
                RespValue ranges = await RespConnection.OnceAsync(asked, "CLUSTER", "SLOTS");
                return Ports.Select(port => ranges.Items.Where(range => range[2][1].Integer == port).Sum(range => range[1].Integer - range[0].Integer + 1))
                    .SequenceEqual(counts)
                    && (await RespConnection.OnceAsync(asked, "CLUSTER", "INFO")).Text.Contains("cluster_state:ok", StringComparison.Ordinal);
            }, Patience);
        }
    }

    /// <summary>
    /// Sends a request for each key to every master, and counts the replies that equal the expected text. Masters that do not own a key reply with a
    /// redirection instead.
    /// </summary>
    private async Task<int> CountAsync(string expected, Func<string, string[]> request)
    {
        int count = 0;
        foreach (int port in Ports)
        {
            using RespConnection connection = await RespConnection.OpenAsync(port);
            for (int number = 0; number < KeyCount; number++)
            {
                count += (await connection.CallAsync(request(KeyOf(number)))).Text == expected ? 1 : 0;
            }
        }

        return count;
    }
}
