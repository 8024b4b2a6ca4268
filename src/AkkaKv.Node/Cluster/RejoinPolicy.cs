namespace AkkaKv.Node.Cluster;

/// <summary>Decides whether a node gives up its membership when another node answers that it is not a member there.</summary>
internal static class RejoinPolicy
{
    /// <summary>Answers in a row, one a second, before a node acts: news of a join may still be on its way.</summary>
    private const int AnswersMin = 3;

    /// <summary>Answers needed where the other node may be the one that is about to rejoin.</summary>
    private const int AnswersInDoubt = 10;

    /// <summary>Answers needed while this node's join may not have reached every member. Gossip is slow on a busy machine.</summary>
    private const int AnswersWhileJoining = 30;

    /// <summary>The other node is a member in this node's view: its cluster has removed this node, unless it has not heard of it yet.</summary>
    /// <param name="answers">How often it has answered in a row.</param>
    /// <param name="isUp">Whether every member has seen this node join.</param>
    public static bool WasRemoved(int answers, bool isUp) => answers >= (isUp ? AnswersMin : AnswersWhileJoining);

    /// <summary>Whether a removed node rejoins. If not, it removes the other node in turn: a side with few sentinels must not make the others restart.</summary>
    /// <param name="own">The cluster as this node still sees it.</param>
    /// <param name="other">The cluster that has removed it.</param>
    public static bool AcceptsRemoval(ClusterRank own, ClusterRank other) => 2 * other.SentinelCount >= own.SentinelCount;

    /// <summary>Neither node is a member in the other's view: there are two clusters.</summary>
    /// <param name="answers">How often it has answered in a row.</param>
    /// <param name="own">This node's cluster.</param>
    /// <param name="other">The answer.</param>
    public static bool GivesWay(int answers, ClusterRank own, OtherCluster other)
    {
        // A node of an earlier version tells no rank, and comes over by itself only when it is alone.
        if (other.Rank is not { } rank)
            return own.MemberCount == 1 && answers >= (other.MemberCount > 1 ? AnswersMin : AnswersInDoubt);

        // A removed node that has not noticed yet still counts all sentinels.
        return own.IsBelow(rank) && answers >= (own.SentinelCount < rank.SentinelCount || own.MemberCount == 1 ? AnswersMin : AnswersInDoubt);
    }
}
