namespace AkkaKv.Cluster;

/// <summary>Ranks two clusters that have discovered each other. The nodes of the lower-ranked cluster join the other.</summary>
/// <param name="SentinelCount">
/// The number of sentinels in the cluster. It is compared first when two clusters are ranked, because the cluster with the sentinels is the one that serves
/// clients.
/// </param>
/// <param name="MemberCount">The number of members in the cluster.</param>
/// <param name="FirstAddress">The lowest member address in the cluster, used as the tie-breaker when two clusters are ranked.</param>
public sealed record ClusterMergePriority(int SentinelCount, int MemberCount, string FirstAddress)
{
    /// <summary>Whether this cluster has a lower merge priority than <paramref name="other"/>, so that its nodes must join that cluster.</summary>
    public bool IsBelow(ClusterMergePriority other) =>
        SentinelCount != other.SentinelCount ? SentinelCount < other.SentinelCount
        : MemberCount != other.MemberCount ? MemberCount < other.MemberCount
        : string.CompareOrdinal(FirstAddress, other.FirstAddress) > 0;
}
