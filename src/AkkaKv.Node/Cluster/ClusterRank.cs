namespace AkkaKv.Node.Cluster;

/// <summary>Orders two clusters that have found each other. The nodes of the lower one join the higher one.</summary>
/// <param name="SentinelCount">Its sentinels. They count first, because their side is the one that serves.</param>
/// <param name="MemberCount">All of its members.</param>
/// <param name="FirstAddress">The lowest address of a member, which breaks a tie.</param>
public sealed record ClusterRank(int SentinelCount, int MemberCount, string FirstAddress)
{
    /// <summary>Whether this cluster gives way to the other.</summary>
    public bool IsBelow(ClusterRank other) =>
        SentinelCount != other.SentinelCount ? SentinelCount < other.SentinelCount
        : MemberCount != other.MemberCount ? MemberCount < other.MemberCount
        : string.CompareOrdinal(FirstAddress, other.FirstAddress) > 0;
}
