namespace AkkaKv.Actors.Remoting;

/// <summary>Why a node refuses a connection. The numbers are sent between nodes and must never be reused.</summary>
internal enum ConnectionRefusalReason : byte
{
    /// <summary>The peer node does not know the cluster's secret.</summary>
    OtherSecret = 1,

    /// <summary>The node that answered is not the one that the caller addressed.</summary>
    OtherAddress = 3,

    /// <summary>The peer node uses a different version of the handshake protocol.</summary>
    OtherVersion = 6,

    /// <summary>The peer node's TLS certificate is missing or not trusted.</summary>
    OtherAuthority = 7,

    /// <summary>The caller wanted no connection; see <see cref="UnfinishedUpgradeCheck"/>.</summary>
    OnlyAskedLevel = 8,
}

/// <summary>One of two nodes refused the handshake. Only an operator can fix that.</summary>
/// <param name="reason">Why the handshake was refused.</param>
/// <param name="byThisSide">Whether the local node, and not its peer, refused the handshake.</param>
/// <param name="detail">Details of the refusal for the local node's log; null for none.</param>
internal sealed class NodeRefusedException(ConnectionRefusalReason reason, bool byThisSide, string? detail = null)
    : Exception($"association refused by {(byThisSide ? "this" : "the other")} side: {detail ?? Explain(reason)}")
{
    /// <summary>Why the handshake was refused.</summary>
    public ConnectionRefusalReason Reason => reason;

    private static string Explain(ConnectionRefusalReason reason) => reason switch
    {
        ConnectionRefusalReason.OtherSecret => "the secure cookies differ (akkakv.cluster.secret)",
        ConnectionRefusalReason.OtherAddress =>
            "another node answers at that address, or the node is configured with a different name or address (akkakv.cluster.name, "
            + "announce-host, announce-port)",
        ConnectionRefusalReason.OtherVersion => "the two run versions of AkkaKv that cannot be in one cluster",
        ConnectionRefusalReason.OtherAuthority => "the certificate is missing or not trusted (akkakv.tls)",
        _ => $"reason {(byte)reason}",
    };
}
