using AkkaKv.Slots;

namespace AkkaKv.Commands.Parameters;

/// <summary>Where clients of a cluster are sent: by <c>cluster-preferred-endpoint-type</c> of the node that answers, and <c>cluster-announce-hostname</c> of the one that is meant.</summary>
internal static class ClusterEndpoints
{
    private const int HostnameMax = 256;

    /// <summary>The host for a node of a shard; null: the one that the client has asked. Where Redis says <c>?</c> for want of a name, the address is of more use.</summary>
    public static string? HostOf(this ClusterEndpointType type, Shard shard, ShardNode node) => type switch
    {
        ClusterEndpointType.Unknown => null,
        ClusterEndpointType.Hostname when shard.HostnameOf(node) is { Length: > 0 } hostname => hostname,
        _ => node.Host,
    };

    /// <summary>Why a text is no host name, in Redis's words; null: it is one.</summary>
    public static string? CheckHostname(string text) =>
        text.Length >= HostnameMax ? $"Hostnames must be less than {HostnameMax} characters"
        : text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '.') ? null : "Hostnames may only contain alphanumeric characters, hyphens or dots";
}
