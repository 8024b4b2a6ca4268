using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Sentinel;

/// <summary>
/// Runs sentinel processes configured the way Redis Sentinels usually are: each knows only its own port and the master's address, not the other sentinels. The
/// first ports belong to AkkaKv sentinels, the rest to real redis-sentinel processes.
/// </summary>
internal sealed class StandaloneSentinelProcesses : IDisposable
{
    private readonly TestDirectory _directory = new();
    private readonly Dictionary<int, TestProcess> _processes = [];
    private readonly int _masterPort;
    private readonly int _ours;
    private readonly string[] _settings;

    /// <summary>Starts the sentinel processes.</summary>
    /// <param name="masterPort">The port of the monitored master.</param>
    /// <param name="ours">The number of AkkaKv sentinels.</param>
    /// <param name="redis">The number of redis-sentinel processes.</param>
    /// <param name="settings">Further settings for our sentinels, below <c>akkakv.sentinel</c>.</param>
    public StandaloneSentinelProcesses(int masterPort, int ours, int redis, params string[] settings)
    {
        (_masterPort, _ours, _settings) = (masterPort, ours, settings);
        Ports = [.. Enumerable.Range(FreePorts.Block(ours + redis), ours + redis)];
        foreach (var port in Ports)
        {
            Start(port);
        }
    }

    public IReadOnlyList<int> Ports { get; }

    /// <summary>Starts the sentinel on this port, or restarts it with its saved state.</summary>
    public void Start(int port)
    {
        if (_processes.Remove(port, out var former))
        {
            former.Dispose();
        }

        _processes[port] = port < Ports[0] + _ours ? StartOurs(port) : StartRedis(port);
    }

    public void Kill(int port) => _processes[port].Kill();

    /// <summary>Waits until each sentinel knows all other sentinels and the replicas, and reports that a failover is possible.</summary>
    public async Task MetAsync(int replicas)
    {
        foreach (var port in Ports)
        {
            await Eventually.TrueAsync($"sentinel {port} knows everybody", async () =>
                await SentinelGroup.SummaryAsync(port) is { } line
                && line.Contains($"slaves={replicas},sentinels={Ports.Count}", StringComparison.Ordinal)
                && (await RespConnection.OnceAsync(port, "SENTINEL", "ckquorum", "mymaster")).Text
                    == $"OK {Ports.Count} usable Sentinels. Quorum and failover authorization can be reached");
        }
    }

    public void Dispose()
    {
        foreach (var process in _processes.Values)
        {
            process.Dispose();
        }

        _directory.Dispose();
    }

    private TestProcess StartOurs(int port)
    {
        string[] sets =
        [
            "roles=[sentinel]", $"data-dir={_directory.FullName}", $"sentinel.port={port}", "sentinel.voters=[*]",
            "sentinel.masters.mymaster.host=127.0.0.1", $"sentinel.masters.mymaster.port={_masterPort}", "sentinel.masters.mymaster.quorum=2",
            .. _settings.Select(setting => $"sentinel.{setting}"),
        ];
        return TestProcess.AkkaKv(["node", .. sets.SelectMany(set => new[] { "--set", $"akkakv.{set}" })]);
    }

    private TestProcess StartRedis(int port)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_directory.FullName, $"redis-{port}")).FullName;
        var file = Path.Combine(folder, "sentinel.conf");
        if (!File.Exists(file))
        {
            File.WriteAllText(file, $"""
                port {port}
                bind 127.0.0.1
                dir "{folder}"
                sentinel monitor mymaster 127.0.0.1 {_masterPort} 2
                sentinel down-after-milliseconds mymaster 1000
                sentinel failover-timeout mymaster 10000

                """);
        }
        return TestProcess.Start("redis-sentinel", file);
    }
}
