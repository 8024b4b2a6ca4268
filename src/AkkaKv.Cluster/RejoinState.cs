using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Cluster;

/// <summary>
/// The state that a node keeps when it rejoins the cluster with a new actor system. Each property is written by one actor, which stops before its replacement
/// in the new system reads the property.
/// </summary>
public sealed class RejoinState
{
    /// <summary>
    /// The cluster view last sent to the keyspace and the router. Keeping it stops a lagging sentinel from reverting them to an older slot map or master.
    /// </summary>
    public ClusterView Shards { get; set; } = ClusterView.Unknown;

    /// <summary>The addresses of other nodes through which this node can rejoin the cluster if no seed node can be reached.</summary>
    public IReadOnlyList<HostPort> Contacts { get; set; } = [];

    /// <summary>Whether this node has left its cluster for another one that answered, and has not joined that yet.</summary>
    public bool IsSwitchingClusters { get; set; }

    /// <summary>The cluster's feature level, as far as this node knows. The transport reads it on its own threads.</summary>
    public int FeatureLevel { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = FeatureLevels.Initial;

    /// <summary>Whether the last notice of a sentinel named another node as the master. A keyspace that is stuck in a script reads it.</summary>
    public bool IsOtherMasterNamed { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }
}
