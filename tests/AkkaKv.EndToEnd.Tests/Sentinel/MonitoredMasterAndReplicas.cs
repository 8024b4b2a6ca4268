using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Sentinel;

/// <summary>A master and its replicas, of one of the two kinds: redis-server or <c>akkakv node</c>. The first port is the master's.</summary>
internal sealed class MonitoredMasterAndReplicas : IDisposable
{
    private readonly TestDirectory _directory = new();
    private readonly bool _areOurs;
    private readonly string[] _settings;
    private readonly Dictionary<int, TestProcess> _processes = [];

    private MonitoredMasterAndReplicas(bool areOurs, int count, string[] settings)
    {
        _areOurs = areOurs;
        _settings = settings;
        var first = FreePorts.Block(count);
        Ports = [.. Enumerable.Range(first, count)];
    }

    public IReadOnlyList<int> Ports { get; }

    public int MasterPort => Ports[0];

    /// <summary>Starts a master and its replicas, and waits until the replicas' links are up.</summary>
    /// <param name="areOurs">True for AkkaKv nodes, false for redis-server.</param>
    /// <param name="count">The number of servers, including the master.</param>
    /// <param name="settings">Extra settings: for AkkaKv as for --set, for redis-server its own arguments.</param>
    public static async Task<MonitoredMasterAndReplicas> StartAsync(bool areOurs, int count = 3, params string[] settings)
    {
        var servers = new MonitoredMasterAndReplicas(areOurs, count, settings);
        try
        {
            foreach (var port in servers.Ports)
            {
                servers.Start(port, port == servers.MasterPort ? null : servers.MasterPort);
            }

            foreach (var port in servers.Ports.Skip(1))
            {
                await Eventually.TrueAsync($"{port} replicates", async () => await RespConnection.InfoAsync(port, "replication", "master_link_status") == "up");
            }

            return servers;
        }
        catch
        {
            servers.Dispose();
            throw;
        }
    }

    /// <summary>Starts three AkkaKv nodes that require a password of clients and of each other.</summary>
    public static async Task<MonitoredMasterAndReplicas> StartWithPasswordAsync(string password)
    {
        var servers = new MonitoredMasterAndReplicas(
            areOurs: true, 3, [$"akkakv.gateway.password={password}", $"akkakv.replication.master-password={password}"]);
        foreach (var port in servers.Ports)
        {
            servers.Start(port, port == servers.MasterPort ? null : servers.MasterPort);
        }

        foreach (var port in servers.Ports.Skip(1))
        {
            await Eventually.TrueAsync($"{port} replicates", async () =>
            {
                using var client = await RespConnection.OpenAsync(port);
                await client.CallAsync("AUTH", password);
                return (await client.CallAsync("INFO", "replication")).Text.Contains("master_link_status:up", StringComparison.Ordinal);
            });
        }
        return servers;
    }

    public void Start(int port, int? masterPort)
    {
        if (_processes.Remove(port, out var former))
        {
            former.Dispose();
        }

        var folder = Directory.CreateDirectory(Path.Combine(_directory.FullName, $"{port}")).FullName;
        _processes[port] = _areOurs ? StartOurs(port, masterPort, folder) : StartRedis(port, masterPort, folder);
    }

    public TestProcess Process(int port) => _processes[port];

    public void Dispose()
    {
        foreach (var process in _processes.Values)
        {
            process.Dispose();
        }

        _directory.Dispose();
    }

    private TestProcess StartOurs(int port, int? masterPort, string folder)
    {
        string[] sets = [$"akkakv.gateway.port={port}", $"akkakv.data-dir={folder}", .. _settings];
        if (masterPort is { } master)
        {
            sets = [.. sets, $"akkakv.replication.replicaof=127.0.0.1:{master}"];
        }

        return TestProcess.AkkaKv(["node", .. sets.SelectMany(set => new[] { "--set", set })]);
    }

    private TestProcess StartRedis(int port, int? masterPort, string folder)
    {
        string[] arguments =
            ["--port", $"{port}", "--bind", "127.0.0.1", "--dir", folder, "--save", "", "--repl-diskless-sync-delay", "0", .. _settings];
        if (masterPort is { } master)
        {
            arguments = [.. arguments, "--replicaof", "127.0.0.1", $"{master}"];
        }

        return TestProcess.Start("redis-server", arguments);
    }
}
