using Akka;
using Akka.Actor;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Actors.Operations;
using AkkaKv.Cluster;
using AkkaKv.Cluster.Machines;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Identity;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Router.Host;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Actors.Router;

/// <summary>
/// <c>/user/router</c>: offers one stable port to clients that do not support Sentinel. It forwards each client to the master that the sentinels name, and
/// moves the clients to the new master after a failover.
/// </summary>
public sealed class RouterActor : LightweightReceiveActor, IWithTimers
{
    private readonly RouterCore _router;
    private readonly string _masterName;

    /// <summary>Creates a router that opens its port when it receives <see cref="OpenPortsRequest"/>.</summary>
    /// <param name="settings">The router's settings.</param>
    /// <param name="tls">The TLS certificates of the router's port.</param>
    /// <param name="linkTls">The TLS certificates of its connections to masters.</param>
    /// <param name="hasShards">Whether the keys are sharded over several masters, which the node learns from the cluster.</param>
    /// <param name="secret">The cluster's secret; empty if it has none.</param>
    public RouterActor(RouterSettings settings, TlsContext tls, TlsContext linkTls, bool hasShards, RotatingSecret secret)
    {
        _masterName = settings.MasterName;
        _router = new RouterCore(
            settings, tls, linkTls, hasShards, secret, Context.GetMachine(), Self.AsMailbox(), Context.GetActorLog().AsLog(), StatusCollector.Of(Context));
        Receive<MasterChanged>(_router.OnMasterChanged);
        Receive<FeatureLevelReached>(_router.OnFeatureLevel);
        Receive<ClusterView>(_router.OnShards);
        Receive<MasterAddressComparisonResult>(_router.OnHostsCompared);
        Receive<UpcomingHandoverAnnouncement>(_router.OnMasterLeaves);
        Receive<StuckRequestNotice>(_router.OnStuckRequest);
        Receive<RouterCheck>(check => _router.OnCheck(check, Sender.AsMailbox()));
        Receive<OnDemandTimer>(OnTick);
        Receive<StartOnDemandTimer>(wanted => Timers.StartPeriodicTimer(wanted.Ticker, wanted.Ticker, wanted.Ticker.Interval));
        Receive<OpenPortsRequest>(_ => OnListen());
        Receive<DrainRouter>(_ => OnDrain(Sender));
        Receive<DescribeRouter>(_ => Sender.Tell(_router.Describe()));
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    private protected override bool SurvivesExceptions => true;

    /// <summary>The Akka props that create a <see cref="RouterActor"/>; see its constructor.</summary>
    public static Props Props(RouterSettings settings, TlsContext tls, TlsContext linkTls, bool hasShards, RotatingSecret secret) =>
        Akka.Actor.Props.Create(() => new RouterActor(settings, tls, linkTls, hasShards, secret));

    /// <inheritdoc/>
    protected override void PreStart()
    {
        foreach (var sentinel in _router.Sentinels)
        {
            Context.ActorOf(SentinelLinkActor.Props(sentinel, _masterName, _router.LinkTls), $"sentinel-{sentinel.Host}-{sentinel.Port}");
        }
    }

    /// <inheritdoc/>
    protected override void PostStop() => _router.Close();

    private void OnListen()
    {
        try
        {
            Sender.Tell(_router.Open());
        }
        catch (PortOpenFailedException e)
        {
            Sender.Tell(new Status.Failure(e));
        }
    }

    private void OnDrain(IActorRef asker) => _router.Drain(() => asker.Tell(Done.Instance, ActorRefs.NoSender));

    private void OnTick(OnDemandTimer ticker)
    {
        if (!ticker.Tick())
        {
            Timers.Cancel(ticker);
        }
    }
}

/// <summary>
/// Tells a router to stop taking requests and to close each client's connection once its pending requests are answered. The router replies with
/// <see cref="Done"/> when it has finished or the drain timeout has expired.
/// </summary>
internal sealed class DrainRouter
{
    public static readonly DrainRouter Instance = new();
}
