using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Checks;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Workloads;
using AkkaKv.Slots;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>
/// A test that takes a simulated cluster through fixed steps, to assert what random simulations do not: a particular reply, log line or file. Time passes only
/// inside the methods that wait. A failed test shows the end of its trace.
/// </summary>
public abstract class ScriptedTestBase(ITestOutputHelper output) : IDisposable
{
    private protected const string NoAnswer = "no answer";
    private protected const long PatienceMs = 90_000;

    private const long ReplyMaxMs = 30_000;
    private const long LookEveryMs = 50;
    private const int ShownLinesMax = 200;

    private readonly List<(SimulatedHost Host, string Line)> _log = [];
    private ClusterSimulation? _world;

    private protected ClusterSimulation World => _world ?? throw new InvalidOperationException("The cluster is not started.");

    /// <summary>The seed of the simulation. Set it before the cluster starts.</summary>
    private protected ulong Seed { get; set; } = 1;

    private protected SimulatedHost Router => World.Hosts.First(host => host.HasRouter);

    private protected SimulatedHost Sentinel => World.SentinelHosts.First();

    /// <summary>The master that the first sentinel names, in a cluster without shards.</summary>
    private protected SimulatedHost Master => MasterOf(SimulatedClusterTopology.SingleMasterName);

    private protected SimulatedHost[] Replicas => [.. World.DataHosts.Except([Master])];

    public void Dispose()
    {
        output.WriteLine(string.Join('\n', _world?.Trace.Lines.TakeLast(ShownLinesMax) ?? []));
        _world?.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Starts the processes, and waits until the cluster is healthy.</summary>
    private protected void Start(ClusterOptions options)
    {
        Launch(options);
        AwaitOrder();
        AwaitClusterId();
    }

    /// <summary>Starts the cluster's processes, without waiting until it is healthy.</summary>
    private protected void Launch(ClusterOptions options)
    {
        _world = new ClusterSimulation(options, new SimulationRandom(Seed), TraceLevel.Events);
        _world.Logged += (host, line) => _log.Add((host, line));
        _world.Start();
    }

    /// <summary>
    /// Starts an additional cluster in the same simulation, and waits until it is healthy. The test helpers that take a host also accept the new cluster's
    /// hosts.
    /// </summary>
    private protected ClusterSimulation StartAnother(ClusterOptions options)
    {
        var cluster = World.AddSite(options, World.Random.Fork());
        cluster.Logged += (host, line) => _log.Add((host, line));
        cluster.Start();
        AwaitOrder(cluster);
        AwaitClusterId(cluster);
        return cluster;
    }

    /// <summary>The data node with the given number, counted from 1.</summary>
    private protected SimulatedHost Node(int number) => World.Hosts.Where(host => host.HasData).ElementAt(number - 1);

    private protected SimulatedHost MasterOf(string name)
    {
        var address = Call(Sentinel, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", name)[0].Text;
        return World.Hosts.Single(host => host.Address == address);
    }

    private protected static SimulatedRespClient Connect(SimulatedHost host) =>
        host.World.Cli.Connect(host,
            host.HasData ? SimulatedClusterTopology.DataPort : host.HasSentinel ? SimulatedClusterTopology.SentinelPort : SimulatedClusterTopology.RouterPort);

    /// <summary>Sends a command on a new connection, and returns the reply.</summary>
    private protected RespValue Call(SimulatedHost host, params string[] command) =>
        TryCall(host, command) ?? throw new TimeoutException($"{host} does not answer {string.Join(' ', command)}");

    private protected RespValue Call(SimulatedRespClient link, params string[] command) =>
        TryCall(link, command) ?? throw new TimeoutException($"{string.Join(' ', command)} got no answer");

    /// <summary>Sends a command on a new connection, and returns the reply's text or <see cref="NoAnswer"/>.</summary>
    private protected string Ask(SimulatedHost host, params string[] command) => TryCall(host, command)?.Text ?? NoAnswer;

    private protected string Ask(SimulatedRespClient link, params string[] command) => TryCall(link, command)?.Text ?? NoAnswer;

    /// <summary>A field of INFO; empty if it is missing.</summary>
    private protected string Info(SimulatedHost host, string section, string field) =>
        Ask(host, "INFO", section).Split("\r\n").FirstOrDefault(line => line.StartsWith(field + ":", StringComparison.Ordinal))?[(field.Length + 1)..] ?? "";

    private protected void Await(string what, Func<bool> isDone, long timeoutMs = PatienceMs)
    {
        for (var endMs = World.Queue.NowMs + timeoutMs; !isDone(); World.Run(LookEveryMs))
        {
            Assert.True(World.Queue.NowMs < endMs, $"{what}: not within {timeoutMs} ms");
        }
    }

    /// <summary>Repeats a command until its reply contains the text.</summary>
    private protected void AwaitReply(string expected, SimulatedHost host, params string[] command) =>
        Await($"'{expected}' from {host} for {string.Join(' ', command)}", () => Ask(host, command).Contains(expected, StringComparison.Ordinal));

    private protected void AwaitLog(SimulatedHost host, string text) => Await($"'{text}' in the log of {host}", () => IsInLog(host, text));

    private protected bool IsInLog(SimulatedHost host, string text) =>
        _log.Exists(logged => logged.Host == host && logged.Line.Contains(text, StringComparison.Ordinal));

    private protected void AwaitOrder(ClusterSimulation? cluster = null) => Assert.Null(new ConvergenceChecker(cluster ?? World).Await(PatienceMs));

    /// <summary>Waits until all data nodes know the cluster id. A planned failover would fail if only one of its two nodes knew the id.</summary>
    private protected void AwaitClusterId(ClusterSimulation? cluster = null) =>
        Await("the cluster id at all data nodes", () => (cluster ?? World).DataHosts.All(node => ClusterIds.IsId(Info(node, "replication", "cluster_id"))));

    /// <summary>Starts a cluster without shards whose third voter never runs, so that it gets no id, no feature level and no catalog.</summary>
    private protected void StartWithoutCatalog(ClusterOptions options)
    {
        Launch(options with { Sentinels = 3 });
        FormWithoutLastVoter();
    }

    /// <summary>Lets a cluster that was just launched run until its sentinels have stopped waiting for the last of them.</summary>
    private protected void FormWithoutLastVoter()
    {
        Kill(World.SentinelHosts.Last());
        World.Run(15_000);
    }

    /// <summary>Waits until all data nodes have stored the newest feature level.</summary>
    private protected void AwaitFeatureLevel() =>
        Await("the feature level", () => World.DataHosts.All(node => Info(node, "replication", "feature_level") == $"{FeatureLevels.Supported}"));

    /// <summary>Sends SIGKILL to the hosts' processes. They stay down until <see cref="Restart"/>.</summary>
    private protected static void Kill(params SimulatedHost[] hosts)
    {
        foreach (var host in hosts)
        {
            host.HoldDown();
            host.Kill();
        }
    }

    /// <summary>Sends SIGTERM to the hosts' processes. They stay down until <see cref="Restart"/>.</summary>
    private protected static void Terminate(params SimulatedHost[] hosts)
    {
        foreach (var host in hosts)
        {
            host.HoldDown();
            host.Terminate();
        }
    }

    /// <summary>Calls <see cref="Terminate"/>, and waits for the processes to exit.</summary>
    private protected void Stop(params SimulatedHost[] hosts)
    {
        Terminate(hosts);
        Await("the end of the processes", () => hosts.All(host => host.Process is null));
    }

    private protected static void Restart(params SimulatedHost[] hosts) => Array.ForEach(hosts, host => host.Release());

    /// <summary>Pauses the hosts' processes, as SIGSTOP does.</summary>
    private protected static void Pause(params SimulatedHost[] hosts) => Array.ForEach(hosts, host => host.Process!.Life.Pause());

    /// <summary>Resumes the hosts' paused processes, as SIGCONT does.</summary>
    private protected void Resume(params SimulatedHost[] hosts) => Array.ForEach(hosts, host => host.Process!.Life.Resume(World.Random));

    private protected static string PathOf(SimulatedHost host, string name) => $"/data/{host.Name}/{name}";

    /// <summary>Reads a file on a simulated host as Latin-1 text; empty if the file does not exist.</summary>
    private protected static string ReadFile(SimulatedHost host, string path) =>
        Encoding.Latin1.GetString(host.Disk.Snapshot().Files.FirstOrDefault(file => file.Path == path)?.Bytes ?? []);

    private protected static void WriteFile(SimulatedHost host, string path, string text)
    {
        using var file = host.Disk.Mount().Open(path, FileMode.Create, FileAccess.Write);
        file.Write(Encoding.Latin1.GetBytes(text), offset: 0);
    }

    /// <summary>The paths of the safety copies that a node made of its data files before overwriting them.</summary>
    private protected static string[] KeptFiles(SimulatedHost host) =>
        [.. host.Disk.Files.Select(file => file.Path).Where(path => path.StartsWith(PathOf(host, "kept/"), StringComparison.Ordinal))];

    private RespValue? TryCall(SimulatedHost host, string[] command)
    {
        var link = Connect(host);
        var reply = TryCall(link, command);
        link.Close();
        return reply;
    }

    private RespValue? TryCall(SimulatedRespClient link, string[] command)
    {
        var (isDone, answer) = (false, (RespValue?)null);
        link.Call(command, ReplyMaxMs, reply => (isDone, answer) = (true, reply));
        while (!isDone)
        {
            World.Run(1);
        }

        return answer;
    }
}
