using AkkaKv.Simulation.Actors;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Machines;
using AkkaKv.Simulation.Moves;
using AkkaKv.Simulation.Operators;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Clusters;

/// <summary>A whole cluster with its clients, in one thread and in virtual time.</summary>
internal sealed class ClusterSimulation : IDisposable
{
    public const string ClientHost = "10.0.4.1";

    /// <summary>The IP address of the simulated operator's machine, which injected faults never disconnect.</summary>
    private const string OperatorHost = "10.0.5.1";

    private const long LookEveryMs = 100;

    private readonly ClusterSimulation _first;
    private readonly List<ClusterSimulation> _sites;
    private readonly List<(string Host, int Port)> _routers = [];
    private InvariantViolation? _violation;

    public ClusterSimulation(ClusterOptions options, SimulationRandom random, TraceLevel trace)
        : this(options, random, trace, first: null)
    {
    }

    private ClusterSimulation(ClusterOptions options, SimulationRandom random, TraceLevel trace, ClusterSimulation? first)
    {
        (Options, Random, _first, _sites) = (options, random, first ?? this, first?._sites ?? []);
        ClientPassword = options.HasPassword ? SimulatedClusterTopology.Password : null;
        Queue = first?.Queue.Share() ?? new EventQueue();
        Trace = first?.Trace ?? new SimulationTrace(Queue, trace);
        Counts = first?.Counts ?? new(StringComparer.Ordinal);
        Fabric = new NetworkFabric(Queue, random.Fork(), options.Weather);
        Membership = new SimulatedCluster(Fabric, options.Sentinels) { NeedsConvergence = options.JoiningNeedsConvergence };
        Topology = new SimulatedClusterTopology(options, _sites.Count);
        _sites.Add(this);
        Hosts = [.. Topology.Hosts.Select(plan => new SimulatedHost(this, plan))];
        Cli = new SimulatedRedisCli(NetworkOf(OperatorHost), Queue, Trace);
        Monitoring = new NodeInfoPoller(this);
        Moves = new SlotMoveMonitor(this);
        MoveChecker = new MoveChecker(this);
        UpdateRouters();
        var target = new WorkloadClusterDescription
        {
            Routers = _routers,
            DataNodes = () => [.. DataHosts.Select(host => (host.Address, SimulatedClusterTopology.DataPort))],
            HasShards = options.HasShards,
            UnixStartMs = MachineClocksAndSpeed.Origin.ToUnixTimeMilliseconds(),

            // A slot move keeps the error that a failover has given a deadline, and a failover at the target adds its own.
            SkewMaxMs = ((options.HasShards ? 2 : 1) * options.DateErrorMaxMs) + 1,
            Eviction = options.Eviction,
            KeepsAcknowledgedWrites = options.HasQuorum,
            RecoversReplies = options.HasQuorum,
            ParkTimeoutMs = options.HasRoster ? Configuration.RosterDefaults.ParkTimeoutSeconds * 1_000 : new Router.RouterLimits().ParkTimeoutMs,
        };
        Workload = new Workload(options.Workload, target, NetworkOf(ClientHost), Queue, random.Fork(), Trace);
    }

    /// <summary>Raised when a simulated process logs a line.</summary>
    public event Action<SimulatedHost, string>? Logged;

    /// <summary>Raised when an injected fault has corrupted a file that a node will load at its next start.</summary>
    public event Action<SimulatedHost>? Damaged;

    /// <summary>Raised when a stopped node's disk has been replaced with an older copy, which the node cannot detect.</summary>
    public event Action<SimulatedHost>? RolledBack;

    /// <summary>Raised just before a simulated process starts.</summary>
    public event Action<SimulatedHost>? Starting;

    /// <summary>Raised when a simulated process gets SIGTERM.</summary>
    public event Action<SimulatedHost>? Signalled;

    /// <summary>Raised when a simulated process has ended, for whatever reason.</summary>
    public event Action<SimulatedHost>? Ended;

    public ClusterOptions Options { get; }

    public SimulationRandom Random { get; }

    public EventQueue Queue { get; }

    public SimulationTrace Trace { get; }

    public NetworkFabric Fabric { get; }

    /// <summary>
    /// The liveness beacons of every simulated process that has ever run. A beacon lets other processes on the same kernel see whether its owner is alive.
    /// </summary>
    public List<SimulatedLivenessBeacons> Beacons { get; } = [];

    public SimulatedCluster Membership { get; }

    public SimulatedClusterTopology Topology { get; }

    public IReadOnlyList<SimulatedHost> Hosts { get; }

    /// <summary>The password of new connections of clients and operators; null: they do not log in.</summary>
    public string? ClientPassword { get; set; }

    /// <summary>The operator's tokens, in a world that rotates its secrets.</summary>
    public Operators.MachineSecrets Secrets => field ??= new(this);

    public SimulatedRedisCli Cli { get; }

    public NodeInfoPoller Monitoring { get; }

    public SlotMoveMonitor Moves { get; }

    public MoveChecker MoveChecker { get; }

    public Workload Workload { get; }

    /// <summary>How often each fault and action has happened.</summary>
    public SortedDictionary<string, long> Counts { get; }

    /// <summary>The shards that the operator has given up with SENTINEL REMOVE, which deletes their epochs and votes.</summary>
    public HashSet<string> AbandonedShards { get; } = [];

    /// <summary>The data nodes that the operator wants to run.</summary>
    public IEnumerable<SimulatedHost> DataHosts => Hosts.Where(host => host is { HasData: true, IsWanted: true });

    public IEnumerable<SimulatedHost> SentinelHosts => Hosts.Where(host => host.HasSentinel);

    /// <summary>All clusters that run side by side in this simulation on the same virtual clock, including this cluster.</summary>
    public IReadOnlyList<ClusterSimulation> Sites => _sites;

    /// <summary>
    /// Adds another cluster on a separate network, which only the backup tools can reach. It shares the first cluster's time, trace and statistics, and is
    /// disposed with it.
    /// </summary>
    public ClusterSimulation AddSite(ClusterOptions options, SimulationRandom random) => new(options, random, TraceLevel.None, _first);

    /// <summary>Starts the cluster's processes, in random order.</summary>
    public void Start()
    {
        if (Options.HasRoster)
        {
            MachineOperator.Found(Hosts[0]);
        }

        foreach (var host in Hosts)
        {
            Queue.AfterMs(Random.Between(0, 300), host.Start);
        }

        Monitoring.Start();
    }

    /// <summary>Gives the clients the addresses of the routers that are meant to run.</summary>
    public void UpdateRouters()
    {
        _routers.Clear();
        _routers.AddRange(Hosts.Where(host => host is { HasRouter: true, IsWanted: true }).Select(host => (host.Address, SimulatedClusterTopology.RouterPort)));
    }

    public void Run(long durationMs)
    {
        var endUs = Queue.NowUs + (durationMs * 1000);
        while (_first._violation is null && Queue.RunNext(endUs))
        {
        }
        if (_first._violation is not null)
        {
            throw _first._violation;
        }
    }

    /// <summary>Runs the simulation until a condition holds. Returns false on timeout.</summary>
    public bool RunUntil(Func<bool> isDone, long timeoutMs)
    {
        for (var endMs = Queue.NowMs + timeoutMs; !isDone(); Run(LookEveryMs))
        {
            if (Queue.NowMs >= endMs)
            {
                return false;
            }
        }
        return true;
    }

    /// <summary>
    /// Records a violation that fails the simulation after the current event. Use it in code that the server calls, where a thrown exception would be caught by
    /// the server.
    /// </summary>
    public void Fail(string checker, string problem) => _first._violation ??= new InvariantViolation(checker, problem);

    public void Count(string what) => Counts[what] = Counts.GetValueOrDefault(what) + 1;

    public void OnLog(SimulatedHost host, string line)
    {
        // Skip the log lines about nodes joining. Every process logs one for every other process, so they would make up most of the trace.
        if (line.StartsWith("Node akka.tcp://", StringComparison.Ordinal))
        {
            return;
        }

        Trace.Note(host.Name, $"| {line}");
        if (host.HasRouter && line.Contains("does not respond, so its requests fail", StringComparison.Ordinal))
        {
            Workload.Outcomes.OnSilentMaster($"{host.Address}:{SimulatedClusterTopology.RouterPort}");
        }

        Workload.Outcomes.HasLevelRisen |= line.StartsWith("The cluster has feature level", StringComparison.Ordinal);
        Logged?.Invoke(host, line);
    }

    public void OnDamaged(SimulatedHost host) => Damaged?.Invoke(host);

    public void OnRolledBack(SimulatedHost host) => RolledBack?.Invoke(host);

    public void OnStarting(SimulatedHost host) => Starting?.Invoke(host);

    public void OnSignalled(SimulatedHost host) => Signalled?.Invoke(host);

    public void OnEnded(SimulatedHost host) => Ended?.Invoke(host);

    public void Dispose()
    {
        foreach (var process in _sites.SelectMany(site => site.Hosts).Select(host => host.Process).OfType<SimulatedNodeProcess>())
        {
            process.End(isPowerCut: true);
            process.CleanUp();
        }
        _sites.ForEach(site => site.Workload.Dispose());
    }

    private AuthenticatingClientNetwork NetworkOf(string host) => new(new ClientNetwork(Fabric, host), () => ClientPassword);
}
