using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Released;

/// <summary>
/// Upgrades a cluster of the last release (two shards with a quorum) one process at a time, while clients increment counters through the router.
/// </summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
public sealed class RollingUpgradeTests : IAsyncLifetime
{
    private static readonly string ReleasedProgram = RequiresReleasesFactAttribute.LastRelease;

    private readonly List<TestProcess> _upgraded = [];
    private readonly Dictionary<int, TestProcess> _running = [];
    private readonly CounterIncrementClients _clients = new();
    private LocalCluster _cluster = null!;
    private int _routerPort;
    private bool _isRollingBack;

    public async Task InitializeAsync()
    {
        // Use a long down-after, so that a busy test machine causes no unplanned failovers. Stopping a master does not depend on it, because the master hands
        // over its role first.
        _cluster = await LocalCluster.StartShardsAsync(ReleasedProgram, shards: 2, replicas: 2, "--set", "akkakv.sentinel.master-defaults.down-after=3s");
        _routerPort = _cluster.RouterPort;
        await AwaitStatusAsync("level 2");
        await _clients.UseAsync(_routerPort);
        await _clients.AssertProgressAsync("the start");
    }

    public async Task DisposeAsync()
    {
        await _clients.DisposeAsync();
        _upgraded.ForEach(process => process.Dispose());
        _cluster.Dispose();
    }

    [RequiresReleasesFact]
    public async Task Sentinels_then_data_nodes_then_the_router_are_upgraded_without_an_error_or_a_lost_write()
    {
        await UpgradeSentinelsAsync();
        await UpgradeShardAsync(0);
        await TransactBothWaysAsync();
        await MoveSlotsBothWaysAsync();
        await UpgradeShardAsync(1);
        await UpgradeRouterAsync();
        await ForgetOldRouterAsync();
        await AwaitStatusAsync("level 3");
        await AssertOldReleaseIsRefusedAsync();
        await AssertUpgradedClusterSurvivesAsync();
    }

    [RequiresReleasesFact]
    public async Task An_upgrade_is_rolled_back_while_the_feature_level_is_held()
    {
        await UpgradeRouterAsync();
        await UpgradeSentinelsAsync("--set", "akkakv.sentinel.hold-feature-level=on");
        await UpgradeShardAsync(0);
        await UpgradeShardAsync(1);
        await MoveSlotsBothWaysAsync();
        await AwaitStatusAsync("level 2; held");

        _isRollingBack = true;
        await UpgradeRouterAsync();
        await UpgradeShardAsync(0);
        await UpgradeShardAsync(1);
        await UpgradeSentinelsAsync();
        await AssertUpgradedClusterSurvivesAsync();
    }

    private async Task UpgradeSentinelsAsync(params string[] arguments)
    {
        foreach (var port in _cluster.SentinelPorts)
        {
            await UpgradeAsync(port, ["--set", "akkakv.sentinel.master-defaults.down-after=3s", .. arguments]);
        }
    }

    /// <summary>The new router has another address, so the stopped one keeps the feature level back.</summary>
    private async Task ForgetOldRouterAsync()
    {
        var address = $"127.0.0.1:{_cluster.RouterPort + Server.Local.LocalClusterOptions.RemotingOffset}";
        await AwaitStatusAsync($"level 2; waits for the process with the cluster address {address}");
        foreach (var port in _cluster.SentinelPorts)
        {
            await Eventually.TrueAsync($"{port} forgetting the router", async () =>
                (await RespConnection.OnceAsync(port, "SENTINEL", "FORGET-PROCESS", address)).Text == "OK");
        }
    }

    private async Task AssertOldReleaseIsRefusedAsync()
    {
        using (var router = TestProcess.Start(ReleasedProgram, "node", _cluster.ConfigurationFile(_cluster.RouterPort)))
        {
            await router.LineAsync("versions of AkkaKv that cannot be in one cluster");
        }

        var master = await MasterOfAsync(0);
        foreach (var port in (int[])[PortsOf(0).First(port => port != master), _cluster.SentinelPorts[2]])
        {
            await StopAsync(port);
            var (code, output) = await TestProcess.RunAsync(ReleasedProgram, "node", _cluster.ConfigurationFile(port));
            Assert.True(code != 0 && output.Contains("supports only level 2", StringComparison.Ordinal), output);
            Launch(port, "node", _cluster.ConfigurationFile(port));
            await WaitUntilReadyAsync(port + Server.Local.LocalClusterOptions.HttpOffset);
        }

        await WaitForWholeQuorumAsync(0);
    }

    private Task AwaitStatusAsync(string text) => Eventually.TrueAsync($"'{text}' in the status", async () =>
    {
        var (_, output) = await TestProcess.RunAsync(TestProcess.Program, "status", $"127.0.0.1:{_routerPort}");
        return output.Contains(text, StringComparison.Ordinal) ? true : throw new IOException(output);
    });

    private void Launch(int port, params string[] arguments) =>
        _upgraded.Add(_running[port] = _isRollingBack ? TestProcess.Start(ReleasedProgram, arguments) : TestProcess.AkkaKv(arguments));

    /// <summary>Upgrades one replica, then the master, then the other replica, so that each release is the other's master for a while.</summary>
    private async Task UpgradeShardAsync(int shard)
    {
        var master = await MasterOfAsync(shard);
        int[] replicas = [.. PortsOf(shard).Where(port => port != master)];
        foreach (var port in (int[])[replicas[0], master, replicas[1]])
        {
            // Fail over before stopping a master, as the manual says.
            await HandOverAsync(shard, port);
            await UpgradeAsync(port);
            await WaitForWholeQuorumAsync(shard);
        }
    }

    private async Task HandOverAsync(int shard, int port)
    {
        if (await MasterOfAsync(shard) != port)
        {
            return;
        }

        await PlannedFailover.RunAsync(_cluster.SentinelPorts[0], $"shard{shard + 1}", "COORDINATED");
        await WaitForWholeQuorumAsync(shard);
        await _clients.AssertProgressAsync($"the handover of {port}");
    }

    private Task WaitForWholeQuorumAsync(int shard) => Eventually.TrueAsync($"three nodes in the quorum of shard {shard + 1}", async () =>
        await RespConnection.InfoAsync(await MasterOfAsync(shard), "replication", "quorum_nodes_present") == "3/3");

    /// <summary>Stopping a router disconnects its clients, so start the upgraded router and move the clients to it before stopping the old one.</summary>
    private async Task UpgradeRouterAsync()
    {
        var port = FreePorts.Block(3);
        Launch(
            port, "node", _cluster.ConfigurationFile(_cluster.RouterPort), "--set", $"akkakv.name=router-{port}", "--set", $"akkakv.router.port={port}",
            "--set", $"akkakv.cluster.port={port + 1}", "--set", $"akkakv.http.port={port + 2}");
        await WaitUntilReadyAsync(port + 2);
        await _clients.UseAsync(port);
        await StopAsync(_routerPort);
        _routerPort = port;
        await _clients.AssertProgressAsync("the upgrade of the router");
    }

    private async Task UpgradeAsync(int port, params string[] arguments)
    {
        await StopAsync(port);
        Launch(port, ["node", _cluster.ConfigurationFile(port), .. arguments]);
        await WaitUntilReadyAsync(port + Server.Local.LocalClusterOptions.HttpOffset);
        await _clients.AssertProgressAsync($"the upgrade of {port}");
    }

    /// <summary>The master of the first key coordinates. The old one has no links, so the upgraded one must call it over sockets.</summary>
    private async Task TransactBothWaysAsync()
    {
        const string script = "return redis.call('INCR', KEYS[1]) + redis.call('INCR', KEYS[2])";
        Assert.Equal("2", (await RespConnection.OnceAsync(_routerPort, "EVAL", script, "2", "{b}n", "{a}n")).Text);
        Assert.Equal("4", (await RespConnection.OnceAsync(_routerPort, "EVAL", script, "2", "{a}n", "{b}n")).Text);
    }

    /// <summary>Moves slots in both directions between a shard that runs the old release and an upgraded one.</summary>
    private async Task MoveSlotsBothWaysAsync()
    {
        foreach (var (shard, slots) in ((int, string)[])[(1, "0-2999"), (0, "9000-11999")])
        {
            var (code, output) = await TestProcess.RunAsync(TestProcess.Program, "cluster", "move", $"127.0.0.1:{await MasterOfAsync(shard)}", slots);
            Assert.True(code == 0, output);
            await _clients.AssertProgressAsync($"the move of slots {slots}");
        }
    }

    /// <summary>The state written by the old and the new processes must be enough for a failover in each shard.</summary>
    private async Task AssertUpgradedClusterSurvivesAsync()
    {
        await _clients.StopAsync();
        await LocalCluster.KillAsync(await MasterOfAsync(0));
        await LocalCluster.KillAsync(await MasterOfAsync(1));
        await _clients.AssertNothingLostAsync(_routerPort);
    }

    private IEnumerable<int> PortsOf(int shard) => _cluster.DataPorts.Select(port => port + (shard * LocalCluster.ShardOffset));

    private async Task<int> MasterOfAsync(int shard) => int.Parse(
        (await RespConnection.OnceAsync(_cluster.SentinelPorts[0], "SENTINEL", "GET-MASTER-ADDR-BY-NAME", $"shard{shard + 1}"))[1].Text, null);

    /// <summary>The process id is taken from the table that <c>akkakv local</c> prints, because a router answers INFO with that of a master.</summary>
    private async Task StopAsync(int port)
    {
        var id = _running.GetValueOrDefault(port)?.Id
            ?? int.Parse((await _cluster.Process.LineAsync($"-{port}.log")).Split(' ', StringSplitOptions.RemoveEmptyEntries)[3], null);
        TestProcess.Signal(id, "TERM");
        await Eventually.TrueAsync($"the end of {port}", () => Task.FromResult(!Directory.Exists($"/proc/{id}")));
    }

    private static async Task WaitUntilReadyAsync(int httpPort)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await Eventually.TrueAsync($"readiness at {httpPort}", async () =>
        {
            using var response = await http.GetAsync(new Uri($"http://127.0.0.1:{httpPort}/health/ready"));
            return response.IsSuccessStatusCode ? true : throw new IOException(await response.Content.ReadAsStringAsync());
        });
    }
}
