using System.Diagnostics;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Slots;

/// <summary>Masters of redis-server in cluster mode, with all slots and without replicas.</summary>
internal sealed class RedisCluster : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private readonly List<ServerProcess> _masters = [];

    /// <summary>Starts the Redis Cluster masters, and waits until all of them serve.</summary>
    /// <param name="count">The number of masters; at least three.</param>
    /// <param name="basePort">The port from which the masters' cluster bus ports are numbered.</param>
    public RedisCluster(int count, int basePort)
    {
        try
        {
            while (_masters.Count < count)
            {
                _masters.Add(ServerProcess.StartRedis("--cluster-enabled", "yes", "--cluster-port", $"{basePort + _masters.Count + 1}"));
            }

            Manage(["create", .. _masters.Select(master => $"127.0.0.1:{master.Port}")]);
            _masters.ForEach(master => ClusterStateReader.AwaitOk(master.Port));
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The port of a master. Masters are numbered from 0, in the order of their slots.</summary>
    public int Port(int master) => _masters[master].Port;

    /// <summary>Runs <c>redis-cli --cluster</c>, and agrees to what it proposes.</summary>
    public static void Manage(params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo("redis-cli", ["--cluster", .. arguments, "--cluster-yes"]) { RedirectStandardOutput = true })!;
        var output = process.StandardOutput.ReadToEndAsync();
        if (!process.WaitForExit(Patience) || process.ExitCode != 0)
        {
            throw new InvalidOperationException($"redis-cli --cluster {arguments[0]} failed: {output.Result}");
        }
    }

    public void Dispose() => _masters.ForEach(master => master.Dispose());
}
