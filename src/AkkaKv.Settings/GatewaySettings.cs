using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Settings;

/// <summary>
/// The settings of a data node's RESP port and Unix socket (<c>akkakv.gateway</c>): the addresses, and the values that no single entry of the
/// <see cref="Setting"/> table describes.
/// </summary>
public sealed record GatewaySettings
{
    /// <summary>Addresses to listen on, as <see cref="ListenAddress.ParseAll"/> reads them.</summary>
    public required string Host { get; init; }

    /// <summary>Port to listen on; 0 lets the system choose, or, with a <see cref="TlsPort"/> or a <see cref="UnixSocket"/>, there is none.</summary>
    public required int Port { get; init; }

    /// <summary>Port to listen on with TLS; 0: none.</summary>
    public int TlsPort { get; init; }

    /// <summary>The Unix socket to listen on; null: none.</summary>
    public UnixSocketSettings? UnixSocket { get; init; }

    /// <summary>Whether the data node can be reached by TCP, with or without TLS.</summary>
    public bool HasTcpPort => Port != 0 || TlsPort != 0 || UnixSocket is null;

    /// <summary>Whether the other nodes connect to the <see cref="TlsPort"/>, because replication uses TLS.</summary>
    public bool AnnouncesTlsPort { get; init; }

    /// <summary>The host announced to other nodes and clients; empty: the first of <see cref="Host"/>.</summary>
    public required string AnnounceHost { get; init; }

    /// <summary>The port announced to other nodes and clients; 0: <see cref="Port"/>.</summary>
    public required int AnnouncePort { get; init; }

    /// <summary>The host at which other nodes and clients reach the data node.</summary>
    public string ReachableHost => AnnounceHost.Length > 0 ? AnnounceHost : ListenAddress.FirstHost(Host);

    /// <summary>The port at which other nodes and clients reach the data node; 0 while the system's choice is not known.</summary>
    public int ReachablePort => AnnouncePort != 0 ? AnnouncePort : TlsPort != 0 && (AnnouncesTlsPort || Port == 0) ? TlsPort : Port;

    /// <summary>The number of the data node among the shard copies of its machine; 0 for the first, and for any other kind of node.</summary>
    public int Copy => CopyPorts.CopyOf(ReachablePort);

    /// <summary>The default user's password as it is configured. CONFIG SET does not change it.</summary>
    public required RotatingSecret Password { get; init; }

    /// <summary>The ACL users that exist at startup, as lines of "user NAME rules".</summary>
    public required string UserLines { get; init; }

    /// <summary>The passwords of users that have a <c>password-file</c>, by name. They are not in <see cref="UserLines"/>.</summary>
    public required IReadOnlyDictionary<string, RotatingSecret> UserPasswords { get; init; }

    /// <summary>The command table with the names that clients must use, after rename-command is applied.</summary>
    public CommandTable Commands { get; init; } = CommandTable.Default;

    /// <summary>The output buffer limit for normal clients (client-output-buffer-limit normal).</summary>
    public required OutputBufferLimit NormalOutput { get; init; }

    /// <summary>The output buffer limit for replicas (client-output-buffer-limit replica).</summary>
    public required OutputBufferLimit ReplicaOutput { get; init; }

    /// <summary>The output buffer limit for subscribers (client-output-buffer-limit pubsub).</summary>
    public required OutputBufferLimit PubSubOutput { get; init; }

    /// <summary>The settings of another shard copy behind the same ports.</summary>
    internal GatewaySettings ForCopy(int copy) => this with
    {
        Port = Port == 0 ? 0 : CopyPorts.Of(Port, copy),
        TlsPort = TlsPort == 0 ? 0 : CopyPorts.Of(TlsPort, copy),
        AnnouncePort = AnnouncePort == 0 ? 0 : CopyPorts.Of(AnnouncePort, copy),
        UnixSocket = null,
    };

    internal static GatewaySettings Read(SettingsReader reader)
    {
        const string At = "akkakv.gateway";
        var (unixSocket, permissions,
            group) = (reader.Get(Setting.UnixSocket), (UnixFileMode)reader.Get(Setting.UnixSocketPermissions), reader.Get(Setting.UnixSocketGroup));
        reader.ReadRowsThrough(Setting.TlsPort);
        var (announceHost, announcePort) = (reader.Text($"{At}.announce-host"), reader.Port($"{At}.announce-port", allowZero: true));
        reader.ReadRowsThrough(Setting.AclFile);
        string users = GatewayUsers.Read(reader, At);
        reader.ReadRowsThrough(Setting.ProtectedConfigs);
        CommandTable commands = RenamedCommands.Read(reader, $"{At}.rename-commands");
        reader.ReadRowsThrough(Setting.QueryBufferLimit);
        return new GatewaySettings
        {
            Host = reader.Get(Setting.Bind),
            Port = reader.Get(Setting.Port),
            TlsPort = reader.Get(Setting.TlsPort),
            UnixSocket = unixSocket.Length == 0 ? null : new UnixSocketSettings(unixSocket, permissions) { Group = group },
            AnnounceHost = announceHost,
            AnnouncePort = announcePort,
            Password = reader.Secrets.Read($"{At}.password"),
            UserLines = users,
            UserPasswords = GatewayUsers.ReadPasswords(reader, At),
            Commands = commands,
            NormalOutput = OutputBufferLimit.Read(reader, $"{At}.output-buffer-limit.normal"),
            ReplicaOutput = OutputBufferLimit.Read(reader, $"{At}.output-buffer-limit.replica"),
            PubSubOutput = OutputBufferLimit.Read(reader, $"{At}.output-buffer-limit.pubsub"),
        };
    }
}

/// <summary>The limit on unsent replies at which a client is disconnected, as in Redis's client-output-buffer-limit.</summary>
/// <param name="HardBytes">A client with more unsent reply bytes than this is disconnected at once; 0: no limit.</param>
/// <param name="SoftBytes">A client with more unsent reply bytes than this for <paramref name="SoftTime"/> is disconnected; 0: no limit.</param>
/// <param name="SoftTime">How long the soft limit may be exceeded.</param>
public sealed record OutputBufferLimit(long HardBytes, long SoftBytes, TimeSpan SoftTime)
{
    internal static OutputBufferLimit Read(SettingsReader reader, string at) => new(
        reader.Bytes($"{at}.hard", 0, long.MaxValue),
        reader.Bytes($"{at}.soft", 0, long.MaxValue),
        reader.Duration($"{at}.soft-time", TimeSpan.Zero, TimeSpan.FromSeconds(int.MaxValue)));
}
