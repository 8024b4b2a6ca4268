using Akka.Actor;
using Akka.Cluster;

namespace AkkaKv.Actors.Cluster;

/// <summary>
/// Skips most gossip ticks while the cluster is stable: every member is up, reachable, and has seen this node's state. Akka.Cluster gossips at a fixed rate,
/// which must be high for nodes to join quickly. Changes still spread at the full rate. Used on the scheduler's thread.
/// </summary>
internal sealed class GossipThrottle(Akka.Cluster.Cluster cluster)
{
    private ClusterEvent.CurrentClusterState? _lastCheckedState;
    private bool _isSettled;
    private Address[] _addresses = [];

    /// <summary>
    /// Whether a periodic timer has no work now. The timer that marks members unreachable is idle while the failure detector suspects no member. Heartbeats are
    /// never skipped.
    /// </summary>
    public bool IsIdle(ICanTell receiver, TimeSpan interval)
    {
        var settings = cluster.Settings;
        var mayReap = interval == settings.UnreachableNodesReaperInterval;
        if (interval != settings.GossipInterval && interval != settings.LeaderActionsInterval && !mayReap)
        {
            return false;
        }

        if (receiver is not IActorRef { Path: { Name: "daemon", Parent.Name: "core" } })
        {
            return false;
        }

        if (cluster.State is var state && !ReferenceEquals(state, _lastCheckedState))
        {
            (_lastCheckedState, _isSettled, _addresses) = (state, IsSettled(state), [.. state.Members.Select(member => member.Address)]);
        }

        return _isSettled && (!mayReap || Array.TrueForAll(_addresses, cluster.FailureDetector.IsAvailable));
    }

    private static bool IsSettled(ClusterEvent.CurrentClusterState state) =>
        state.Members.Count > 0 && state.Unreachable.Count == 0
            && state.Members.All(member => member.Status == MemberStatus.Up && state.SeenBy.Contains(member.Address));
}
