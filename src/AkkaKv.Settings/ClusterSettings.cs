using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Settings;

/// <summary>The cluster of AkkaKv processes: <c>akkakv.cluster</c>.</summary>
public sealed record ClusterSettings
{
    /// <summary>The shortest secret that is accepted, in characters.</summary>
    public const int SecretLengthMin = 8;

    /// <summary>The cluster's name; the name of every actor system in it.</summary>
    public required string Name { get; init; }

    /// <summary>The address that Akka remoting listens on.</summary>
    public required string Host { get; init; }

    /// <summary>The port on which Akka remoting listens; 0 if this process joins no cluster.</summary>
    public required int Port { get; init; }

    /// <summary>The host that other nodes connect to; empty: <see cref="Host"/>.</summary>
    public required string AnnounceHost { get; init; }

    /// <summary>The port that other nodes connect to; 0: <see cref="Port"/>.</summary>
    public required int AnnouncePort { get; init; }

    /// <summary>The host that other nodes connect to for remoting.</summary>
    public string ReachableHost => AnnounceHost.Length > 0 ? AnnounceHost : Host;

    /// <summary>The port that other nodes connect to for remoting; 0 while the system's choice is not known.</summary>
    public int ReachablePort => AnnouncePort != 0 ? AnnouncePort : Port;

    /// <summary>The address that other nodes connect to.</summary>
    public HostPort Reachable => new(ReachableHost, ReachablePort);

    /// <summary>The seed nodes, which this node contacts to join the cluster.</summary>
    public required IReadOnlyList<HostPort> Seeds { get; init; }

    /// <summary>The shared secret that a node needs to join.</summary>
    public required RotatingSecret Secret { get; init; }

    /// <summary>Whether remoting is encrypted, by the certificates of <see cref="TlsSettings"/>.</summary>
    public required bool Tls { get; init; }

    /// <summary>
    /// The file in which a data node records the cluster that it joined through <c>redis-cli --cluster create</c>. Empty if the node's cluster is declared in
    /// the configuration instead.
    /// </summary>
    public required string ConfigFile { get; init; }

    /// <summary>Whether the machines and voters are listed in an agreed roster instead of the configuration, as with <c>akkakv start</c>.</summary>
    public bool HasRoster { get; init; }

    /// <summary>With a roster: where the machines are that have changed their addresses. All roles of the process share it.</summary>
    public AddressBook Addresses { get; init; } = new();

    /// <summary>The address at which applications and operators find this process. It is <see cref="ReachableHost"/> until the machine moves.</summary>
    public string PresentHost => Addresses.Resolve(ReachableHost);

    /// <summary>With a roster: whether this machine has founded the cluster, and no other has been admitted yet.</summary>
    public bool IsFounder { get; init; }

    /// <summary>With a roster: how many voters would begin a membership before this one does, if none answers at a start.</summary>
    public int SeedRank { get; init; }

    /// <summary>How often a data node checks whether it must notify the sentinels that it is too busy for PING.</summary>
    public required TimeSpan PulseInterval { get; init; }

    /// <summary>True when this process joins a cluster.</summary>
    public bool Enabled => Port != 0;

    internal static ClusterSettings Read(SettingsReader reader)
    {
        const string At = "akkakv.cluster";
        var settings = new ClusterSettings
        {
            Name = reader.RequiredText($"{At}.name", "a name"),
            Host = reader.RequiredText($"{At}.host", "an address to listen on"),
            Port = reader.Port($"{At}.port", allowZero: true),
            AnnounceHost = reader.Text($"{At}.announce-host"),
            AnnouncePort = reader.Port($"{At}.announce-port", allowZero: true),
            Seeds = reader.Endpoints($"{At}.seeds"),
            Secret = reader.Secrets.Read($"{At}.secret", reader.Text($"{At}.previous-secret"), SecretLengthMin),
            Tls = reader.Switch($"{At}.tls"),
            ConfigFile = reader.Text($"{At}.config-file"),
            HasRoster = reader.Switch($"{At}.roster"),
            PulseInterval = reader.Duration($"{At}.pulse-interval", TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(10)),
        };
        // The cluster's name is part of every actor address, where Akka allows only letters, digits and dashes.
        if (!settings.Name.All(character => char.IsAsciiLetterOrDigit(character) || character == '-') || settings.Name.StartsWith('-'))
        {
            reader.Report($"{At}.name", $"expected letters, digits and hyphens, not starting with a hyphen, found '{settings.Name}'");
        }

        if (settings is { Enabled: true, Secret.Current.Length: < SecretLengthMin, ConfigFile: "" } && reader.Text($"{At}.secret-file").Length == 0)
        {
            reader.Report($"{At}.secret", $"expected at least {SecretLengthMin} characters, because {At}.port is set");
        }

        if (reader.Text($"{At}.previous-secret").Length is > 0 and < SecretLengthMin)
        {
            reader.Report($"{At}.previous-secret", $"expected at least {SecretLengthMin} characters, or nothing");
        }

        return settings;
    }
}
