using Akka.Actor;
using Akka.Cluster;

namespace AkkaKv.Actors.Cluster;

/// <summary>
/// Akka.Cluster gossips at one rate, which must be high for a node to join quickly. This skips most of those ticks while there is nothing to tell: every member is up, reachable, and
/// has seen this node's state. A node with news is not in that state, so news spread as fast as ever. Used on the scheduler's thread.
/// </summary>
internal sealed class GossipPace(Akka.Cluster.Cluster cluster)
{
    private ClusterEvent.CurrentClusterState? _judged;
    private bool _isSettled;
    private Address[] _addresses = [];

    /// <summary>Whether a periodic timer has nothing to do now. The one that marks members unreachable has none while the failure detector misses nobody. Heartbeats always leave.</summary>
    public bool IsIdle(ICanTell receiver, TimeSpan interval)
    {
        var settings = cluster.Settings;
        var mayReap = interval == settings.UnreachableNodesReaperInterval;
        if (interval != settings.GossipInterval && interval != settings.LeaderActionsInterval && !mayReap)
            return false;
        if (receiver is not IActorRef { Path: { Name: "daemon", Parent.Name: "core" } })
            return false;
        if (cluster.State is var state && !ReferenceEquals(state, _judged))
            (_judged, _isSettled, _addresses) = (state, IsSettled(state), [.. state.Members.Select(member => member.Address)]);
        return _isSettled && (!mayReap || Array.TrueForAll(_addresses, cluster.FailureDetector.IsAvailable));
    }

    private static bool IsSettled(ClusterEvent.CurrentClusterState state) =>
        state.Members.Count > 0 && state.Unreachable.Count == 0 && state.Members.All(member => member.Status == MemberStatus.Up && state.SeenBy.Contains(member.Address));
}
