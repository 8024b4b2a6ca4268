using AkkaKv.Benchmarks.Conditions;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Proof.Soak.Links;
using AkkaKv.Proof.Soak.Stress;
using AkkaKv.Server.Local;

namespace AkkaKv.Proof.Soak.Topology;

/// <summary>
/// The processes of <c>akkakv local</c>, each started separately with <c>akkakv node</c>, so that it can be killed and restarted. If network faults are
/// simulated, every port is behind a proxy, and the processes announce the proxies' addresses.
/// </summary>
internal sealed class SoakTestCluster : IDisposable
{
    private const int ProxyOffset = 60;

    private readonly List<LinkProxy> _proxies = [];
    private readonly StallingDisk? _stalls;

    /// <summary>Writes the cluster's configuration into <paramref name="directory"/> and creates the network proxies, without starting any process.</summary>
    public SoakTestCluster(SoakOptions options, string directory)
    {
        _stalls = options.IsStress ? new StallingDisk() : null;
        int basePort = options.IsStress ? SoakHosts.BasePort : FreePorts.Block(2 * ProxyOffset);
        var local = new LocalClusterOptions(basePort, options.Replicas, options.Sentinels, directory, [], Verbose: false);
        LocalTopologyPlan plan = LocalTopologyPlan.Create(local, directory);
        PlannedProcess master = plan.Processes.First(process => process.Role == LocalProcessRole.Master);
        Links = new NetworkLinkFaults(new SocketOwnerLookup(() => Nodes!));
        Nodes =
        [
            .. plan.Processes.Select(process => options.IsStress ? SoakHosts.Place(process) : process).Select(process =>
            {
                var files = new List<string> { Write($"{process.Name}.conf", process.Hocon) };
                if (options.IsAsynchronous)
                {
                    files.Add(Write($"{process.Name}.asynchronous.conf", "akkakv.replication.quorum.nodes = []\n"));
                }

                if (options.Links)
                {
                    files.Add(Write($"{process.Name}.links.conf", Announcements(process, plan, master, options.IsAsynchronous)));
                }

                string disk = Path.Combine(directory, "disks", process.Name);
                FillableInMemoryDisk? mounted = options.IsStress ? null : FillableInMemoryDisk.TryMount(disk);
                if (mounted is not null)
                {
                    files.Add(Write($"{process.Name}.disk.conf", $"akkakv.data-dir = \"{disk}\"\n"));
                }

                // Use a fake clock only if the clock fault was requested, because every clock read then costs a system call.
                FakeClock? clock = FakeClock.IsPossible && options.Faults.Contains("clock")
                    ? new FakeClock(Path.Combine(directory, $"{process.Name}.clock"))
                    : null;
                clock?.Skew(0);
                return new NodeProcess(process, files, Path.Combine(directory, $"{process.Name}.log"), mounted, clock) { Stalls = _stalls };
            }),
        ];
        ClientOffset = options.Links ? ProxyOffset : 0;
        if (!options.Links)
        {
            return;
        }

        foreach (NodeProcess node in Nodes)
        {
            _proxies.Add(new LinkProxy(Links, node.Name, node.Port + ProxyOffset, node.Port));
            _proxies.Add(new LinkProxy(Links, node.Name, node.Plan.RemotingPort + ProxyOffset, node.Plan.RemotingPort));
        }

        string Write(string name, string text)
        {
            string file = Path.Combine(directory, name);
            File.WriteAllText(file, text);
            return file;
        }
    }

    /// <summary>All processes of the topology: data nodes, sentinels and router.</summary>
    public IReadOnlyList<NodeProcess> Nodes { get; }

    /// <summary>The fault state of the links between the processes.</summary>
    public NetworkLinkFaults Links { get; }

    /// <summary>
    /// The offset from a process's own port to the port that clients connect to. If network faults are simulated, clients connect to a proxy's port.
    /// </summary>
    public int ClientOffset { get; }

    public IEnumerable<NodeProcess> DataNodes => Nodes.Where(node => node.IsData);

    public IEnumerable<NodeProcess> Sentinels => Nodes.Where(node => node.IsSentinel);

    public NodeProcess Router => Nodes.First(node => node.Plan.Role == LocalProcessRole.Router);

    /// <summary>Finds the process that announces this port to clients; null if there is none.</summary>
    public NodeProcess? ByClientPort(int port) => Nodes.FirstOrDefault(node => node.Port + ClientOffset == port);

    /// <summary>Starts a process, and opens the network proxies in front of its ports.</summary>
    public void Start(NodeProcess node)
    {
        foreach (LinkProxy proxy in _proxies.Where(proxy => proxy.Target == node.Name))
        {
            proxy.Open();
        }

        node.Start();
    }

    /// <summary>Kills a process; its port then refuses connections, as that of a dead process does.</summary>
    public async Task KillAsync(NodeProcess node)
    {
        await node.KillAsync();
        foreach (LinkProxy proxy in _proxies.Where(proxy => proxy.Target == node.Name))
        {
            proxy.Close();
        }
    }

    /// <summary>Cuts a process off from all others, until <see cref="NetworkLinkFaults.HealAll"/>: nothing passes, and no connection ends.</summary>
    public void Isolate(NodeProcess victim)
    {
        foreach (NodeProcess other in Nodes.Where(node => node != victim))
        {
            Links.InjectFault(victim.Name, other.Name, new LinkFaultState(IsHeld: true, 0));
            Links.InjectFault(other.Name, victim.Name, new LinkFaultState(IsHeld: true, 0));
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (NodeProcess node in Nodes)
        {
            node.Dispose();
        }

        _stalls?.Dispose();
        foreach (LinkProxy proxy in _proxies)
        {
            proxy.Close();
        }
    }

    /// <summary>
    /// Returns the settings that make a process announce its proxies' ports instead of its own, and connect to its peers through their proxies.
    /// </summary>
    private static string Announcements(PlannedProcess process, LocalTopologyPlan plan, PlannedProcess master, bool isAsynchronous)
    {
        string sentinels = string.Join(
            ", ", plan.Processes.Where(one => one.Role == LocalProcessRole.Sentinel).Select(one => $"\"127.0.0.1:{one.Address.Port + ProxyOffset}\""));
        string seeds = string.Join(
            ", ", plan.Processes.Where(one => one.Role == LocalProcessRole.Sentinel).Select(one => $"\"127.0.0.1:{one.RemotingPort + ProxyOffset}\""));
        string quorum = string.Join(", ",
            plan.Processes.Where(one => one.Role is LocalProcessRole.Master or LocalProcessRole.Replica)
                .Select(one => $"\"127.0.0.1:{one.Address.Port + ProxyOffset}\""));
        int announced = process.Address.Port + ProxyOffset;
        int masterPort = master.Address.Port + ProxyOffset;
        string own = process.Role switch
        {
            LocalProcessRole.Router => $"akkakv.router.sentinels = [{sentinels}]",
            LocalProcessRole.Sentinel =>
                $"akkakv.sentinel.announce-port = {announced}\nakkakv.sentinel.masters.{LocalTopologyPlan.MasterName}.port = {masterPort}",
            LocalProcessRole.Replica => $"akkakv.gateway.announce-port = {announced}\nakkakv.replication.replicaof = \"127.0.0.1:{masterPort}\"",
            _ => $"akkakv.gateway.announce-port = {announced}",
        };
        return $"""
            {own}
            akkakv.replication.quorum.nodes = [{(isAsynchronous ? "" : quorum)}]
            akkakv.cluster.announce-port = {process.RemotingPort + ProxyOffset}
            akkakv.cluster.seeds = [{seeds}]

            """;
    }
}
