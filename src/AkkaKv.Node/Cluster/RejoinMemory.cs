using AkkaKv.Protocol;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Node.Cluster;

/// <summary>What a node keeps when it rejoins the cluster with a new actor system. Each property has one writer, which has stopped before its successor reads.</summary>
public sealed class RejoinMemory
{
    /// <summary>What the keyspace and the router were last told. A sentinel that lags must not take them back to an older map or master.</summary>
    public ClusterView Shards { get; set; } = ClusterView.Unknown;

    /// <summary>Nodes through which to join if no seed node can be reached.</summary>
    public IReadOnlyList<HostPort> Contacts { get; set; } = [];
}
