namespace AkkaKv.Node.Cluster;

/// <summary>Decides whether a node leaves its cluster and rejoins, when another node answers that it is not a member of that node's cluster.</summary>
internal static class RejoinPolicy
{
    /// <summary>
    /// How many consecutive "not a member" answers (one per second) a node needs before it rejoins, because news of its join may still be spreading.
    /// </summary>
    private const int AnswersMin = 3;

    /// <summary>How many consecutive "not a member" answers a node needs before it rejoins, when the other node may be about to rejoin instead.</summary>
    private const int AnswersInDoubt = 10;

    /// <summary>How many "not a member" answers a node needs while its own join may not have reached every member. Gossip is slow on a busy machine.</summary>
    private const int AnswersWhileJoining = 30;

    /// <summary>
    /// Whether this node should conclude that it was removed from the cluster, when another member answers that this node is not a member. The other member may
    /// simply not have seen this node join yet.
    /// </summary>
    /// <param name="answers">The number of consecutive "not a member" answers from the other node.</param>
    /// <param name="isUp">Whether every member has seen this node join.</param>
    public static bool WasRemoved(int answers, bool isUp) => answers >= (isUp ? AnswersMin : AnswersWhileJoining);

    /// <summary>
    /// Whether a removed node accepts its removal and rejoins. If not, it removes the other node instead: a side with few sentinels must not force the others
    /// to restart.
    /// </summary>
    /// <param name="own">The cluster as this node still sees it.</param>
    /// <param name="other">The cluster that removed this node.</param>
    public static bool AcceptsRemoval(ClusterRank own, ClusterRank other) => 2 * other.SentinelCount >= own.SentinelCount;

    /// <summary>Whether this node joins the other cluster, when there are two clusters and neither node is a member of the other's.</summary>
    /// <param name="answers">The number of consecutive "not a member" answers from the other node.</param>
    /// <param name="own">The rank of this node's cluster.</param>
    /// <param name="other">The other node's answer, which describes the other cluster.</param>
    public static bool JoinsOtherCluster(int answers, ClusterRank own, OtherClusterNotice other)
    {
        // A node of an earlier version sends no rank, and joins another cluster only when it is alone.
        if (other.Rank is not { } rank)
        {
            return own.MemberCount == 1 && answers >= (other.MemberCount > 1 ? AnswersMin : AnswersInDoubt);
        }

        // A node that has not noticed its removal yet still includes all sentinels in its cluster's rank.
        return own.IsBelow(rank) && answers >= (own.SentinelCount < rank.SentinelCount || own.MemberCount == 1 ? AnswersMin : AnswersInDoubt);
    }
}
