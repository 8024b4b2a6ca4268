using Akka;
using Akka.Actor;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Cluster;
using AkkaKv.DataNode.Durability;
using AkkaKv.DataNode.Fencing;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Fencing;

/// <summary>
/// <c>/user/lease</c>: runs the <see cref="WriteLeaseRenewer"/> apart from the keyspace, so that a long command does not cost a master its lease.
/// </summary>
internal sealed class LeaseActor : LightweightReceiveActor, IWithTimers
{
    private readonly IActorRef _self = Context.Self;
    private readonly WriteFence _fence;
    private readonly SentinelMailboxes _sentinels;
    private readonly WriteLeaseRenewer _renewer;
    private IDisposable? _subscription;

    public LeaseActor(NodeSettings settings, WriteFence fence)
    {
        var turns = new ActorWorkScheduler(Self, Timers);
        _fence = fence;
        _sentinels = new SentinelMailboxes(new ActorClusterLinks(Context, Self));
        _renewer = new WriteLeaseRenewer(settings, fence, _sentinels, turns, Context.GetMachine(), Context.GetActorLog().AsLog());
        Receive<ActorWorkScheduler.ScheduledActorWork>(turns.Run);
        Receive<LeaseGrant>(_renewer.OnGrant);
        Receive<ClusterMember>(OnMember);
        Receive<FenceRequest>(OnFenceRequest);
        Receive<StartHandoverRequest>(_ => OnHandOver(Sender));
    }

    /// <summary>
    /// The requests that the write fence, which blocks a master's writes when it has no lease, sends to the lease actor. They are actor messages rather than
    /// scheduled callbacks, because they must survive a restart of the actor.
    /// </summary>
    private enum FenceRequest
    {
        RoleChanged,
        Establish,
        MakeRoom,
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The Akka props that create a <see cref="LeaseActor"/>.</summary>
    public static Props Props(NodeSettings settings, WriteFence fence) =>
        Akka.Actor.Props.Create(() => new LeaseActor(settings, fence)).WithDispatcher(ActorSystemConfiguration.MonitorDispatcher);

    /// <inheritdoc/>
    protected override void PreStart()
    {
        _subscription = Context.GetMembership().Subscribe(Self);
        _fence.TermChanged += PostRoleChanged;
        _fence.EstablishRequested += PostEstablish;
        _fence.ReplacementRequested += PostReplacementRequested;
        _renewer.Start();
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _fence.TermChanged -= PostRoleChanged;
        _fence.EstablishRequested -= PostEstablish;
        _fence.ReplacementRequested -= PostReplacementRequested;
        _renewer.Stop();
        _subscription?.Dispose();
    }

    private void PostRoleChanged() => _self.Tell(FenceRequest.RoleChanged, ActorRefs.NoSender);

    private void PostEstablish() => _self.Tell(FenceRequest.Establish, ActorRefs.NoSender);

    private void PostReplacementRequested() => _self.Tell(FenceRequest.MakeRoom, ActorRefs.NoSender);

    private void OnMember(ClusterMember member)
    {
        if (_sentinels.Observe(member.Address.ToHostPort(), member.Roles, member.Status))
        {
            _renewer.OnSentinelFound();
        }
    }

    private void OnFenceRequest(FenceRequest request)
    {
        if (request == FenceRequest.RoleChanged)
        {
            _renewer.OnRoleChanged();
        }
        else if (request == FenceRequest.Establish)
        {
            _renewer.Establish();
        }
        else
        {
            _renewer.RequestReplacement();
        }
    }

    private void OnHandOver(IActorRef asker) => _renewer.HandOver(() => asker.Tell(Done.Instance));
}
