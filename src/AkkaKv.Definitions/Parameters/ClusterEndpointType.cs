namespace AkkaKv.Definitions.Parameters;

/// <summary>The values of <c>cluster-preferred-endpoint-type</c>.</summary>
public enum ClusterEndpointType
{
    /// <summary>Cluster clients get the host address that a node announces.</summary>
    Ip,

    /// <summary>Cluster clients get a node's <c>cluster-announce-hostname</c>, if the node has one.</summary>
    Hostname,

    /// <summary>Cluster clients are given only a node's port, and combine it with the host that they are already connected to.</summary>
    Unknown,
}
