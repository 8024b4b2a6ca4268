using Akka.Actor;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Cluster;
using AkkaKv.DataNode.Placement;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Node;

/// <summary>
/// The actor <c>/user/place</c>, which runs a data node's <see cref="ShardAssignment"/> and <see cref="LeavePermissionRequester"/> when the sentinels assign
/// nodes to shards.
/// </summary>
internal sealed class ShardAssignmentActor : LightweightReceiveActor, IWithTimers
{
    private readonly LeavePermissionRequester _departure;
    private IDisposable? _subscription;

    public ShardAssignmentActor(NodeSettings settings, AutoShardSettings shards, IActorRef keyspace, ShardClaims claims, Action<ShardAssignmentChange> changed)
    {
        var turns = new ActorWorkScheduler(Self, Timers);
        var links = new ActorClusterLinks(Context, Self);
        var sentinels = new SentinelMailboxes(links);
        _departure = new LeavePermissionRequester(
            settings, shards.LeaveTimeout, sentinels, links, keyspace.AsMailbox(Self), turns, Context.GetMachine(), Context.GetActorLog().AsLog());
        var assignment = new ShardAssignment(settings, _departure, keyspace.AsMailbox(Self), claims, turns, changed);
        Receive<ActorWorkScheduler.ScheduledActorWork>(turns.Run);
        Receive<ClusterMember>(member => sentinels.Observe(member.Address.ToHostPort(), member.Roles, member.Status));

        // Pass the shard assignment to NodeActor, because only it knows the cluster id. It drops an assignment from another cluster, and sends a valid one back
        // as VerifiedShardAssignment.
        Receive<ShardAssignmentNotice>(told => Context.SelectSibling(ActorNames.Node).Tell(told, Sender));
        Receive<VerifiedShardAssignment>(told => assignment.OnNotice(told.Assignment));
        Receive<ManualShardAssignment>(assignment.OnManualAssignment);
        Receive<ReleaseAssignmentResult>(assignment.OnReleased);
        Receive<AwaitLeavePermission>(ask => _departure.Begin(ask, Sender.AsMailbox(Self)));
        Receive<ShutdownPermissionRequest>(asked => _departure.OnAskedByDataNode(asked, Sender.AsMailbox(Self)));
        Receive<ShutdownPermissionResponse>(OnAnswered);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The Akka props that create the actor that handles the node's shard assignment.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="shards">The settings for automatically assigned shards.</param>
    /// <param name="keyspace">The node's keyspace.</param>
    /// <param name="claims">The shards of the machine's copies.</param>
    /// <param name="changed">Restarts the data node with its new shard assignment.</param>
    public static Props Props(NodeSettings settings, AutoShardSettings shards, IActorRef keyspace, ShardClaims claims, Action<ShardAssignmentChange> changed) =>
        Akka.Actor.Props.Create(() => new ShardAssignmentActor(settings, shards, keyspace, claims, changed));

    /// <inheritdoc/>
    protected override void PreStart() => _subscription = Context.GetMembership().Subscribe(Self);

    /// <inheritdoc/>
    protected override void PostStop() => _subscription?.Dispose();

    private void OnAnswered(ShutdownPermissionResponse answer)
    {
        if (Sender.Path.Name == ActorNames.Assignment)
        {
            _departure.OnDataNodeAnswered();
        }
        else
        {
            _departure.OnSentinelAnswered(answer.Verdict);
        }
    }
}
