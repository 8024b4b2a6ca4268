using AkkaKv.Protocol;
using AkkaKv.Replication;
using AkkaKv.Sentinel;
using AkkaKv.Simulation.Checkers;
using AkkaKv.Simulation.Clients;
using AkkaKv.Simulation.DataNodes;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Faults;
using AkkaKv.Simulation.Networking;
using AkkaKv.Simulation.Routers;
using AkkaKv.Simulation.Sentinels;

namespace AkkaKv.Simulation;

/// <summary>Some data nodes, some sentinels, a client, and in some worlds a router with another one, on a virtual network under a virtual clock.</summary>
internal sealed class World
{
    /// <summary>No world has more processes.</summary>
    public const int ProcessesMax = 32;

    private const int FirstSentinelPort = 26_001;

    private readonly List<IMasterListener> _listeners = [];
    private int _processes;

    public World(WorldOptions options, SimulationRandom random, Sabotage sabotage, TraceLevel trace)
    {
        Options = options;
        Sabotage = sabotage;
        Trace = new Trace(Queue, trace);
        Network = new SimulatedNetwork(this, options.Network, random.Fork());
        for (var number = 1; number <= options.Nodes.Count; number++)
        {
            HostPort? master = number == 1 ? null : WorldOptions.AddressOfNode(1);
            Nodes.Add(new DataNode(this, WorldOptions.AddressOfNode(number), master, random.Fork()));
        }
        for (var number = 1; number <= options.Sentinels.Count; number++)
            Sentinels.Add(new SentinelHost(this, $"s{number}", FirstSentinelPort + number, random.Fork()));
        Voters = [.. Sentinels];
        if (options.Sentinels.HasObserver)
            Sentinels.Add(new SentinelHost(this, "observer", FirstSentinelPort, random.Fork()));
        Client = new WritingClient(this, random.Fork(), WorldOptions.AddressOfNode(1));
        _listeners.Add(Client);
        Processes = [.. Nodes, .. Sentinels, Client];
        if (options.HasRouter)
        {
            Router = new RouterHost(this);
            RoutedClient = new RoutedClient(this, random.Fork());
            _listeners.Add(Router);
            Processes = [.. Processes, Router, RoutedClient];
        }
        foreach (var process in Processes)
        {
            process.ClockOffsetMs = random.Between(0, 1_000_000_000);
            process.ClockSpeed = 1 + (options.ClockDriftMax * random.Between(-100, 100) / 100);
        }
        Faults = new FaultInjector(this, options.Faults, random.Fork());
    }

    public WorldOptions Options { get; }

    public bool OnlyMastersDie => Options.OnlyMastersDie;

    public Sabotage Sabotage { get; }

    public EventQueue Queue { get; } = new();

    public Trace Trace { get; }

    public Statistics Statistics { get; } = new();

    public WorldChecks Checks { get; } = new();

    public SimulatedNetwork Network { get; }

    public FaultInjector Faults { get; }

    public List<DataNode> Nodes { get; } = [];

    public List<SentinelHost> Sentinels { get; } = [];

    /// <summary>The sentinels that are declared as voters: nearly always all.</summary>
    public IReadOnlyList<SentinelHost> Voters { get; }

    public WritingClient Client { get; }

    /// <summary>The router, in worlds that have one.</summary>
    public RouterHost? Router { get; }

    /// <summary>The router's client.</summary>
    public RoutedClient? RoutedClient { get; }

    public IReadOnlyList<SimulatedProcess> Processes { get; }

    /// <summary>The number of the next process.</summary>
    public int NumberProcess() => _processes++;

    public DataNode NodeAt(HostPort address) => Nodes.First(node => node.Address == address);

    /// <summary>Everybody lives, one node is master and the others follow it.</summary>
    public bool IsHealthy => Nodes.TrueForAll(node => node.IsAlive)
        && Nodes.FindAll(node => node.IsMaster) is [var master]
        && Nodes.TrueForAll(node => node == master || node.MasterAddress == master.Address && node.Uplink!.State.IsUp());

    public void Start()
    {
        foreach (var process in Processes)
            process.Start();
    }

    /// <summary>
    /// Whether every sentinel has met every replica. Until then faults would show only what Redis Sentinel shares: who was never the
    /// replica of a master in sight, but always a replica's replica, is nobody's business.
    /// </summary>
    public bool IsAcquainted => Sentinels.TrueForAll(sentinel => sentinel.KnownReplicas == Nodes.Count - 1);

    /// <summary>Lets this much time pass.</summary>
    public void Run(long durationMs)
    {
        var endUs = Queue.NowUs + durationMs * 1000;
        while (Queue.RunNext(endUs))
        {
        }
    }

    /// <summary>A data node tells every sentinel what it is.</summary>
    public void TellSentinels(DataNode node, NodeStatus status)
    {
        foreach (var sentinel in Sentinels)
            Network.SendDatagram(node, sentinel, "NodeStatus", () => sentinel.Feed(new NodeStatusArrived(status)));
    }

    /// <summary>A data node tells every sentinel why it does not answer.</summary>
    public void TellSentinels(DataNode node, NodeAtWork atWork)
    {
        foreach (var sentinel in Sentinels)
            Network.SendDatagram(node, sentinel, "NodeAtWork", () => sentinel.Feed(atWork));
    }

    /// <summary>A master asks every sentinel for a lease, or gives it back.</summary>
    public void TellSentinels(DataNode node, LeaseMessage message)
    {
        foreach (var sentinel in Sentinels)
            Network.SendDatagram(node, sentinel, message.GetType().Name, () => sentinel.OnLeaseMessage(message));
    }

    /// <summary>A master wants something of one sentinel, whichever.</summary>
    public void TellSentinel(DataNode node, LeaseMessage message)
    {
        var sentinel = Sentinels[(int)node.Random.Between(0, Sentinels.Count - 1)];
        Network.SendDatagram(node, sentinel, message.GetType().Name, () => sentinel.OnLeaseMessage(message));
    }

    /// <summary>A sentinel grants a lease.</summary>
    public void TellNode(SentinelHost sentinel, GrantLease grant)
    {
        var node = NodeAt(grant.Address);
        Network.SendDatagram(sentinel, node, "LeaseGrant", () => node.OnLeaseGranted(grant.Grant));
    }

    /// <summary>A sentinel tells client and router who is master.</summary>
    public void TellListeners(SentinelHost sentinel, AnnounceMaster announcement)
    {
        foreach (var listener in _listeners)
            Tell(sentinel, listener, announcement);
    }

    /// <summary>A leader tells the router that the master is about to give its role away.</summary>
    public void TellRouter(SentinelHost sentinel, AnnounceHandover handover)
    {
        if (Router is { } router)
            Network.SendDatagram(sentinel, router, handover.GetType().Name, router.OnMasterLeaves);
    }

    /// <summary>Somebody asks who is master, for he may have missed what he was told.</summary>
    public void AskSentinel(IMasterListener listener, SentinelHost sentinel) =>
        Network.SendDatagram((SimulatedProcess)listener, sentinel, "get-master-addr-by-name", () =>
        {
            if (sentinel.Monitor is { } monitor)
                Tell(sentinel, listener, new AnnounceMaster(monitor.Name, monitor.CurrentAddress, monitor.ConfigEpoch));
        });

    private void Tell(SentinelHost sentinel, IMasterListener listener, AnnounceMaster announcement) =>
        Network.SendDatagram(sentinel, (SimulatedProcess)listener, "AnnounceMaster", () => listener.OnAnnounced(announcement));
}
