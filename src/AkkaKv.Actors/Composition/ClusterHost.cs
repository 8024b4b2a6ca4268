using System.Net;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Event;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.Durability;
using AkkaKv.Actors.Fencing;
using AkkaKv.Actors.Node;
using AkkaKv.Actors.Remoting;
using AkkaKv.Actors.SentinelNode;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Settings;
using AkkaKv.Slots;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Actors.Composition;

/// <summary>Runs the actors that talk to other nodes, in an actor system of their own, and replaces that system whenever it ends.</summary>
/// <remarks>
/// Akka.Cluster never takes a removed member back: only a new actor system can join. The keyspace, the router and their clients are in the local system, so rejoining costs no data, no
/// replication history and no connection. A sentinel starts again from its file.
/// </remarks>
/// <param name="settings">What the node is.</param>
/// <param name="akka">The user's own settings of Akka.</param>
/// <param name="loggers">Where the node's log goes.</param>
/// <param name="tls">The node's certificates.</param>
/// <param name="local">The actor system that lives as long as the node.</param>
internal sealed class ClusterHost(NodeSettings settings, Config akka, ILoggerFactory loggers, TlsContext tls, ActorSystem local)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly ActorLog _log = new(local.EventStream, nameof(ClusterHost), typeof(ClusterHost));
    private readonly RejoinMemory _memory = new();
    private readonly Lock _gate = new();
    private volatile ActorSystem? _system;
    private volatile IActorRef _node = ActorRefs.Nobody;
    private volatile IActorRef _lease = ActorRefs.Nobody;
    private volatile IActorRef _place = ActorRefs.Nobody;
    private volatile IActorRef _sentinel = ActorRefs.Nobody;
    private volatile bool _isStopping;

    /// <summary>Ends the node: a sentinel's SHUTDOWN.</summary>
    public required Action Shutdown { get; init; }

    /// <summary>The node has another place among the shards.</summary>
    public required Action<PlaceChange> PlaceChanged { get; init; }

    /// <summary>The present <see cref="NodeActor"/>.</summary>
    public IActorRef Node => _node;

    /// <summary>The present <see cref="LeaseActor"/>, if the node has one.</summary>
    public IActorRef Lease => _lease;

    /// <summary>The present <see cref="SentinelActor"/>, if the node has one.</summary>
    public IActorRef Sentinel => _sentinel;

    /// <summary>Where the sentinel listens; null: there is none.</summary>
    public IPEndPoint? SentinelEndPoint { get; private set; }

    /// <summary>Opens the cluster port and begins to join.</summary>
    /// <exception cref="NodeStartException">The port cannot be opened.</exception>
    public void Open()
    {
        CreateSystem();
        local.ActorOf(RelayActor.Props(() => _node), "node");
        local.ActorOf(RelayActor.Props(() => _place), "place");
        local.ActorOf(LogLevelActor.Props(level => _system?.EventStream.SetLogLevel(level)), "log-level");
    }

    /// <summary>Starts the actors, and keeps them running until <see cref="StopAsync"/>.</summary>
    /// <exception cref="NodeStartException">The sentinel cannot run as configured.</exception>
    public async Task StartAsync(LocalActors actors)
    {
        await StartActorsAsync(_system!, actors).ConfigureAwait(false);
        _ = KeepRunningAsync(actors);
    }

    /// <summary>Waits until the node may stop.</summary>
    public async Task<LeaveVerdict> AskToLeaveAsync()
    {
        var ask = new AskToLeave(Environment.TickCount64);
        while (!_isStopping && _place is var place && !place.IsNobody())
        {
            var answer = place.Ask<LeaveVerdict>(ask, Timeout.InfiniteTimeSpan);

            // The actor does not answer if the node rejoins meanwhile; its successor is asked then.
            while (!_isStopping && ReferenceEquals(place, _place))
            {
                if (await Task.WhenAny(answer, Task.Delay(RetryInterval)).ConfigureAwait(false) == answer)
                    return await answer.ConfigureAwait(false);
            }
        }

        return LeaveVerdict.Go;
    }

    /// <summary>Leaves the cluster for good.</summary>
    public Task StopAsync()
    {
        lock (_gate)
            _isStopping = true;
        return _system?.Terminate() ?? Task.CompletedTask;
    }

    private async Task KeepRunningAsync(LocalActors actors)
    {
        await _system!.WhenTerminated.ConfigureAwait(false);
        while (!_isStopping)
        {
            _log.Warning("This node is not a member of the cluster any more, and joins it again. Its data stay");
            try
            {
                if (CreateSystem() is not { } system)
                    return;
                await (await Task.WhenAny(StartActorsAsync(system, actors), system.WhenTerminated).ConfigureAwait(false)).ConfigureAwait(false);
                await system.WhenTerminated.ConfigureAwait(false);
            }
            catch (Exception e)
            {
                if (_isStopping)
                    return;
                _log.Error("This node cannot join the cluster, and tries again: {0}", e.Message);
                await _system.Terminate().ConfigureAwait(false);
                await Task.Delay(RetryInterval).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Returns null if the node stops.</summary>
    private ActorSystem? CreateSystem()
    {
        var cluster = settings.Cluster;
        var config = ActorSystemConfiguration.Clustered(settings, akka, [.. _memory.Contacts, .. FormerMembers()?.Read() ?? []]);
        lock (_gate)
        {
            if (_isStopping)
                return null;

            // With a setup Akka looks for an app.config, though it has been given its settings: a tenth of the time of a start.
            var system = PortOpening.OpenClusterPort(cluster, () => cluster.Tls
                ? ActorSystem.Create(cluster.Name, ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config), new NodeTransportSetup(tls)))
                : ActorSystem.Create(cluster.Name, config));
            system.EventStream.SetLogLevel(local.EventStream.LogLevel);
            LogForwarding.Start(system, loggers);
            return _system = system;
        }
    }

    private async Task StartActorsAsync(ActorSystem system, LocalActors actors)
    {
        if (actors.Fence is { } fence)
            _lease = system.ActorOf(LeaseActor.Props(settings, fence), "lease");
        if (settings.Has(RoleSet.Sentinel))
        {
            _sentinel = system.ActorOf(SentinelActor.Props(system.GetMachine(), settings, tls, new TrafficCounters(), Shutdown), "sentinel");
            SentinelEndPoint = await PortOpening.ListenAsync(_sentinel, "akkakv.sentinel").ConfigureAwait(false);
        }

        system.ActorOf(Props.Create(() => new AssociationReports()), "associations");
        system.ActorOf(Props.Create(() => new DowningActor()), "downing");
        system.ActorOf(Props.Create(() => new SeedWatch(settings, FormerMembers(), _memory)), "seeds");
        if (settings.FoundShards is { } found && settings.Has(RoleSet.Data))
            _place = system.ActorOf(PlaceActor.Props(settings, found, actors.Keyspace, PlaceChanged), "place");
        _node = system.ActorOf(NodeActor.Props(system.GetMachine(), Announcement(), actors.Keyspace, _sentinel, actors.Router, settings, _memory), "node");
        if (settings.Has(RoleSet.Data))
            system.ActorOf(PulseActor.Props(settings, actors.Keyspace), "pulse");
    }

    /// <summary>Only a seed node could found a second cluster.</summary>
    private FormerMembers? FormerMembers() => settings.Cluster.Seeds.Contains(settings.Cluster.Reachable) ? new FormerMembers(AkkaKv.Node.Machine.Real.Disk, settings.StateDirectory) : null;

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
}
