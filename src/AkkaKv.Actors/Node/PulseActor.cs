using Akka.Actor;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Node;
using AkkaKv.Node.Cluster;
using AkkaKv.Node.DataNode;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Node;

/// <summary>
/// <c>/user/pulse</c>: answers for a data node's life while its keyspace, or the thread that serves its sockets, is too busy to answer PING. It tells the sentinels directly, and says nothing
/// while all is well.
/// </summary>
internal sealed class PulseActor : HandlerActor
{
    /// <summary>What takes less is over before a sentinel misses anything.</summary>
    private const long WorthSayingMs = 100;

    private readonly Machine _machine = Context.GetMachine();
    private readonly SentinelVoices _sentinels = new(new ActorClusterLinks(Context, Context.Self));
    private readonly KeyspaceProbe _probe;
    private readonly GatewaySettings _gateway;
    private readonly TimeSpan _interval;
    private ICancelable? _looking;
    private IDisposable? _subscription;

    public PulseActor(NodeSettings settings, IActorRef keyspace)
    {
        (_gateway, _interval) = (settings.Gateway, settings.Cluster.PulseInterval);
        _probe = new KeyspaceProbe(keyspace.AsMailbox(), _machine.Workers);
        Receive<ClusterMember>(member => _sentinels.Observe(member.Address.ToHostPort(), member.Roles, member.Status));
        Receive<KeyspaceAtWork>(_sentinels.TellAll);
    }

    /// <summary>How to make one.</summary>
    public static Props Props(NodeSettings settings, IActorRef keyspace) => Akka.Actor.Props.Create(() => new PulseActor(settings, keyspace));

    /// <inheritdoc/>
    protected override void PreStart()
    {
        _subscription = Context.GetMembership().Subscribe(Self);
        var self = Self;
        _looking = Context.System.Scheduler.Advanced.ScheduleRepeatedlyCancelable(_interval, _interval, () => Look(self));
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _looking?.Cancel();
        _subscription?.Dispose();
    }

    /// <summary>On the scheduler's thread: while all is well nobody is woken to see that.</summary>
    private void Look(IActorRef self)
    {
        var forMs = Math.Max(_probe.Look(_machine.Clock.MonotonicMs), _machine.Network.LongestStallMs);
        if (forMs >= WorthSayingMs)
            self.Tell(new KeyspaceAtWork(_gateway.ReachableHost, _gateway.ReachablePort, _probe.RunId, forMs), ActorRefs.NoSender);
    }
}
