using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Actors.Gateway;
using AkkaKv.Actors.Operations;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Routing;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Actors.Router;

/// <summary>
/// <c>/user/router</c>: one stable port for plain clients. It forwards each client to the node that the sentinels call the
/// master, and carries the clients over to the next one.
/// </summary>
public sealed class RouterActor : HandlerActor, IWithTimers
{
    private const int Backlog = 511;

    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>Ticks of the connections that clients share.</summary>
    private static readonly TimeSpan SharedTickInterval = TimeSpan.FromMilliseconds(100);

    private readonly ILoggingAdapter _log = Context.GetActorLog();
    private readonly ConcurrentDictionary<IRoutedClient, bool> _clients = new();
    private readonly RouterSettings _settings;
    private readonly RouterLimits _limits;
    private readonly TrafficCounters _traffic = new();
    private readonly IActorRef _self = Context.Self;
    private readonly SharedConnections? _shared;
    private int _ticking;
    private int _sharedTicking;
    private readonly TlsContext _tls;
    private readonly TlsContext? _linkTls;
    private readonly MasterChoice _choice = new();
    private readonly bool _hasShards;
    private IListener? _listeners;
    private MasterAddress? _master;
    private ClusterView _shards = ClusterView.Unknown;

    /// <summary>Creates a router that opens its port when it is told to <see cref="Listen"/>.</summary>
    /// <param name="settings">Its settings.</param>
    /// <param name="tls">The certificates of its port and its links.</param>
    /// <param name="hasShards">Several masters have the keys between them; who they are the node is told by the cluster.</param>
    public RouterActor(RouterSettings settings, TlsContext tls, bool hasShards)
    {
        _hasShards = hasShards;
        _settings = settings;
        _tls = tls;
        _linkTls = settings.TlsLinks ? tls : null;
        _shared = hasShards ? new SharedConnections(Context.GetMachine().Network, _linkTls, _traffic, NeedSharedTicks) : null;
        _limits = RouterLimits.Default with { ParkTimeoutMs = (long)settings.ParkTimeout.TotalMilliseconds, ParkBytesMax = settings.ParkBytes };
        Receive<MasterChanged>(OnMasterChanged);
        Receive<ClusterView>(OnShards);
        Receive<NamesCompared>(OnNamesCompared);
        Receive<MasterLeaves>(OnMasterLeaves);
        Receive<Tick>(_ => OnTick());
        Receive<StartTicking>(_ => Timers.StartPeriodicTimer(nameof(Tick), Tick.Instance, TickInterval));
        Receive<SharedTick>(_ => OnSharedTick());
        Receive<StartSharedTicking>(_ => Timers.StartPeriodicTimer(nameof(SharedTick), SharedTick.Instance, SharedTickInterval));
        Receive<Listen>(_ => OnListen());
        Receive<DescribeRouter>(_ => Sender.Tell(Describe()));
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>How to make one; see the constructor.</summary>
    public static Props Props(RouterSettings settings, TlsContext tls, bool hasShards = false) => Akka.Actor.Props.Create(() => new RouterActor(settings, tls, hasShards));

    /// <inheritdoc/>
    protected override void PreStart()
    {
        foreach (var sentinel in _hasShards ? [] : _settings.Sentinels)
            Context.ActorOf(SentinelLinkActor.Props(sentinel, _settings.MasterName, _linkTls), $"sentinel-{sentinel.Host}-{sentinel.Port}");
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _listeners?.Dispose();
        foreach (var client in _clients.Keys)
            client.Close();
        _shared?.Close();
    }

    private void OnListen()
    {
        try
        {
            _listeners = Context.GetMachine().Network.Listen(_settings.Host, _settings.Port, _settings.TlsPort, Backlog, _tls, Accept);
        }
        catch (PortException e)
        {
            Sender.Tell(new Status.Failure(e));
            return;
        }
        _listeners.Start();
        foreach (var endPoint in _listeners.EndPoints)
            _log.Info("Router for {0} listens on {1}", _hasShards ? "all shards" : _settings.MasterName, endPoint);
        Sender.Tell(new Listening(_listeners.EndPoints[0]));
    }

    // Runs on the accepting thread; everything it touches is made for that.
    private void Accept(ConnectedSocket socket)
    {
        if (_clients.Count >= _settings.MaxClients)
        {
            socket.Refuse("-ERR max number of clients reached\r\n"u8);
            return;
        }
        IRoutedClient client = _hasShards
            ? new ShardedClient(socket, _linkTls, _limits, _traffic, () => Volatile.Read(ref _shards), Forget, _shared, NeedTicks)
            : new RouterClient(socket, _linkTls, _limits, _traffic, () => Volatile.Read(ref _master), Forget, NeedTicks);
        _clients[client] = true;
        client.StartReceiving();
    }

    private void Forget(IRoutedClient client) => _clients.TryRemove(client, out _);

    private void OnShards(ClusterView view)
    {
        if (!_hasShards)
            return;
        foreach (var shard in view.Shards)
        {
            if (_shards.Find(shard.Name)?.Master.Id != shard.Master.Id)
                _log.Info("Forwarding for {0} to the master {1}, epoch {2}", shard.Name, shard.Master, shard.Epoch);
        }

        // The clients' threads read it.
        Volatile.Write(ref _shards, view);
        foreach (var client in _clients.Keys)
            client.MastersMoved();
        _shared?.Keep([.. view.Shards.Select(shard => new MasterAddress(shard.Master.Host, shard.Master.Port, shard.Epoch))]);
    }

    private RouterReport Describe() => new(
        _settings.MasterName,
        _master is { } master ? new HostPort(master.Host, master.Port) : null,
        _master?.ConfigEpoch ?? 0,
        _clients.Count,
        _settings.MaxClients,
        _traffic.Received,
        _traffic.Sent)
    {
        Masters = _hasShards ? MastersOfShards() : [(_settings.MasterName, _master is { } known ? new HostPort(known.Host, known.Port) : null)],
    };

    /// <summary>The map goes on naming shards that have left, of whose nodes nothing is known any more.</summary>
    private List<(string, HostPort?)> MastersOfShards() => _shards is { IsComplete: true, Map: { } map }
        ? [.. map.Shards.Select(_shards.Find).OfType<Shard>().Select(shard => (shard.Name, (HostPort?)new HostPort(shard.Master.Host, shard.Master.Port)))]
        : [("of all shards", null)];

    private void OnMasterChanged(MasterChanged change)
    {
        if (_hasShards || change.MasterName != _settings.MasterName)
            return;
        var named = new MasterAddress(change.Host, change.Port, change.ConfigEpoch);
        // Sentinels tell clients addresses, or names, and nodes what they themselves know: in one configuration that may be the same node.
        if (_master is { } known && known != named && known with { Host = named.Host } == named)
            Addresses.AreSameHost(known.Host, named.Host, patience: TimeSpan.Zero).PipeTo(Self, Self, areSame => new NamesCompared(known, named, areSame));
        else
            Hear(named);
    }

    private void OnNamesCompared(NamesCompared compared) => Hear(compared.AreSame ? compared.Known : compared.Heard);

    private void Hear(MasterAddress named)
    {
        if (!_choice.Hear(named, Environment.TickCount64))
            return;
        _log.Info("Forwarding to the master {0}, epoch {1}", new HostPort(named.Host, named.Port), named.ConfigEpoch);
        // The clients' threads read it.
        Volatile.Write(ref _master, named);
        foreach (var client in _clients.Keys)
            client.MastersMoved();
    }

    private void OnMasterLeaves(MasterLeaves leaves)
    {
        if (!_hasShards && leaves.MasterName != _settings.MasterName)
            return;
        foreach (var client in _clients.Keys)
            client.MasterLeaves(leaves.MasterName);
    }

    /// <summary>Some client waits: ticks are needed until none does. Called from any thread; a router at rest has no timer.</summary>
    private void NeedTicks()
    {
        if (Interlocked.Exchange(ref _ticking, 1) == 0)
            _self.Tell(StartTicking.Instance, ActorRefs.NoSender);
    }

    private void OnTick()
    {
        if (TickAll())
            return;
        Timers.Cancel(nameof(Tick));
        Volatile.Write(ref _ticking, 0);
        // One that began to wait after it was looked at found the timer still there.
        if (TickAll())
            NeedTicks();
    }

    private bool TickAll()
    {
        var waiting = false;
        foreach (var client in _clients.Keys)
            waiting |= client.Tick();
        return waiting;
    }

    private void NeedSharedTicks()
    {
        if (Volatile.Read(ref _sharedTicking) == 0 && Interlocked.Exchange(ref _sharedTicking, 1) == 0)
            _self.Tell(StartSharedTicking.Instance, ActorRefs.NoSender);
    }

    private void OnSharedTick()
    {
        if (_shared!.Tick())
            return;
        Timers.Cancel(nameof(SharedTick));
        Volatile.Write(ref _sharedTicking, 0);
        if (_shared.Tick())
            NeedSharedTicks();
    }

    private sealed record NamesCompared(MasterAddress Known, MasterAddress Heard, bool AreSame);

    private sealed class StartSharedTicking
    {
        public static readonly StartSharedTicking Instance = new();
    }

    private sealed class SharedTick
    {
        public static readonly SharedTick Instance = new();
    }

    private sealed class StartTicking
    {
        public static readonly StartTicking Instance = new();
    }

    private sealed class Tick
    {
        public static readonly Tick Instance = new();
    }
}
