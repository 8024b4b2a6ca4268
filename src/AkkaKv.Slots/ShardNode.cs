using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Slots;

/// <summary>A data node of a cluster, as it is reported to clients.</summary>
/// <param name="Address">The node's address.</param>
/// <param name="IsDown">Whether the sentinels see the node as down.</param>
public sealed record ShardNode(HostPort Address, bool IsDown = false)
{
    /// <summary>Creates a data node that is not down from its host and port.</summary>
    public ShardNode(string host, int port)
        : this(new HostPort(host, port))
    {
    }

    /// <summary>The host of the data node's <see cref="Address"/>.</summary>
    public string Host => Address.Host;

    /// <summary>The port of the data node's <see cref="Address"/>.</summary>
    public int Port => Address.Port;

    /// <summary>
    /// The node id: 40 hexadecimal digits, as in Redis Cluster. It is derived from the address, by which the sentinels also identify a node. So every node can
    /// compute the ids of all others, and a restarted node keeps its id.
    /// </summary>
    public string Id { get; } = IdOf(string.Create(CultureInfo.InvariantCulture, $"{Address.Host}:{Address.Port}"));

    /// <summary>Derives a node or shard id of 40 hexadecimal digits from a name.</summary>
    internal static string IdOf(string name) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)))[..40];

    /// <inheritdoc/>
    public override string ToString() => Address.ToString();
}
