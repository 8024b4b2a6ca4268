using AkkaKv.Backup;
using AkkaKv.Backup.Servers;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Scripted;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

/// <summary>
/// A scripted test with backup tools. A tool's job runs inside the simulation, so it may assert, but must not call a method that lets time pass.
/// </summary>
public abstract class BackupTestBase(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private protected static readonly ClusterOptions SingleServer = new()
    {
        NodesPerShard = 1,
        Sentinels = 1,
        Routers = 0,
        HasQuorum = false,
        AppendFsync = null,
    };

    private protected BackupToolMachine Tool => field ??= new BackupToolMachine(World, World.Random.Fork());

    /// <summary>The options for a cluster with three nodes per shard, a quorum and a router.</summary>
    private protected static ClusterOptions Sharded(int shards) => new() { Layout = DataNodeLayout.DeclaredShards, Shards = shards, AppendFsync = null };

    /// <summary>The host that backup tools connect to: the cluster's router if it has one, otherwise its first data node.</summary>
    private protected static SimulatedHost EntryOf(ClusterSimulation cluster) => cluster.Hosts.FirstOrDefault(host => host.HasRouter) ?? cluster.Hosts[0];

    private protected static ServerConnectionOptions AccessTo(ClusterSimulation cluster) => AccessTo(EntryOf(cluster));

    private protected static ServerConnectionOptions AccessTo(SimulatedHost host) => BackupToolMachine.AccessTo(host);

    /// <summary>Runs a backup tool's job to completion in a new simulated process. Returns the job's result, or rethrows its exception.</summary>
    private protected T Run<T>(Func<JobEventLoop, CancellationToken, Task<T>> job) => AwaitEnd(Tool.Start(job));

    private protected void Run(Func<JobEventLoop, CancellationToken, Task> job) => AwaitEnd(Tool.Start(job));

    private protected T AwaitEnd<T>(SimulatedBackupToolProcess<T> process, long timeoutMs = PatienceMs)
    {
        Await($"the end of {process}", () => process.HasEnded, timeoutMs);
        return process.GetResult();
    }

    /// <summary>Sends SIGTERM to a backup tool and waits for it to exit. Its job may return or be cancelled.</summary>
    private protected void Stop(SimulatedBackupToolProcess process)
    {
        process.Terminate();
        Await($"the end of {process}", () => process.HasEnded);
        Assert.True(process.Thrown is null or OperationCanceledException, process.Thrown?.ToString());
    }

    private protected void AwaitToolLog(string text) =>
        Await($"'{text}' in a tool's log", () => Tool.Log.Exists(line => line.Contains(text, StringComparison.Ordinal)));

    /// <summary>Waits until the cluster is healthy, and maps each "database:key" to its digest and expiry time.</summary>
    private protected SortedDictionary<string, string> DataOf(ClusterSimulation cluster)
    {
        AwaitOrder(cluster);
        return ClusterContentsReader.Read(cluster);
    }
}
