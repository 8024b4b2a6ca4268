using System.Collections.Immutable;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Identity;

/// <summary>The processes that know this cluster's secret and have another cluster's id, or lack its feature level. Their messages are dropped.</summary>
/// <param name="Addresses">The addresses of the processes that have another cluster's id.</param>
internal sealed record NodesOfOtherClusters(ImmutableHashSet<HostPort> Addresses)
{
    /// <summary>The empty set of processes from other clusters.</summary>
    public static readonly NodesOfOtherClusters None = new([]);

    /// <summary>Whether the process at this address belongs to another cluster.</summary>
    public bool Has(HostPort address) => !Addresses.IsEmpty && Addresses.Contains(address);

    /// <summary>
    /// Returns an updated set of the nodes that belong to other clusters, with the given address added or removed. The original set is not modified.
    /// </summary>
    public NodesOfOtherClusters With(HostPort address, bool isForeign) =>
        Has(address) == isForeign ? this : new(isForeign ? Addresses.Add(address) : Addresses.Remove(address));
}

/// <summary>
/// Carries the node's current cluster id, its persisted slot map version and the known processes of other clusters. The node's actor sends it to the keyspace
/// and the sentinel in the same process.
/// </summary>
/// <param name="ClusterId">The cluster id that this node reports as its own; see <see cref="Slots.ClusterIds"/>.</param>
/// <param name="DurableMapVersion">The version of the slot map on this node's disk.</param>
/// <param name="Foreign">The nodes of other clusters, whose messages must be dropped.</param>
internal sealed record ClusterRecordUpdate(string ClusterId, long DurableMapVersion, NodesOfOtherClusters Foreign)
{
    /// <summary>The feature level on this node's disk.</summary>
    public int FeatureLevel { get; init; } = FeatureLevels.Initial;

    /// <inheritdoc cref="FeatureLevelForecast.IsDue"/>
    public bool? IsLevelDue { get; init; }
}

/// <summary>A sentinel's message to its own node's actor, which announces and stores the feature level.</summary>
/// <param name="Ready">The level for which this sentinel is ready.</param>
/// <param name="Agreed">The level for which all sentinels are ready.</param>
/// <param name="KeepsBack">See <see cref="Cluster.NodeAnnouncement.KeepsLevelBack"/>.</param>
internal sealed record FeatureLevelVote(int Ready, int Agreed, bool KeepsBack);

/// <summary>Tells a node's router the cluster's feature level, and whether it is about to rise.</summary>
internal sealed record FeatureLevelReached(int Level, bool IsDue);
