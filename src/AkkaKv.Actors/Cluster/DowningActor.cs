using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Cluster;

namespace AkkaKv.Actors.Cluster;

/// <summary>
/// <c>/user/downing</c>: passes the cluster membership to the <see cref="DowningPolicy"/>. On Akka's leader node (each side of a partition has one), it marks
/// as down the members that the policy selects.
/// </summary>
/// <remarks>
/// If a node receives gossip from a member that is marked unreachable, that member is alive and some link to it works. Akka does not always pass this proof of
/// life to a leader without its own link to the member, so every node that has the proof reports it to the leaders.
/// </remarks>
internal sealed class DowningActor : LightweightReceiveActor
{
    private const long CheckIntervalMs = 500;

    /// <summary>For how many milliseconds the downing actor trusts another node's report that it can reach a member.</summary>
    private const long ReportValidMs = 2_000;

    private readonly ILoggingAdapter _log = Context.GetActorLog();
    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(Context.System);
    private readonly DowningPolicy _policy = new(
        (long)Context.System.Settings.Config.GetTimeSpan("akka.cluster.split-brain-resolver.stable-after").TotalMilliseconds);
    private readonly Dictionary<int, long> _reportedAt = [];
    private long _checkedAt = Environment.TickCount64;
    private volatile bool _sawUnreachable;
    private ICancelable? _checkTimer;

    /// <summary>Creates the actor that downs unreachable cluster members.</summary>
    public DowningActor()
    {
        Receive<ReachabilityCheckTick>(_ => OnCheck());
        Receive<ReachableMembersReport>(OnReached);
    }

    /// <inheritdoc/>
    protected override void PreStart()
    {
        var (self, interval) = (Self, TimeSpan.FromMilliseconds(CheckIntervalMs));

        // Reachability is checked on the scheduler's thread, so the downing actor is not woken while all members are reachable. The actor is woken once more
        // after the last member becomes reachable again, to reset the downing policy's timers.
        _checkTimer = Context.System.Scheduler.Advanced.ScheduleRepeatedlyCancelable(interval, interval, () =>
        {
            if (_sawUnreachable || _cluster.State.Unreachable.Count > 0)
            {
                self.Tell(ReachabilityCheckTick.Instance, ActorRefs.NoSender);
            }
        });
    }

    /// <inheritdoc/>
    protected override void PostStop() => _checkTimer?.Cancel();

    private void OnCheck()
    {
        // Cap the elapsed time, so that a pause of this process does not count towards downing a member: the process could not receive messages while paused.
        var now = Environment.TickCount64;
        var elapsedMs = Math.Min(now - _checkedAt, 2 * CheckIntervalMs);
        _checkedAt = now;

        foreach (var (uid, _) in _reportedAt.Where(report => now - report.Value > ReportValidMs).ToList())
        {
            _reportedAt.Remove(uid);
        }

        var state = _cluster.State;
        _sawUnreachable = state.Unreachable.Count > 0;
        ReportReached(state);

        // Only the Akka cluster leader decides which members to down, because only leaders get the reachability reports. Other nodes pass an empty member list,
        // so that the downing timers start from zero when a node becomes leader.
        var decides = state.Unreachable.Count > 0 && _cluster.SelfAddress.Equals(state.Leader);
        foreach (var address in _policy.SelectMembersToDown(decides ? Describe(state) : [], elapsedMs))
        {
            _log.Info("No member reaches node {0}: it is removed from the membership, and joins again when it is back", address);
            _cluster.Down(Address.Parse(address));
        }
    }

    private void OnReached(ReachableMembersReport reached)
    {
        foreach (var uid in reached.Uids)
        {
            _reportedAt[uid] = Environment.TickCount64;
        }
    }

    /// <summary>
    /// Reports to the Akka cluster leader which members are alive although marked unreachable. The leader is the first reachable member in sort order.
    /// Unreachable members that sort before it get the report too, because each of them considers itself reachable and therefore the leader.
    /// </summary>
    private void ReportReached(ClusterEvent.CurrentClusterState state)
    {
        List<int> uids = [.. state.Unreachable.Where(member => HasSeenGossip(member, state)).Select(member => member.UniqueAddress.Uid)];
        if (uids.Count == 0)
        {
            return;
        }

        foreach (var member in state.Members.Where(member => member.Status is MemberStatus.Up or MemberStatus.Leaving))
        {
            if (!member.Address.Equals(_cluster.SelfAddress))
            {
                Context.ActorSelection(new RootActorPath(member.Address) / "user" / Self.Path.Name).Tell(new ReachableMembersReport(uids), Self);
            }

            if (!state.Unreachable.Contains(member))
            {
                return;
            }
        }
    }

    private bool HasSeenGossip(Member member, ClusterEvent.CurrentClusterState state) =>
        state.SeenBy.Contains(member.Address) || member.Address.Equals(_cluster.SelfAddress);

    private List<GossipMemberState> Describe(ClusterEvent.CurrentClusterState state) =>
    [
        .. state.Members.Where(member => member.Status is not (MemberStatus.Down or MemberStatus.Exiting)).Select(member => new GossipMemberState(
            member.Address.ToString(),
            member.HasRole(RoleNames.Sentinel),
            state.Unreachable.Contains(member),
            HasSeenGossip(member, state) || _reportedAt.ContainsKey(member.UniqueAddress.Uid))),
    ];

    private sealed class ReachabilityCheckTick
    {
        public static readonly ReachabilityCheckTick Instance = new();
    }
}
