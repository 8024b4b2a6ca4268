using System.Net;
using Akka;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using AkkaKv.Actors.DataNode;
using AkkaKv.Actors.Durability;
using AkkaKv.Actors.Fencing;
using AkkaKv.Actors.Gateway;
using AkkaKv.Actors.Operations;
using AkkaKv.Actors.ReplicaLinks;
using AkkaKv.Actors.Router;
using AkkaKv.Actors.SentinelNode;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Settings;
using AkkaKv.Slots;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Actors.Composition;

/// <summary>Composes a node from its settings: a local actor system with the data and the router, and in a cluster a <see cref="ClusterHost"/> beside it.</summary>
/// <param name="settings">What the node is.</param>
/// <param name="loggers">Where the node's log goes.</param>
/// <param name="akka">The user's own settings of the actor system, which stand over ours.</param>
public sealed class NodeHost(NodeSettings settings, ILoggerFactory loggers, Config? akka = null) : INodeHost
{
    private static readonly TimeSpan ViewTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan HandoverTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan HandoverGrace = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan SaveTimeout = TimeSpan.FromMinutes(10);

    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private ActorSystem? _system;
    private IActorRef _keyspace = ActorRefs.Nobody;
    private ClusterHost? _cluster;
    private Func<NodeInspector>? _inspector;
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
        var system = ActorSystem.Create(settings.Cluster.Name, ActorSystemConfiguration.Local(settings, akka ?? Config.Empty));
        LogForwarding.Start(system, loggers);
        tls.Failed = reason => LogOf(system).Debug("A TLS handshake failed: {0}", reason);
        _system = system;
        _ = WatchSystem(system);
        try
        {
            // Actors that are gone answer nothing: who has been stopped is not waited for.
            await (await Task.WhenAny(StartRoles(system, tls), WhenStopped).ConfigureAwait(false)).ConfigureAwait(false);
            Volatile.Write(ref _isStarted, true);
        }
        catch when (Volatile.Read(ref _stopping) is not null)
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
        Volatile.Read(ref _inspector)?.Invoke().InspectAsync() ?? Task.FromResult(new NodeReport { Silent = settings.Roles });

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> AskSentinelsAsync()
    {
        if (_cluster?.Node is not { } node || node.IsNobody())
            return (await InspectAsync().ConfigureAwait(false)).Sentinel is { } alone ? [SentinelViewWriter.Write(alone, DateTimeOffset.UtcNow).Json] : [];
        try
        {
            var answer = await node.Ask<SentinelViews>(AskSentinels.Instance, ViewTimeout).ConfigureAwait(false);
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
            return _stopping ??= Task.Run(Stop);
    }

    private async Task Stop()
    {
        try
        {
            await PrepareStop().ConfigureAwait(false);
        }
        finally
        {
            await (_cluster?.StopAsync() ?? Task.CompletedTask).ConfigureAwait(false);
            await (_system?.Terminate() ?? Task.CompletedTask).ConfigureAwait(false);
            _stopped.TrySetResult();
        }
    }

    /// <summary>Only a defect ends the local actor system without a request. The node has stopped then, and its caller must hear of it.</summary>
    private async Task WatchSystem(ActorSystem system)
    {
        await system.WhenTerminated.ConfigureAwait(false);
        lock (_gate)
            _stopping ??= Task.Run(Fail);

        async Task Fail()
        {
            await (_cluster?.StopAsync() ?? Task.CompletedTask).ConfigureAwait(false);
            _stopped.TrySetException(new InvalidOperationException("The node's actor system has ended by itself."));
        }
    }

    /// <summary>The data are saved, if they are to be, while everything else still runs: a replica hears the end of the stream.</summary>
    private async Task PrepareStop()
    {
        if (_keyspace.IsNobody())
            return;
        await HandOver().ConfigureAwait(false);
        if (await Save(DataNode.PrepareStop.ForGood).ConfigureAwait(false) is { } reason)
        {
            Unsaved = reason;
            _system!.Log.Error("Data are lost: {0}", reason);
        }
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
        if (_cluster?.Lease is not { } lease || lease.IsNobody() || PlaceChange is not null)
            return;
        try
        {
            if (!await _keyspace.Ask<bool>(HasSuccessor.Instance, HandoverTimeout).ConfigureAwait(false))
                return;
            await lease.Ask<Done>(Fencing.HandOver.Instance, HandoverTimeout).ConfigureAwait(false);

            // Routers hear of the successor a moment later. A stopped node would leave what they still send unanswered, with an unknown outcome.
            await Task.Delay(HandoverGrace).ConfigureAwait(false);
        }
        catch (AskTimeoutException)
        {
            // The sentinels replace it when it is gone.
        }
    }

    /// <summary>Where the sentinels arrange the shards, a node does not stop before the others have what only its shard has.</summary>
    private async Task AskToLeave()
    {
        if (_cluster is { } cluster && await cluster.AskToLeaveAsync().ConfigureAwait(false) == LeaveVerdict.GoForGood)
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

    private async Task StartRoles(ActorSystem system, TlsContext tls)
    {
        if (settings.Cluster.Enabled)
        {
            _cluster = new ClusterHost(settings, akka ?? Config.Empty, loggers, tls, system) { Shutdown = () => _ = StopAsync(), PlaceChanged = OnPlaceChanged };
            _cluster.Open();
        }

        IActorRef sentinel = ActorRefs.Nobody;
        IActorRef router = ActorRefs.Nobody;
        var fence = settings.Has(RoleSet.Data) && settings.Cluster.Enabled && settings.Replication.Fencing ? new Fence(system.GetMachine().Clock) : null;
        if (settings.Has(RoleSet.Data))
            await StartDataNode(system, tls, fence).ConfigureAwait(false);
        if (settings.Has(RoleSet.Gateway))
        {
            router = system.ActorOf(
                RouterActor.Props(settings.Router with { MaxClients = OpenFileLimit.FitAtStart(system.GetMachine().Process, settings.Router.MaxClients, LogOf(system).AsLog(), socketsPerClient: 1 + Math.Max(1, settings.Shards.Count)) }, tls, settings.HasShards), "router");
            await Listen(router, "akkakv.router").ConfigureAwait(false);
        }

        if (_cluster is { } cluster)
        {
            await cluster.StartAsync(new LocalActors(_keyspace, fence, router)).ConfigureAwait(false);
            EndPoint ??= cluster.SentinelEndPoint;
        }
        else if (settings.Has(RoleSet.Sentinel))
        {
            sentinel = system.ActorOf(SentinelActor.Props(system.GetMachine(), settings, tls, new TrafficCounters(), () => _ = StopAsync()), "sentinel");
            await Listen(sentinel, "akkakv.sentinel").ConfigureAwait(false);
        }

        Volatile.Write(ref _inspector, () => new NodeInspector(_keyspace, _cluster?.Sentinel ?? sentinel, router));

        // Clients are answered LOADING meanwhile; a file that cannot be loaded ends the start.
        if (settings.Has(RoleSet.Data))
        {
            await _keyspace.Ask<Done>(AwaitData.Instance, Timeout.InfiniteTimeSpan).ConfigureAwait(false);
            system.ActorOf(AttachRehearsal.Props(settings.StateDirectory), "rehearsal");
        }
    }

    private async Task StartDataNode(ActorSystem system, TlsContext tls, Fence? fence)
    {
        var traffic = new TrafficCounters();
        var desk = new BusyDesk(system.GetMachine().Clock);
        var inForce = EngineConfiguration.Of(settings);
        inForce.MaxClients = OpenFileLimit.FitAtStart(system.GetMachine().Process, inForce.MaxClients, LogOf(system).AsLog());
        _keyspace = system.ActorOf(
            KeyspaceActor.Props(settings, inForce, tls, traffic, desk, fence, () => _ = StopAsync(), OnJoined).WithDispatcher(ActorSystemConfiguration.KeyspaceDispatcher), "keyspace");
        var gateway = system.ActorOf(GatewayActor.Props(settings.Gateway, inForce, tls, _keyspace, traffic, desk), "gateway");
        await Listen(gateway, "akkakv.gateway").ConfigureAwait(false);
    }

    private async Task Listen(IActorRef listener, string section)
    {
        var endPoint = await PortOpening.ListenAsync(listener, section).ConfigureAwait(false);
        EndPoint ??= endPoint;
    }
}
