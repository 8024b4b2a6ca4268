using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Slots;

/// <summary>A data node of a cluster, as clients of the cluster are told of it.</summary>
/// <param name="Address">Where it is reached.</param>
/// <param name="IsDown">The sentinels do not hear it.</param>
public sealed record ShardNode(HostPort Address, bool IsDown = false)
{
    /// <summary>A node that is not down, from the parts of its address.</summary>
    public ShardNode(string host, int port)
        : this(new HostPort(host, port))
    {
    }

    /// <summary>The host of <see cref="Address"/>.</summary>
    public string Host => Address.Host;

    /// <summary>The port of <see cref="Address"/>.</summary>
    public int Port => Address.Port;

    /// <summary>
    /// 40 hexadecimal digits, as Redis Cluster names its nodes. They follow from the address, by which the sentinels know a node, too: so every node knows the ids of all others without
    /// being told, and a node that is started again keeps its own.
    /// </summary>
    public string Id { get; } = IdOf(string.Create(CultureInfo.InvariantCulture, $"{Address.Host}:{Address.Port}"));

    /// <summary>An id that follows from a name.</summary>
    internal static string IdOf(string name) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)))[..40];

    /// <inheritdoc/>
    public override string ToString() => Address.ToString();
}
