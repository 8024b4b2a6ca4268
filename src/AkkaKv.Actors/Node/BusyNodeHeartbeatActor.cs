using Akka.Actor;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Cluster;
using AkkaKv.DataNode;
using AkkaKv.Network;
using AkkaKv.Sentinel.Host;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Node;

/// <summary>
/// <c>/user/pulse</c>: tells the sentinels that a data node is alive while its keyspace or socket thread is too busy to answer PING, and tells the routers
/// which request is the cause. It sends nothing otherwise.
/// </summary>
internal sealed class BusyNodeHeartbeatActor : LightweightReceiveActor
{
    /// <summary>Stalls shorter than this many milliseconds are not reported to the sentinels: they end before a sentinel notices them.</summary>
    private const long ReportThresholdMs = 100;

    private readonly MachineServices _machine = Context.GetMachine();
    private readonly SentinelMailboxes _sentinels = new(new ActorClusterLinks(Context, Context.Self));
    private readonly KeyspaceQueueDelayMeter _probe;
    private readonly StuckRequestDetector _stuckRequests;
    private readonly GatewaySettings _gateway;
    private readonly long _intervalMs;
    private readonly IActorRef _self = Context.Self;
    private readonly IAdvancedScheduler _scheduler = Context.System.Scheduler.Advanced;
    private volatile bool _isStopped;
    private IDisposable? _subscription;

    public BusyNodeHeartbeatActor(NodeSettings settings, IActorRef keyspace)
    {
        (_gateway, _intervalMs) = (settings.Gateway, (long)settings.Cluster.PulseInterval.TotalMilliseconds);
        _probe = new KeyspaceQueueDelayMeter(keyspace.AsMailbox(), _machine.Workers);
        _stuckRequests = new StuckRequestDetector((long)settings.Sentinel.MasterDefaults.StuckAfter.TotalMilliseconds, _intervalMs);
        Receive<StuckRequestNotice>(notice => Context.SelectSibling(ActorNames.Node).Tell(notice, Self));
        Receive<ClusterMember>(member => _sentinels.Observe(member.Address.ToHostPort(), member.Roles, member.Status));
        Receive<BusyNodeHeartbeat>(_sentinels.TellAll);
    }

    /// <summary>The Akka props that create a <see cref="BusyNodeHeartbeatActor"/>.</summary>
    public static Props Props(NodeSettings settings, IActorRef keyspace) => Akka.Actor.Props.Create(() => new BusyNodeHeartbeatActor(settings, keyspace));

    /// <inheritdoc/>
    protected override void PreStart()
    {
        _subscription = Context.GetMembership().Subscribe(Self);
        ScheduleCheck(_intervalMs);
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _isStopped = true;
        _subscription?.Dispose();
    }

    /// <summary>Checks whether the node is stalled. Runs on the scheduler's thread, so no other thread is woken while the node is responsive.</summary>
    private void CheckStall(long lateMs)
    {
        if (_isStopped)
        {
            return;
        }

        var forMs = Math.Max(_probe.Check(_machine.Clock.MonotonicMs, lateMs), _machine.Network.GetLongestStallMs(_gateway.Copy));
        if (_stuckRequests.Check(_probe.RunningRequest) is { } notice)
        {
            _self.Tell(notice, ActorRefs.NoSender);
        }

        // Check an idle node for stalls less often. That is safe, because a new stall need not be reported until it has lasted for the whole reporting
        // threshold.
        ScheduleCheck(forMs == 0 && _probe.IsIdle ? Math.Max(_intervalMs, ReportThresholdMs) : _intervalMs);
        if (forMs >= ReportThresholdMs && !_probe.HangsOnDisk)
        {
            _self.Tell(new BusyNodeHeartbeat(_gateway.ReachableHost, _gateway.ReachablePort, _probe.RunId, forMs), ActorRefs.NoSender);
        }
    }

    private void ScheduleCheck(long periodMs)
    {
        var now = _machine.Clock.SentinelMs();
        var delayMs = PeriodicWorkAligner.After(now, periodMs) - now;
        _scheduler.ScheduleOnce(TimeSpan.FromMilliseconds(delayMs), () => CheckStall(Math.Max(0, delayMs - _intervalMs)));
    }
}
