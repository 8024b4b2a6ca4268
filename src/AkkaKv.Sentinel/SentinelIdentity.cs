using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel;

/// <summary>Who this sentinel is: its id (40 hexadecimal digits in production) and the address its RESP port is reached by.</summary>
public sealed record SentinelIdentity(string Id, HostPort Address)
{
    /// <summary>Whether it tells clients addresses where it knows instances by host names.</summary>
    public bool TellsAddresses { get; init; }

    /// <summary>How it logs in at Redis Sentinels that ask for it.</summary>
    public Credentials Credentials { get; init; } = new("", SecretPair.None);

    /// <summary>The name under which a connection of its own shows in CLIENT LIST, as Redis's: the first eight digits of the id, then what it is for.</summary>
    public string ConnectionName(string purpose) => $"sentinel-{Id[..Math.Min(8, Id.Length)]}-{purpose}";

    /// <summary>What it says about its cluster; see <see cref="ClusterIds"/>.</summary>
    public string ClusterId { get; init; } = "";

    /// <summary>
    /// The name of the connection on which it gives orders to a data node. The name carries the cluster's id, because every server and every ACL for sentinels allows CLIENT SETNAME.
    /// </summary>
    public string OrderConnectionName => ConnectionName(ClusterId.Length > 0 ? $"{ClusterId}-cmd" : "cmd");

    /// <summary>What the sentinel behind a connection of this name says about its cluster; null: the connection is not a sentinel's.</summary>
    public static string? ClusterIdOf(string connectionName) => connectionName.Split('-') switch
    {
        ["sentinel", _, "cmd"] => "",
        ["sentinel", _, var clusterId, "cmd"] => clusterId,
        _ => null,
    };
}
