using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Cluster;

/// <summary>This sentinel's id (40 hexadecimal digits in production) and the address of its RESP port.</summary>
public sealed record SentinelIdentity(string Id, HostPort Address)
{
    /// <summary>Whether clients are given IP addresses for instances that are known by host name.</summary>
    public bool ReportsIpAddresses { get; init; }

    /// <summary>The login for Redis Sentinels that require one.</summary>
    public Credentials Credentials { get; init; } = new("", CurrentAndPreviousSecret.None);

    /// <summary>The CLIENT LIST name of one of this sentinel's connections, as in Redis: the first eight digits of the id, then the purpose.</summary>
    public string ConnectionName(string purpose) => $"sentinel-{Id[..Math.Min(8, Id.Length)]}-{purpose}";

    /// <summary>The sentinel's cluster id; see <see cref="ClusterIds"/>.</summary>
    public string ClusterId { get; init; } = "";

    /// <summary>Whether the sentinel's cluster has yet to reach the feature level that this program supports.</summary>
    public bool AwaitsFeatureLevel { get; init; }

    /// <summary>
    /// The name of the connection on which the sentinel sends commands to a data node. The sentinel uses this name to pass on its cluster id, because CLIENT
    /// SETNAME is allowed by every server and by every ACL meant for sentinels.
    /// </summary>
    public string CommandConnectionName => ConnectionName(ClusterId.Length > 0 ? $"{ClusterId}-cmd" : "cmd");

    /// <summary>The cluster id in a sentinel's connection name; null if the connection is not a sentinel's.</summary>
    public static string? ClusterIdOf(string connectionName) => connectionName.Split('-') switch
    {
        ["sentinel", _, "cmd"] => "",
        ["sentinel", _, var clusterId, "cmd"] => clusterId,
        _ => null,
    };
}
