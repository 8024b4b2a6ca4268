using System.Net;
using Akka.Actor;
using AkkaKv.Actors.DataNode;
using AkkaKv.Actors.Gateway;
using AkkaKv.Actors.Router;
using AkkaKv.Actors.SentinelNode;
using AkkaKv.Cluster;
using AkkaKv.DataNode;
using AkkaKv.DataNode.Durability;
using AkkaKv.DataNode.Gateway;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Certificates;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Node.Operations;
using AkkaKv.Node.Rotation;
using AkkaKv.Node.Secrets;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Composition;

/// <summary>
/// Builds a node's actors from its settings: a local actor system for the data and router roles and, if the node is in a cluster, the separate
/// <see cref="ClusterActors"/>.
/// </summary>
/// <param name="context">The node's dependencies.</param>
/// <param name="machine">For a further shard copy: the actors of its machine, whose certificates, secrets and membership it uses.</param>
internal sealed class NodeActors(NodeContext context, NodeActors? machine = null) : INodeActors
{
    /// <summary>The name of the keyspace actor.</summary>
    public const string KeyspaceName = "keyspace";

    private readonly NodeSettings _settings = context.Settings;
    private ActorSystem? _system;
    private IActorRef? _gateway;
    private volatile ClusterActors? _cluster;
    private volatile MemberActors? _member;
    private IActorRef _sentinel = ActorRefs.Nobody;
    private WriteFence? _fence;
    private SecretKeeper? _keeper;
    private volatile CertificateReloader[] _certificates = [];

    /// <summary>The settings of the present data node. The other roles keep those with which the node has started.</summary>
    public NodeSettings Settings { get; private set; } = context.Settings;

    /// <summary>
    /// The address at which the node listens for clients. A node with several roles reports the address of its first role. Null until the node listens.
    /// </summary>
    public IPEndPoint? EndPoint { get; private set; }

    /// <summary>Whether all actors have been started. From then on any thread may read the references to them.</summary>
    public bool AreStarted
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>Reaches a data node while it runs a long script.</summary>
    public BusyScriptResponder BusyScripts { get; private set; } = new(context.Machine.Clock);

    /// <summary>The node's certificates; null before the start.</summary>
    public TlsContext? Tls { get; private set; }

    /// <summary>The certificates of the router's port and of HTTPS; null before the start.</summary>
    public TlsContext? ApplicationTls { get; private set; }

    /// <summary>The keeper of the secret files; null unless the node is a machine of <c>akkakv start</c>.</summary>
    public SecretKeeper? Keeper => _keeper;

    /// <summary>Reloads the secrets that come from files, once the actors have started.</summary>
    public SecretReloader? Secrets { get; private set; }

    /// <summary>The further shard copies of a machine; null for other nodes.</summary>
    public ShardCopies? Copies { get; set; }

    /// <summary>The keyspace actor, while a data node runs.</summary>
    public IActorRef Keyspace { get; private set; } = ActorRefs.Nobody;

    /// <summary>The router actor, if the node has the router role.</summary>
    public IActorRef Router { get; private set; } = ActorRefs.Nobody;

    /// <summary>The current sentinel actor, if the node has the sentinel role.</summary>
    public IActorRef Sentinel => _cluster?.Sentinel ?? _sentinel;

    /// <summary>The current node actor, if the node is in a cluster.</summary>
    public IActorRef Node => _member?.Node ?? ActorRefs.Nobody;

    /// <inheritdoc/>
    public ILog Log => new ActorLog(Local.EventStream, nameof(NodeHost), typeof(NodeHost)).AsLog();

    /// <inheritdoc/>
    public bool HasData => !Keyspace.IsNobody();

    /// <inheritdoc/>
    public bool HasLease => _member is { HasLease: true };

    /// <inheritdoc/>
    public TimeSpan? DrainTimeout => Router.IsNobody() ? null : _settings.Router.DrainTimeout;

    private ActorSystem Local => _system ?? throw new InvalidOperationException("The node has not been started.");

    private LifeCycleActorRequestSender Requests => new(Local, context.Queue);

    /// <inheritdoc/>
    public void Start(Action listening, Action<Exception> failed)
    {
        if (machine is not null)
        {
            StartAsCopy(machine, listening, failed);
            return;
        }

        (Tls, ApplicationTls) = LoadTls();
        var tls = Tls;
        CreateLocalSystem();
        tls.HandshakeFailed += reason => Log.Debug("A TLS handshake failed: {0}", reason);
        _keeper = SecretKeeper.Start(_settings, tls, ApplicationTls, context.Machine, Log);
        if (_settings.Cluster.Enabled)
        {
            _member = new MemberActors(context, Local);
            _cluster = new ClusterActors(context, tls, Local, _member) { Secrets = _keeper };
        }

        StartData(tls, () => StartRouter(tls, () => StartClusterOrSentinel(tls, Finish, failed), failed), failed);

        void Finish()
        {
            WatchSecrets();
            var own = new CertificateReloader(
                tls, [.. _settings.SecretFiles.Where(file => file is { IsKeyPassword: true, IsPipe: false })], context.Files, context.Machine, Log);
            _certificates = ApplicationTls == tls ? [own] : [own, new CertificateReloader(ApplicationTls, [], context.Files, context.Machine, Log)];
            Array.ForEach(_certificates, reloader => reloader.Start());
            AreStarted = true;
            Copies?.Start();
            listening();
        }
    }

    /// <summary>Reports the expiry of all certificates in use, and any reload problem; null while there are none.</summary>
    public TlsReport? DescribeCertificates() => TlsReport.Combine([.. _certificates.Select(reloader => reloader.Describe()).OfType<TlsReport>()]);

    /// <inheritdoc/>
    public void StopDataNode(Action stopped)
    {
        IActorRef[] local = [_gateway!, Keyspace];
        Keyspace = ActorRefs.Nobody;
        _member!.DetachDataNode(() => Requests.Stop(local, stopped));
    }

    /// <inheritdoc/>
    public void StartDataNode(NodeSettings settings, Action listening, Action<Exception> failed)
    {
        (Settings, BusyScripts) = (settings, new BusyScriptResponder(context.Machine.Clock));
        WatchSecrets();
        StartData(Tls!, Attach, failed);

        void Attach()
        {
            _member!.AttachDataNode(settings, new LocalActors(Keyspace, _fence, Router));
            listening();
        }
    }

    /// <inheritdoc/>
    public void AwaitData(Action loaded, Action<Exception> failed)
    {
        if (!HasData)
        {
            loaded();
            return;
        }

        Requests.Send<object>(Keyspace, AwaitDataLoaded.Instance, answer =>
        {
            if (answer is Status.Failure failure)
            {
                failed(failure.Cause);
            }
            else
            {
                Requests.Send<object>(_gateway!, DataLoaded.Instance, _ => loaded());
            }
        });
    }

    /// <inheritdoc/>
    public void WarmUp()
    {
        if (machine is null)
        {
            context.Systems.WarmUp(Local, _settings);
        }
    }

    /// <inheritdoc/>
    public void AskToLeave(Action<NodeStopDecision> answered)
    {
        if (_member is { } member)
        {
            member.AskToLeave(answered);
        }
        else
        {
            answered(NodeStopDecision.Go);
        }
    }

    /// <inheritdoc/>
    public void FindSuccessor(Action<bool> answered) => Requests.Send(Keyspace, CanHandOverQuery.Instance, answered);

    /// <inheritdoc/>
    public void HandOver(Action done) => _member?.HandOver(done);

    /// <inheritdoc/>
    public void Save(PrepareStop how, Action<PrepareStopResult> answered) => Requests.Send(Keyspace, how, answered);

    /// <inheritdoc/>
    public void Drain(Action drained) => Requests.Send<object>(Router, DrainRouter.Instance, _ => drained());

    /// <inheritdoc/>
    public void Terminate(Action terminated)
    {
        if (machine is not null)
        {
            TerminateCopy(machine, terminated);
        }
        else if (Copies is { } copies)
        {
            // They need the membership for their handovers, and have served the router while it drained.
            copies.Stop(() => TerminateNode(terminated));
        }
        else
        {
            TerminateNode(terminated);
        }
    }

    private void CreateLocalSystem()
    {
        _system = context.Systems.CreateLocal(_settings);
        _system.RunOn(context.Machine, context.Control);
        context.Status.Register(_system);
        context.Systems.Watch(_system, context.Control.OnActorsEnded);
    }

    private void StartAsCopy(NodeActors host, Action listening, Action<Exception> failed)
    {
        (Tls, _keeper) = (host.Tls, host._keeper);
        CreateLocalSystem();
        var member = _member = new MemberActors(context, Local);
        WatchSecrets();
        StartData(Tls!, Join, failed);

        void Join()
        {
            member.Use(new LocalActors(Keyspace, _fence, Router));
            host._cluster!.Add(member);
            AreStarted = true;
            listening();
        }
    }

    /// <summary>A copy shares its machine's secrets, unless it has read them again.</summary>
    private void WatchSecrets()
    {
        Secrets?.Stop();
        var files = _settings.SecretFiles.Union(Settings.SecretFiles).Except(machine?._settings.SecretFiles ?? []);
        Secrets = new SecretReloader(files, context.Files, Log);
    }

    private void TerminateCopy(NodeActors host, Action terminated)
    {
        Secrets?.Stop();
        if (_member is { } member)
        {
            host._cluster!.Remove(member, () => TerminateLocal(Local, terminated));
        }
        else
        {
            terminated();
        }
    }

    private void TerminateNode(Action terminated)
    {
        Array.ForEach(_certificates, reloader => reloader.Dispose());
        context.Files.Dispose();
        _keeper?.Stop();
        if (_system is not { } system)
        {
            terminated();
        }
        else if (_cluster is { } cluster)
        {
            cluster.Stop(() => TerminateLocal(system, terminated));
        }
        else
        {
            TerminateLocal(system, terminated);
        }
    }

    private void TerminateLocal(ActorSystem system, Action terminated) => context.Systems.Terminate(system, () => context.Queue.Post(terminated));

    private void StartData(TlsContext tls, Action next, Action<Exception> failed)
    {
        if (!_settings.Has(RoleSet.Data))
        {
            next();
            return;
        }

        _fence = Settings.Cluster.Enabled && Settings.Replication.Fencing ? new WriteFence(context.Machine.Clock) : null;
        context.Claims.Set(Settings.Gateway.Copy, Settings.Replication.MasterName);
        var traffic = new TrafficCounters();
        var inForce = EngineConfiguration.Of(Settings);
        inForce.MachineSecrets = _keeper;
        inForce.MaxClients = OpenFileLimit.FitAtStart(context.Machine.Process, inForce.MaxClients, Log);
        inForce.ReservedConnections = OpenFileLimit.FitReserve(context.Machine.Process, inForce.MaxClients);
        Keyspace = Local.ActorOf(
            KeyspaceActor.Props(Settings, inForce, tls, traffic, BusyScripts, _fence, context.Control.Stop, context.Control.Join)
                .WithDispatcher(ActorSystemConfiguration.KeyspaceDispatcher), KeyspaceName);
        var gateway = _gateway = Local.ActorOf(GatewayActor.Props(Settings.Gateway, inForce, tls, Keyspace, traffic, BusyScripts), "gateway");
        Requests.OpenPort(gateway, "akkakv.gateway", NoteEndPoint(next), failed);
    }

    private void StartRouter(TlsContext tls, Action next, Action<Exception> failed)
    {
        if (!_settings.Has(RoleSet.Gateway))
        {
            next();
            return;
        }

        var maxClients = OpenFileLimit.FitAtStart(
            context.Machine.Process, _settings.Router.MaxClients, Log, socketsPerClient: 1 + Math.Max(1, _settings.Shards.Count));
        Router = Local.ActorOf(
            RouterActor.Props(
                _settings.Router with { MaxClients = maxClients, MemoryBudget = _settings.MemoryBudget }, ApplicationTls!, tls, _settings.HasShards,
                _settings.Cluster.Secret),
            "router");
        Requests.OpenPort(Router, "akkakv.router", NoteEndPoint(next), failed);
    }

    private void StartClusterOrSentinel(TlsContext tls, Action next, Action<Exception> failed)
    {
        if (_cluster is { } cluster)
        {
            _member!.Use(new LocalActors(Keyspace, _fence, Router));
            cluster.Start(NoteEndPoint(next), failed);
        }
        else if (_settings.Has(RoleSet.Sentinel))
        {
            _sentinel = Local.ActorOf(SentinelActor.Props(context.Machine, _settings, tls, new TrafficCounters(), context.Control.Stop), "sentinel");
            Requests.OpenPort(_sentinel, "akkakv.sentinel", NoteEndPoint(next), failed);
        }
        else
        {
            next();
        }
    }

    private Action<IPEndPoint?> NoteEndPoint(Action next) => endPoint =>
    {
        EndPoint ??= endPoint;
        next();
    };

    private (TlsContext Own, TlsContext Applications) LoadTls()
    {
        try
        {
            var own = new TlsContext(_settings.Tls);
            return (own, own.LoadForApplications());
        }
        catch (TlsConfigurationException) when (_settings is { ConfigFile: not null, UsesTls: false })
        {
            // Redis reads its certificates only when it needs them, so unused TLS settings that name missing files must not fail the start.
            var none = new TlsContext(new TlsSettings());
            return (none, none);
        }
        catch (TlsConfigurationException failure)
        {
            throw new NodeStartException($"akkakv.tls.{failure.Setting}: {failure.Message}", failure);
        }
    }
}
