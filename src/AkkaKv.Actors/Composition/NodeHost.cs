using System.Net;
using System.Net.Sockets;
using Akka;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Event;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.DataNode;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Actors.Fencing;
using AkkaKv.Actors.Gateway;
using AkkaKv.Actors.Node;
using AkkaKv.Actors.Operations;
using AkkaKv.Actors.Remoting;
using AkkaKv.Actors.ReplicaLinks;
using AkkaKv.Actors.Router;
using AkkaKv.Actors.SentinelNode;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Settings;
using AkkaKv.Slots;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Actors.Composition;

/// <summary>Composes a node from its settings: one actor system with the actors of the node's roles.</summary>
/// <param name="settings">What the node is.</param>
/// <param name="loggers">Where the node's log goes.</param>
/// <param name="akka">The user's own settings of the actor system, which stand over ours.</param>
public sealed class NodeHost(NodeSettings settings, ILoggerFactory loggers, Config? akka = null) : INodeHost
{
    /// <summary>To open a port takes no time; to get a processor for it may, where everything starts at once.</summary>
    private static readonly TimeSpan ListenTimeout = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan ViewTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan HandoverTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan SaveTimeout = TimeSpan.FromMinutes(10);

    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private ActorSystem? _system;
    private IActorRef _keyspace = ActorRefs.Nobody;
    private NodeInspector? _inspector;
    private IActorRef _node = ActorRefs.Nobody;
    private IActorRef _lease = ActorRefs.Nobody;
    private IActorRef _place = ActorRefs.Nobody;
    private bool _isAskedToStop;
    private bool _isStarted;
    private Task? _stopping;

    /// <inheritdoc/>
    public Task WhenStopped => _stopped.Task;

    /// <summary>Where the clients of its first role connect to, with the real port where the system has chosen it; null before it listens.</summary>
    public IPEndPoint? EndPoint { get; private set; }

    /// <inheritdoc/>
    public async Task StartAsync()
    {
        var tls = LoadTls();
        var system = CreateSystem(tls);
        tls.Failed = reason => LogOf(system).Debug("A TLS handshake failed: {0}", reason);
        _system = system;
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "save", PrepareStop);
        _ = WatchSystem(system);
        try
        {
            // Actors that are gone answer nothing: who has been stopped is not waited for.
            await (await Task.WhenAny(StartRoles(system, tls), WhenStopped).ConfigureAwait(false)).ConfigureAwait(false);
            Volatile.Write(ref _isStarted, true);
        }
        catch when (CoordinatedShutdown.Get(system).ShutdownReason is not null)
        {
            // What fails because the node stops is no failure of the start.
            await WhenStopped.ConfigureAwait(false);
        }
        catch
        {
            await StopAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <inheritdoc/>
    public Task<NodeReport> InspectAsync() =>
        Volatile.Read(ref _inspector)?.InspectAsync() ?? Task.FromResult(new NodeReport { Silent = settings.Roles });

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> AskSentinelsAsync()
    {
        if (_node.IsNobody())
            return (await InspectAsync().ConfigureAwait(false)).Sentinel is { } alone ? [SentinelViewWriter.Write(alone, DateTimeOffset.UtcNow).Json] : [];
        try
        {
            var answer = await _node.Ask<SentinelViews>(AskSentinels.Instance, ViewTimeout).ConfigureAwait(false);
            return [.. answer.Views.Select(view => view.Json)];
        }
        catch (AskTimeoutException)
        {
            // The node stops.
            return [];
        }
    }

    /// <summary>The node has stopped, or is about to, because it has another place among the shards; null: that is not why.</summary>
    public PlaceChange? PlaceChange { get; private set; }

    /// <summary>The node has stopped, or is about to, because it was put into a cluster by hand, and is to start anew there; null: that is not why.</summary>
    public ClusterMembership? Membership { get; private set; }

    /// <summary>Why data were lost when the node stopped; null: none were.</summary>
    public string? Unsaved { get; private set; }

    /// <summary>A signal asks the node to stop. It does, unless data would be lost by that: then it goes on serving, and this returns why.</summary>
    /// <param name="isInterrupt">SIGINT; else SIGTERM. Redis's parameters may give them different meanings.</param>
    public async Task<string?> StopUnlessDataAreLostAsync(bool isInterrupt)
    {
        if (Volatile.Read(ref _isStarted) && !_keyspace.IsNobody())
        {
            await AskToLeave().ConfigureAwait(false);
            await HandOver().ConfigureAwait(false);
            if (await Save(new PrepareStop(IsForGood: false, isInterrupt)).ConfigureAwait(false) is { } reason)
                return reason;
        }

        await StopAsync().ConfigureAwait(false);
        return null;
    }

    /// <inheritdoc/>
    public Task StopAsync()
    {
        lock (_gate)
        {
            _isAskedToStop = true;
            return _stopping ??= Stop();
        }
    }

    private async Task Stop()
    {
        if (_system is { } system)
        {
            await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ActorSystemTerminateReason.Instance).ConfigureAwait(false);
            await system.WhenTerminated.ConfigureAwait(false);
        }
        _stopped.TrySetResult();
    }

    /// <summary>
    /// The actor system may end without being asked here: when this node was declared down, its incarnation never becomes a member again, and the
    /// system shuts down. Then the node has stopped, and whoever runs it must hear of it.
    /// </summary>
    private async Task WatchSystem(ActorSystem system)
    {
        await system.WhenTerminated.ConfigureAwait(false);
        lock (_gate)
        {
            if (_stopping is null)
                _stopped.TrySetException(new NodeDownedException("this node was declared down"));
        }
    }

    /// <summary>The data are saved, if they are to be, while everything else still runs: a replica hears the end of the stream.</summary>
    private async Task<Done> PrepareStop()
    {
        if (_keyspace.IsNobody())
            return Done.Instance;
        if (_isAskedToStop)
            await HandOver().ConfigureAwait(false);
        if (await Save(DataNode.PrepareStop.ForGood).ConfigureAwait(false) is { } reason)
        {
            Unsaved = reason;
            _system!.Log.Error("Data are lost: {0}", reason);
        }

        return Done.Instance;
    }

    private async Task<string?> Save(PrepareStop how)
    {
        try
        {
            return (await _keyspace.Ask<StopAnswer>(how, SaveTimeout).ConfigureAwait(false)).Unsaved;
        }
        catch (AskTimeoutException)
        {
            // The disk does not take the file: nothing is gained by waiting on.
            return $"saving takes longer than {SaveTimeout.TotalMinutes:0} minutes";
        }
    }

    /// <summary>A master that is asked to stop lets a replica take over first: writers then wait for some milliseconds, and lose nothing.</summary>
    private async Task HandOver()
    {
        if (_lease.IsNobody() || PlaceChange is not null)
            return;
        try
        {
            if (await _keyspace.Ask<bool>(HasSuccessor.Instance, HandoverTimeout).ConfigureAwait(false))
                await _lease.Ask<Done>(Fencing.HandOver.Instance, HandoverTimeout).ConfigureAwait(false);
        }
        catch (AskTimeoutException)
        {
            // The sentinels replace it when it is gone.
        }
    }

    /// <summary>Where the sentinels arrange the shards, a node does not stop before the others have what only its shard has.</summary>
    private async Task AskToLeave()
    {
        if (!_place.IsNobody() && await _place.Ask<LeaveVerdict>(Node.AskToLeave.Instance, Timeout.InfiniteTimeSpan).ConfigureAwait(false) == LeaveVerdict.GoForGood)
            PlaceChange = new PlaceChange(null);
    }

    private void OnJoined(ClusterMembership membership)
    {
        Membership = membership;
        _ = StopAsync();
    }

    private void OnPlaceChanged(PlaceChange change)
    {
        PlaceChange = change;
        _ = StopAsync();
    }

    private TlsContext LoadTls()
    {
        try
        {
            return new TlsContext(settings.Tls);
        }
        catch (TlsFailure) when (settings is { ConfigFile: not null, UsesTls: false })
        {
            // Redis looks at its certificates when something needs them: old lines on files that are gone do no harm.
            return new TlsContext(new TlsSettings());
        }
        catch (TlsFailure failure)
        {
            throw new NodeStartException($"akkakv.tls.{failure.Setting}: {failure.Message}", failure);
        }
    }

    private static ActorLog LogOf(ActorSystem system) => new(system.EventStream, nameof(NodeHost), typeof(NodeHost));

    /// <summary>Only a seed node could found a second cluster.</summary>
    private FormerMembers? FormerMembers() => settings.Cluster.Enabled && settings.Cluster.Seeds.Contains(settings.Cluster.Reachable) ? new FormerMembers(settings.StateDirectory) : null;

    private ActorSystem CreateSystem(TlsContext tls)
    {
        try
        {
            var config = (akka ?? Config.Empty).WithFallback(ActorSystemConfiguration.Of(settings, FormerMembers()?.Read() ?? []));
            // With a setup Akka looks for an app.config, though it has been given its settings: a tenth of the time of a start.
            var system = settings.Cluster is { Enabled: true, Tls: true }
                ? ActorSystem.Create(settings.Cluster.Name, ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config), new NodeTransportSetup(tls)))
                : ActorSystem.Create(settings.Cluster.Name, config);
            system.EventStream.Subscribe(system.ActorOf(LogForwarder.Props(loggers), "log"), typeof(LogEvent));
            return system;
        }
        catch (Exception e) when (Find<SocketException>(e) is { } error)
        {
            throw new NodeStartException(
                $"akkakv.cluster.port: cannot listen on {new HostPort(settings.Cluster.Host, settings.Cluster.Port)}: {Explain(error)}", e);
        }
    }

    private async Task StartRoles(ActorSystem system, TlsContext tls)
    {
        IActorRef keyspace = ActorRefs.Nobody;
        IActorRef sentinel = ActorRefs.Nobody;
        IActorRef router = ActorRefs.Nobody;
        if (settings.Has(RoleSet.Data))
            keyspace = await StartDataNode(system, tls).ConfigureAwait(false);
        if (settings.Has(RoleSet.Gateway))
        {
            router = system.ActorOf(
                RouterActor.Props(settings.Router with { MaxClients = OpenFileLimit.FitAtStart(settings.Router.MaxClients, LogOf(system), socketsPerClient: 1 + Math.Max(1, settings.Shards.Count)) }, tls, settings.HasShards), "router");
            await Listen(router, "akkakv.router").ConfigureAwait(false);
        }
        if (settings.Has(RoleSet.Sentinel))
        {
            sentinel = system.ActorOf(SentinelActor.Props(settings, tls, new TrafficCounters(), () => _ = StopAsync()), "sentinel");
            await Listen(sentinel, "akkakv.sentinel").ConfigureAwait(false);
        }
        if (settings.Cluster.Enabled)
        {
            system.ActorOf(Props.Create(() => new AssociationReports()), "associations");
            system.ActorOf(Props.Create(() => new SeedWatch(settings, FormerMembers())), "seeds");
            if (settings.FoundShards is { } found && settings.Has(RoleSet.Data))
                _place = system.ActorOf(PlaceActor.Props(settings, found, OnPlaceChanged), "place");
            _node = system.ActorOf(NodeActor.Props(Announcement(), keyspace, sentinel, router, settings), "node");
        }

        if (settings.Cluster.Enabled && settings.Has(RoleSet.Data))
            system.ActorOf(PulseActor.Props(settings, keyspace), "pulse");

        Volatile.Write(ref _inspector, new NodeInspector(keyspace, sentinel, router));

        // Clients are answered LOADING meanwhile; a file that cannot be loaded ends the start.
        if (settings.Has(RoleSet.Data))
        {
            await keyspace.Ask<Done>(AwaitData.Instance, Timeout.InfiniteTimeSpan).ConfigureAwait(false);
            system.ActorOf(AttachRehearsal.Props(settings.StateDirectory), "rehearsal");
        }
    }

    private NodeAnnouncement Announcement()
    {
        var (host, port) =
            settings.Has(RoleSet.Data) ? (settings.Gateway.ReachableHost, settings.Gateway.ReachablePort)
            : settings.Has(RoleSet.Sentinel) ? (settings.Sentinel.ReachableHost, settings.Sentinel.ReachablePort)
            : (settings.Router.ReachableHost, settings.Router.Port != 0 ? settings.Router.Port : settings.Router.TlsPort);
        var id = settings.Has(RoleSet.Sentinel) ? SentinelIds.Of(settings.Cluster.Name, settings.Name) : "";
        return !settings.HasShards
            ? new NodeAnnouncement([.. ActorSystemConfiguration.Roles(settings)], host, port, id, "")
            : new NodeAnnouncement([.. ActorSystemConfiguration.Roles(settings)], host, port, id, settings.Has(RoleSet.Data) ? settings.Replication.MasterName : "") { Knows = 0 };
    }

    private async Task<IActorRef> StartDataNode(ActorSystem system, TlsContext tls)
    {
        var traffic = new TrafficCounters();
        var desk = new BusyDesk();
        var inForce = EngineConfiguration.Of(settings);
        inForce.MaxClients = OpenFileLimit.FitAtStart(inForce.MaxClients, LogOf(system));
        var fence = settings.Cluster.Enabled && settings.Replication.Fencing ? new Fence() : null;
        var keyspace = system.ActorOf(
            KeyspaceActor.Props(settings, inForce, tls, traffic, desk, fence, () => _ = StopAsync(), OnJoined).WithDispatcher(ActorSystemConfiguration.KeyspaceDispatcher), "keyspace");
        _keyspace = keyspace;
        if (fence is not null)
            _lease = system.ActorOf(LeaseActor.Props(settings, fence), "lease");
        var gateway = system.ActorOf(GatewayActor.Props(settings.Gateway, inForce, tls, keyspace, traffic, desk), "gateway");
        await Listen(gateway, "akkakv.gateway").ConfigureAwait(false);
        return keyspace;
    }

    private async Task Listen(IActorRef listener, string section)
    {
        try
        {
            var listening = await listener.Ask<Listening>(Gateway.Listen.Instance, ListenTimeout).ConfigureAwait(false);
            EndPoint ??= listening.EndPoint;
        }
        catch (Exception e) when (Find<PortException>(e) is { } problem)
        {
            throw new NodeStartException($"{section}.{problem.Setting}: cannot listen on {new HostPort(problem.Host, problem.Port)}: {Explain((SocketException)problem.InnerException!)}", e);
        }
        catch (Exception e) when (Find<UnixSocketException>(e) is { } problem)
        {
            throw new NodeStartException($"{section}.unix-socket: {problem.Message}", e);
        }
    }

    private static T? Find<T>(Exception? e)
        where T : Exception
    {
        for (; e is not null; e = e.InnerException)
        {
            if (e is T error)
                return error;
        }
        return null;
    }

    private static string Explain(SocketException error) => error.SocketErrorCode switch
    {
        SocketError.AddressAlreadyInUse => "another program listens there already",
        SocketError.AccessDenied => "this user may not open that port",
        SocketError.AddressNotAvailable => "that is not an address of this machine",
        _ => error.Message,
    };
}
