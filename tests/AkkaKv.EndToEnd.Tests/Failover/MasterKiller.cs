using System.Diagnostics;
using System.Globalization;
using AkkaKv.EndToEnd.Tests.Differential;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>Kills the masters of a cluster whose shards have three members each, and starts them again, as a process supervisor would.</summary>
internal sealed class MasterKiller(LocalCluster cluster) : IDisposable
{
    private readonly Dictionary<int, TestProcess> _restarted = [];

    /// <summary>How many masters a test kills.</summary>
    public static int Kills { get; } = DifferentialTestHelpers.Setting("MASTER_KILLS", 2);

    /// <summary>Arguments of <c>akkakv local</c> with long timeouts, for a busy machine. A killed master is replaced at once anyway.</summary>
    public static string[] PatientCluster => ["--set", "akkakv.sentinel.master-defaults.down-after=5s", "--set", "akkakv.router.park-timeout=15s"];

    /// <summary>
    /// Waits until the router has registered at each shard, which it must be sending writes to. The master then puts results into its stream, and its replicas
    /// run REPLCONF far more often than anything else makes them.
    /// </summary>
    public static Task AwaitRecordingAsync(LocalCluster cluster) => Task.WhenAll(cluster.ShardNames.Select((name, shard) =>
        Eventually.TrueAsync($"the router's registration at {name}", async () =>
        {
            int replica = int.Parse((await RespConnection.OnceAsync(await cluster.MasterPortAsync(shard), "ROLE"))[2][0][1].Text, CultureInfo.InvariantCulture);
            string calls = (await RespConnection.InfoAsync(replica, "commandstats", "cmdstat_replconf"))!.Split('=', ',')[1];
            return long.Parse(calls, CultureInfo.InvariantCulture) > 200;
        })));

    /// <summary>Waits until all three members of a shard count towards its quorum, so that it can lose one, and returns its master.</summary>
    public Task<Victim> AwaitVictimAsync(int shard) => Eventually.ResultAsync(
        $"three members of {cluster.ShardNames[shard]}",
        async () => await cluster.MasterPortAsync(shard) is var port && await RespConnection.InfoHasAsync(port, "replication", "quorum_nodes_present:3/3")
            ? new Victim(port, await LocalCluster.ProcessIdAsync(port))
            : null,
        TimeSpan.FromSeconds(90));

    /// <summary>Sends SIGKILL before it returns its task, waits for the failover, and starts the node again.</summary>
    public async Task KillAsync(Victim master)
    {
        using (Process process = Process.GetProcessById(master.ProcessId))
        {
            process.Kill();
        }

        await cluster.MasterOtherThanAsync(master.Port);
        _restarted.GetValueOrDefault(master.Port)?.Dispose();
        _restarted[master.Port] = cluster.StartAgain(master.Port);
    }

    public void Dispose() => _restarted.Values.ToList().ForEach(process => process.Dispose());

    /// <summary>A master whose process is known in advance, so that a kill hits the moment that the test has chosen.</summary>
    public sealed record Victim(int Port, int ProcessId);
}
