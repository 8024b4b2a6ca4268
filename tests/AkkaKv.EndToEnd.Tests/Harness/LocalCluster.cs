using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>A real <c>akkakv local</c>: a router, a master, replicas and sentinels on free ports.</summary>
public sealed class LocalCluster : IDisposable
{
    private readonly TestDirectory _directory = new();

    private LocalCluster(int replicas, int sentinels, string[] arguments, int shards = 1, string? program = null)
    {
        BasePort = FreePorts.Block(60 + ((shards - 1) * ShardOffset));
        DataPorts = [.. Enumerable.Range(BasePort + 1, replicas + 1)];
        SentinelPorts = [.. Enumerable.Range(BasePort + 11, sentinels)];
        ShardNames = shards == 1 ? ["mymaster"] : [.. Enumerable.Range(1, shards).Select(shard => $"shard{shard}")];
        Process = TestProcess.Start(program ?? TestProcess.Program, [
            "local", "--base-port", $"{BasePort}", "--replicas", $"{replicas}", "--sentinels", $"{sentinels}",
            "--data-dir", _directory.FullName, .. arguments,
        ]);
    }

    /// <summary>Port offset between the data nodes of consecutive shards.</summary>
    public const int ShardOffset = 100;

    /// <summary>The router's port, from which the ports of all other processes are derived.</summary>
    public int BasePort { get; }

    /// <summary>The router's port.</summary>
    public int RouterPort => BasePort;

    /// <summary>The data nodes' ports; the first one starts as master.</summary>
    public IReadOnlyList<int> DataPorts { get; }

    /// <summary>The sentinels' ports.</summary>
    public IReadOnlyList<int> SentinelPorts { get; }

    /// <summary>The names under which the sentinels know the masters.</summary>
    public IReadOnlyList<string> ShardNames { get; }

    /// <summary>The <c>akkakv local</c> process, the parent of all nodes.</summary>
    public TestProcess Process { get; }

    /// <summary>The directory of the topology's configuration files and logs.</summary>
    public string Directory => _directory.FullName;

    /// <summary>Starts a topology and waits until it says that it is ready.</summary>
    public static Task<LocalCluster> StartAsync(int replicas = 2, int sentinels = 3, params string[] arguments) =>
        StartAsync(new LocalCluster(replicas, sentinels, arguments));

    /// <summary>Starts a topology with several shards.</summary>
    public static Task<LocalCluster> StartShardsAsync(int shards, int replicas, params string[] arguments) =>
        StartShardsAsync(TestProcess.Program, shards, replicas, arguments);

    /// <summary>Starts a topology with several shards and a single sentinel, which takes less processor time.</summary>
    public static Task<LocalCluster> StartWithOneSentinelAsync(int shards, int replicas, params string[] arguments) =>
        StartAsync(new LocalCluster(replicas, sentinels: 1, ["--shards", $"{shards}", .. arguments], shards));

    /// <summary>Starts a topology with several shards, using another build of <c>akkakv</c>.</summary>
    public static Task<LocalCluster> StartShardsAsync(string program, int shards, int replicas, params string[] arguments) =>
        StartAsync(new LocalCluster(replicas, sentinels: 3, ["--shards", $"{shards}", .. arguments], shards, program));

    private static async Task<LocalCluster> StartAsync(LocalCluster cluster)
    {
        try
        {
            await cluster.Process.LineAsync("Ready after", TimeSpan.FromSeconds(90));
            return cluster;
        }
        catch
        {
            cluster.Dispose();
            throw;
        }
    }

    /// <summary>The port of a shard's master, as the first sentinel that answers knows it. Shards count from 0.</summary>
    public Task<int> MasterPortAsync(int shard = 0) => MasterPortAsync(shard, _ => true);

    /// <summary>Waits until the sentinels name another master than <paramref name="old"/>, and returns its port.</summary>
    public Task<int> MasterOtherThanAsync(int old) => MasterPortAsync(ShardOf(old), port => port != old);

    /// <summary>The shard of a data node.</summary>
    public int ShardOf(int port) => ShardNames.Count == 1 ? 0 : (port - BasePort) / ShardOffset;

    /// <summary>The process id of a data node, sentinel or router, as it says itself.</summary>
    public static async Task<int> ProcessIdAsync(int port) =>
        int.Parse((await RespConnection.InfoAsync(port, "server", "process_id"))!, System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>Kills the process that serves the port, with SIGKILL.</summary>
    public static async Task KillAsync(int port) => TestProcess.Signal(await ProcessIdAsync(port), "KILL");

    /// <summary>The configuration file with which <c>akkakv node</c> starts a process of the topology again.</summary>
    public string ConfigurationFile(int port) =>
        System.IO.Directory.GetFiles(Directory, $"*-{port}.conf").Single();

    /// <summary>Restarts a process of the topology, not as a child of <c>akkakv local</c>.</summary>
    public TestProcess StartAgain(int port) => TestProcess.AkkaKv("node", ConfigurationFile(port));

    /// <inheritdoc/>
    public void Dispose()
    {
        Process.Dispose();
        TestProcess.KeepLogs(Directory);
        _directory.Dispose();
    }

    private async Task<int> MasterPortAsync(int shard, Predicate<int> expected) => int.Parse(
        await Eventually.ResultAsync("the sentinels' answer who is master", async () =>
        {
            foreach (int sentinel in SentinelPorts)
            {
                RespValue address = await RespConnection.OnceAsync(sentinel, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", ShardNames[shard]);
                if (address.Items.Count == 2 && expected((int)long.Parse(address[1].Text, null)))
                {
                    return address[1].Text;
                }
            }
            return null;
        }), null);
}
