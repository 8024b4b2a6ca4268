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

    /// <summary>Address of remoting.</summary>
    public required string Host { get; init; }

    /// <summary>Port of remoting; 0: this process joins no cluster.</summary>
    public required int Port { get; init; }

    /// <summary>What the other processes connect to; empty: <see cref="Host"/>.</summary>
    public required string AnnounceHost { get; init; }

    /// <summary>What the other processes connect to; 0: <see cref="Port"/>.</summary>
    public required int AnnouncePort { get; init; }

    /// <summary>The host that others connect to.</summary>
    public string ReachableHost => AnnounceHost.Length > 0 ? AnnounceHost : Host;

    /// <summary>The port that others connect to; 0 while the system's choice is not known.</summary>
    public int ReachablePort => AnnouncePort != 0 ? AnnouncePort : Port;

    /// <summary>Where others connect to.</summary>
    public HostPort Reachable => new(ReachableHost, ReachablePort);

    /// <summary>The processes that are asked to join.</summary>
    public required IReadOnlyList<HostPort> Seeds { get; init; }

    /// <summary>Only processes that know it are let in.</summary>
    public required RotatingSecret Secret { get; init; }

    /// <summary>Whether remoting is encrypted, by the certificates of <see cref="TlsSettings"/>.</summary>
    public required bool Tls { get; init; }

    /// <summary>Where a data node keeps the cluster that <c>redis-cli --cluster create</c> has put it into; empty: its cluster is declared.</summary>
    public required string ConfigFile { get; init; }

    /// <summary>How often a data node looks whether it has to tell the sentinels that it is too busy for PING.</summary>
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
            PulseInterval = reader.Duration($"{At}.pulse-interval", TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(10)),
        };
        // An actor system's name is part of every address of it; Akka allows no more than this in it.
        if (!settings.Name.All(character => char.IsAsciiLetterOrDigit(character) || character == '-') || settings.Name.StartsWith('-'))
            reader.Report($"{At}.name", $"expected letters, digits and hyphens, the first one no hyphen, found '{settings.Name}'");
        if (settings is { Enabled: true, Secret.Current.Length: < SecretLengthMin, ConfigFile: "" } && reader.Text($"{At}.secret-file").Length == 0)
            reader.Report($"{At}.secret", $"expected at least {SecretLengthMin} characters, because {At}.port is set");
        if (reader.Text($"{At}.previous-secret").Length is > 0 and < SecretLengthMin)
            reader.Report($"{At}.previous-secret", $"expected at least {SecretLengthMin} characters, or nothing");
        return settings;
    }
}
