namespace AkkaKv.Commands.Parameters;

/// <summary>The values of <c>cluster-preferred-endpoint-type</c>.</summary>
public enum ClusterEndpointType
{
    /// <summary>The host that a node announces.</summary>
    Ip,

    /// <summary>Its <c>cluster-announce-hostname</c>, if it has one.</summary>
    Hostname,

    /// <summary>No host: the client uses the host that it is connected to, with the reported port.</summary>
    Unknown,
}
