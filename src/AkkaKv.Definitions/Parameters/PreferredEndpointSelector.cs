using AkkaKv.Slots;

namespace AkkaKv.Definitions.Parameters;

/// <summary>
/// Chooses the address or hostname under which a node is reported to cluster clients. The choice depends on this server's
/// <c>cluster-preferred-endpoint-type</c> and on the reported node's <c>cluster-announce-hostname</c>.
/// </summary>
internal static class PreferredEndpointSelector
{
    private const int HostnameMax = 256;

    /// <summary>
    /// Returns the host that cluster clients are told for a node; null tells them to use the host they are connected to. If hostnames are preferred and the
    /// node has none, its address is returned, whereas Redis reports <c>?</c>.
    /// </summary>
    public static string? HostOf(this ClusterEndpointType type, Shard shard, ShardNode node) => type switch
    {
        ClusterEndpointType.Unknown => null,
        ClusterEndpointType.Hostname when shard.HostnameOf(node) is { Length: > 0 } hostname => hostname,
        _ => node.Host,
    };

    /// <summary>Validates a hostname. Returns Redis's error text, or null.</summary>
    public static string? CheckHostname(string text) =>
        text.Length >= HostnameMax ? $"Hostnames must be less than {HostnameMax} characters"
        : text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '.')
            ? null
            : "Hostnames may only contain alphanumeric characters, hyphens or dots";
}
