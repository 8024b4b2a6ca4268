namespace AkkaKv.Cluster;

/// <summary>Decides whether a node leaves its cluster and rejoins, when another node answers that it is not a member of that node's cluster.</summary>
internal static class RejoinPolicy
{
    /// <summary>
    /// How many consecutive "not a member" answers (one per second) a node must get before it leaves the cluster and rejoins. One is not enough, because other
    /// members may not have heard of its join yet.
    /// </summary>
    private const int AnswersMin = 3;

    /// <summary>
    /// How many consecutive "not a member" answers a node must get before it leaves its cluster to join the other node's, when the other node may be about to
    /// switch clusters instead.
    /// </summary>
    private const int AnswersIfPeerMaySwitch = 10;

    /// <summary>
    /// How many "not a member" answers a newly joined node must get before it concludes that it was removed. The number is high because not every member may
    /// have heard of the join yet, and gossip is slow on a busy machine.
    /// </summary>
    private const int AnswersWhileJoining = 30;

    /// <summary>
    /// Whether this node should conclude that it was removed from the cluster, when another member answers that this node is not a member. The other member may
    /// simply not have seen this node join yet.
    /// </summary>
    /// <param name="answers">The number of consecutive "not a member" answers from the other node.</param>
    /// <param name="isUp">Whether every member has seen this node join.</param>
    public static bool WasRemoved(int answers, bool isUp) => answers >= (isUp ? AnswersMin : AnswersWhileJoining);

    /// <summary>
    /// Whether a node that was removed from the cluster accepts the removal and rejoins. It refuses if the side that removed it has fewer than half as many
    /// sentinels as its own side, so that a small partition cannot force the rest of the cluster to restart. It then removes the node that reported the removal
    /// instead.
    /// </summary>
    /// <param name="own">The cluster as this node still sees it.</param>
    /// <param name="other">The cluster that removed this node.</param>
    public static bool AcceptsRemoval(ClusterMergePriority own, ClusterMergePriority other) => 2 * other.SentinelCount >= own.SentinelCount;

    /// <summary>Whether this node joins the other cluster, when there are two clusters and neither node is a member of the other's.</summary>
    /// <param name="answers">The number of consecutive "not a member" answers from the other node.</param>
    /// <param name="own">The priority of this node's cluster; of two clusters, the one with the lower priority joins the other.</param>
    /// <param name="rank">The priority of the other node's cluster.</param>
    public static bool JoinsOtherCluster(int answers, ClusterMergePriority own, ClusterMergePriority rank)
    {
        // Wait for a larger number of "not a member" answers before switching clusters, unless this node is alone or its cluster has fewer sentinels. The
        // sentinel counts can mislead: a node that was removed and has not noticed yet still counts all sentinels as members of its cluster.
        return own.IsBelow(rank) && answers >= (own.SentinelCount < rank.SentinelCount || own.MemberCount == 1 ? AnswersMin : AnswersIfPeerMaySwitch);
    }
}
