using AkkaKv.Definitions.Parameters;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Identity;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Replication;
using AkkaKv.Settings;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// How this node connects to a master and introduces itself there. Used only inside the keyspace actor, except <see cref="OutgoingTls"/> and
/// <see cref="Credentials"/>.
/// </summary>
internal sealed class MasterConnectOptions(NodeSettings settings, ServerSettings inForce, TlsContext tls, ClusterIdConnectionFilter guard, IRandomSource random)
{
    private GatewaySettings _gateway = settings.Gateway;

    /// <summary>The master that the configuration names; null: none.</summary>
    public HostPort? ConfiguredMaster { get; } = settings.Replication.ReplicaOf;

    /// <summary>
    /// The master that an operator has told this node to replicate from. It may belong to another cluster, for example when data is copied between clusters.
    /// </summary>
    public (string Host, int Port)? ChosenByOperator { get; set; }

    /// <summary>The certificates for connections to other servers (tls-replication); null: no TLS.</summary>
    public TlsContext? OutgoingTls => inForce.Get(Setting.TlsReplication) ? tls : null;

    /// <summary>The certificates for a connection to a port that is known to have TLS.</summary>
    public TlsContext Tls => tls;

    /// <summary>How this node logs in to other nodes.</summary>
    public Credentials Credentials => new(
        inForce.Get(Setting.MasterUser), settings.IsFromFile(settings.Replication.MasterPassword)
            ? settings.Replication.MasterPassword.Value
            : new CurrentAndPreviousSecret(inForce.Get(Setting.MasterPassword)))
    {
        ClusterSecret = inForce.ClusterSecret.Value,
    };

    /// <summary>Turns TLS on or off for new connections. Returns why it cannot, or null.</summary>
    public string? UseTls(bool isOn)
    {
        if (isOn && !tls.Settings.HasAuthorities)
        {
            return "Unable to update TLS configuration: no authority is given that the master could be verified by (tls-ca-cert-file)";
        }

        _gateway = _gateway with { AnnouncesTlsPort = isOn };
        return null;
    }

    /// <summary>Builds the settings for a new replication connection to the given master, which replaces the previous connection.</summary>
    public UpstreamSettings BeginLink(string host, int port, TakeoverRequest takeover)
    {
        if (ChosenByOperator != (host, port))
        {
            ChosenByOperator = null;
        }

        return WithIdentity(new UpstreamSettings(
            host,
            port,
            _gateway.ReachablePort,
            TimeoutMs: (long)inForce.Get(Setting.ReplTimeout).TotalMilliseconds,
            RetrySpread: random.NextDouble() / 2,
            Takeover: takeover));
    }

    /// <summary>
    /// Returns the settings for a connection to a master with this replica's details added: credentials, source address, cluster id, and the address that it
    /// announces.
    /// </summary>
    public UpstreamSettings WithIdentity(UpstreamSettings link) => link.With(Credentials) with
    {
        ClusterId = ChosenByOperator is null ? guard.ClusterId : "",
        SourceAddress = inForce.Get(Setting.SourceAddress),
        ListeningPort = inForce.Get(Setting.ReplicaAnnouncePort) is not 0 and var port ? port : _gateway.ReachablePort,
        AnnouncedAddress = inForce.Get(Setting.ReplicaAnnounceHost) is { Length: > 0 } host ? host : _gateway.AnnounceHost,
    };
}
