using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Settings;

/// <summary>The settings of a router: <c>akkakv.router</c>.</summary>
public sealed record RouterSettings
{
    /// <summary>Addresses to listen on, as <see cref="ListenAddress.ParseAll"/> reads them.</summary>
    public required string Host { get; init; }

    /// <summary>The host announced to other nodes.</summary>
    public string ReachableHost => ListenAddress.FirstHost(Host);

    /// <summary>On a machine of <c>akkakv start</c>, the address that Sentinel and Cluster clients are given. Otherwise null.</summary>
    public HostPort? AdvertisedAddress { get; init; }

    /// <summary>The router's plaintext port. 0 turns it off if <see cref="TlsPort"/> is set, and otherwise lets the system choose a port.</summary>
    public required int Port { get; init; }

    /// <summary>Port to listen on with TLS; 0: none.</summary>
    public int TlsPort { get; init; }

    /// <summary>Whether the sentinels and the master are connected to with TLS.</summary>
    public bool TlsLinks { get; init; }

    /// <summary>The name of the master that the router forwards to, as the sentinels know it.</summary>
    public required string MasterName { get; init; }

    /// <summary>The sentinels to ask for the master's address.</summary>
    public required IReadOnlyList<HostPort> Sentinels { get; init; }

    /// <summary>The maximum number of connected clients.</summary>
    public required int MaxClients { get; init; }

    /// <summary>How long a request waits for a master before it is answered with an error.</summary>
    public required TimeSpan ParkTimeout { get; init; }

    /// <summary>Whether multi-key commands that can be split among shards are, although they could be atomic.</summary>
    public bool SplitsMultiKey { get; init; }

    /// <summary>The limit on one client's waiting request bytes; above it, the router stops reading from that client.</summary>
    public required long ParkBytes { get; init; }

    /// <summary>A client is disconnected if the router buffers more than this many bytes for it.</summary>
    public long ClientBytes { get; init; } = 2L << 30;

    /// <summary>While the router buffers more than this many bytes for all clients together, it disconnects the client with the most.</summary>
    public long MaxBytes { get; init; } = 4L << 30;

    /// <inheritdoc cref="NodeSettings.MemoryBudget"/>
    public MemoryBudget MemoryBudget { get; init; } = new();

    /// <summary>How long a stopping router waits for its clients' requests to finish.</summary>
    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromSeconds(8);

    internal static RouterSettings Read(SettingsReader reader)
    {
        const string At = "akkakv.router";
        return new RouterSettings
        {
            Host = reader.Addresses($"{At}.host"),
            Port = reader.Port($"{At}.port", allowZero: true),
            TlsPort = reader.Port($"{At}.tls-port", allowZero: true),
            TlsLinks = reader.Switch($"{At}.tls-links"),
            MasterName = reader.RequiredText($"{At}.master-name", "the name of a watched master"),
            Sentinels = reader.Endpoints($"{At}.sentinels"),
            MaxClients = reader.Whole($"{At}.max-clients", 1, 1_000_000),
            ParkTimeout = reader.Duration($"{At}.park-timeout", TimeSpan.Zero, TimeSpan.FromHours(1)),
            SplitsMultiKey = reader.Switch($"{At}.split-multi-key"),
            ParkBytes = reader.Bytes($"{At}.park-bytes", 16 << 10, 1L << 30),
            ClientBytes = reader.Bytes($"{At}.client-bytes", 1 << 20, long.MaxValue),
            MaxBytes = reader.Bytes($"{At}.max-bytes", 1 << 20, long.MaxValue),
            DrainTimeout = reader.Duration($"{At}.drain-timeout", TimeSpan.Zero, TimeSpan.FromHours(1)),
        };
    }

    /// <summary>Sets <see cref="AdvertisedAddress"/>. The router shares the machine's address, unless it listens at one of its own.</summary>
    internal RouterSettings AdvertisedIn(ClusterSettings cluster)
    {
        var sharesAddress = Host == cluster.Host || ReachableHost is "0.0.0.0" or "::" or "*" or "::*";
        var address = new HostPort(sharesAddress ? cluster.ReachableHost : ReachableHost, Port != 0 ? Port : TlsPort);
        return cluster.HasRoster && address.Port != 0 ? this with { AdvertisedAddress = address } : this;
    }

    /// <summary>Makes the plain port the TLS port, unless there is one already.</summary>
    internal RouterSettings WithTlsPort(SettingsReader reader)
    {
        if (this is { Port: 0, TlsPort: 0 })
        {
            reader.Report("akkakv.router.port", "expected a port, because akkakv.tls.application-cert-file is set");
        }

        return TlsPort != 0 ? this : this with { Port = 0, TlsPort = Port };
    }
}
