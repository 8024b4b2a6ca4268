namespace AkkaKv.Slots;

/// <summary>A master and its replicas.</summary>
/// <param name="Name">The name under which the sentinels watch the shard.</param>
/// <param name="Epoch">The epoch of the failover that chose this master; a larger epoch is newer.</param>
/// <param name="Master">The shard's master node.</param>
/// <param name="Replicas">The shard's replicas, always in the same order.</param>
public sealed record Shard(string Name, long Epoch, ShardNode Master, IReadOnlyList<ShardNode> Replicas)
{
    /// <summary>The fewest members that a shard keeps when it lends a replica to another shard, so that every write still has two copies.</summary>
    public const int LenderMembersMin = 2;

    /// <summary>Derives a shard's id from its name.</summary>
    public static string IdOf(string name) => ShardNode.IdOf("shard " + name);

    /// <summary>The shard's nodes: the master, then the replicas.</summary>
    public IEnumerable<ShardNode> Nodes => Replicas.Prepend(Master);

    /// <summary>The <c>cluster-announce-hostname</c> of each of the <see cref="Nodes"/>, used only for clients; empty if none of them has one.</summary>
    public IReadOnlyList<string> Hostnames { get; init; } = [];

    /// <summary>The host name that the shard's node at the given address announces; empty if it announces none.</summary>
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
