namespace AkkaKv.Slots;

/// <summary>A master and its replicas.</summary>
/// <param name="Name">The name under which the sentinels watch the shard.</param>
/// <param name="Epoch">The epoch of the failover that chose this master; a larger epoch is newer.</param>
/// <param name="Master">The master.</param>
/// <param name="Replicas">The replicas, always in the same order.</param>
public sealed record Shard(string Name, long Epoch, ShardNode Master, IReadOnlyList<ShardNode> Replicas)
{
    /// <summary>40 hexadecimal digits, for CLUSTER MYSHARDID.</summary>
    public string Id => IdOf(Name);

    /// <summary>The id of the shard of this name.</summary>
    public static string IdOf(string name) => ShardNode.IdOf("shard " + name);

    /// <summary>The master, then the replicas.</summary>
    public IEnumerable<ShardNode> Nodes => Replicas.Prepend(Master);

    /// <summary>The <c>cluster-announce-hostname</c> of each of the <see cref="Nodes"/>, used only for clients; empty if none of them has one.</summary>
    public IReadOnlyList<string> Hostnames { get; init; } = [];

    /// <summary>The host name that a node of this address announces; empty: none.</summary>
    public string HostnameOf(ShardNode node) =>
        Hostnames.Count == 0 ? "" : Nodes.Zip(Hostnames).FirstOrDefault(named => named.First.Id == node.Id).Second ?? "";

    /// <summary>Whether the shard has a node with this address.</summary>
    public bool Has(string host, int port) => Nodes.Any(node => node.Port == port && node.Host == host);

    /// <inheritdoc/>
    public bool Equals(Shard? other) =>
        other is not null && (Name, Epoch, Master) == (other.Name, other.Epoch, other.Master) && Replicas.SequenceEqual(other.Replicas)
            && Hostnames.SequenceEqual(other.Hostnames);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Epoch, Master, Replicas.Count);
}
