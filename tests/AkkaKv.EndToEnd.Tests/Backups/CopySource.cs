using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Backups;

/// <summary>Real servers of Redis or Valkey to copy from.</summary>
internal sealed class CopySource(ReferenceServer peer) : IDisposable
{
    private readonly TestDirectory _directory = new();
    private readonly Dictionary<int, TestProcess> _processes = [];

    /// <summary>The ports of the running data nodes.</summary>
    public List<int> Ports { get; } = [];

    public string Folder => _directory.FullName;

    public string OutputOf(int port) => _processes[port].Output;

    public async Task<int> StartServerAsync(params string[] arguments)
    {
        var port = FreePorts.One();
        await StartAsync(
            port, ["--save", "", "--dbfilename", $"{port}.rdb", "--repl-diskless-sync-delay", "0", "--repl-ping-replica-period", "1", .. arguments]);
        Ports.Add(port);
        return port;
    }

    public async Task StartClusterAsync(int replicas = 0)
    {
        for (var node = 0; node < 3 * (1 + replicas); node++)
        {
            await StartServerAsync("--cluster-enabled", "yes", "--cluster-config-file", $"nodes-{node}.conf", "--cluster-port", $"{FreePorts.One()}",
                "--cluster-node-timeout", replicas > 0 ? "3000" : "15000");
        }

        await RunClusterToolAsync(["create", .. Ports.Select(port => $"127.0.0.1:{port}"), "--cluster-replicas", $"{replicas}"]);
        foreach (var port in Ports)
        {
            await Eventually.TrueAsync("the cluster",
                async () => (await RespConnection.OnceAsync(port, "CLUSTER", "INFO")).Text.Contains("cluster_state:ok", StringComparison.Ordinal));
        }
    }

    /// <summary>Starts a master, a replica and a sentinel, and returns the sentinel's port.</summary>
    public async Task<int> StartWithSentinelAsync()
    {
        var master = await StartServerAsync();
        var replica = await StartServerAsync("--replicaof", "127.0.0.1", $"{master}");
        await Eventually.TrueAsync("the replica", async () => await RespConnection.InfoAsync(replica, "replication", "master_link_status") == "up");
        var port = FreePorts.One();
        await StartAsync(port,
            [_directory.Write("sentinel.conf", $"sentinel monitor main 127.0.0.1 {master} 1\nsentinel down-after-milliseconds main 3000\n"), "--sentinel"]);
        await _processes[port].LineAsync("+slave");
        return port;
    }

    public async Task RunClusterToolAsync(params string[] arguments)
    {
        using var tool = TestProcess.Start(peer.Cli, ["--cluster", .. arguments, "--cluster-yes"]);
        Assert.True(await tool.EndAsync(TimeSpan.FromSeconds(90)) == 0, tool.Output);
    }

    public void Kill(int port)
    {
        _processes[port].Kill();
        Ports.Remove(port);
    }

    public void Dispose()
    {
        foreach (var process in _processes.Values)
        {
            process.Dispose();
        }

        _directory.Dispose();
    }

    private Task StartAsync(int port, string[] arguments)
    {
        _processes[port] = TestProcess.Start(peer.Server, [.. arguments, "--port", $"{port}", "--bind", "127.0.0.1", "--dir", _directory.FullName]);
        return Eventually.TrueAsync(peer.Server, async () => !(await RespConnection.OnceAsync(port, "PING")).IsNull);
    }
}
