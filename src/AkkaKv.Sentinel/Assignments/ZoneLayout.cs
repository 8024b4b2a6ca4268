using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>A data node and its zone, as <see cref="FailureZoneRules.Of"/> gives it.</summary>
/// <param name="Node">The data node whose zone is given.</param>
/// <param name="Zone">The node's zone.</param>
public sealed record NodeWithZone(ShardNode Node, string Zone)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Node} (zone {Zone})";
}

/// <summary>A shard as <see cref="ZonePlanner"/> sees it.</summary>
/// <param name="Name">The shard's name.</param>
/// <param name="Members">The shard's master, followed by the replicas that are members.</param>
/// <param name="HasQuorum">Whether the shard needs a majority of its members.</param>
public sealed record ShardWithZones(string Name, IReadOnlyList<NodeWithZone> Members, bool HasQuorum)
{
    /// <summary>The shard members that a zone repair may move. The master is never moved, so clients notice nothing.</summary>
    public IEnumerable<NodeWithZone> Replicas => Members.Skip(1);

    /// <summary>The same shard after one node has joined and another has left; either may be null.</summary>
    public ShardWithZones With(NodeWithZone? incoming, NodeWithZone? outgoing) =>
        this with { Members = [.. Members.Where(member => member != outgoing).Append(incoming).OfType<NodeWithZone>()] };

    /// <inheritdoc/>
    public bool Equals(ShardWithZones? other) =>
        other is not null && (Name, HasQuorum) == (other.Name, other.HasQuorum) && Members.SequenceEqual(other.Members);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Members.Count);
}

/// <summary>A node that is not a member of any shard.</summary>
/// <param name="Node">The free data node, with its zone.</param>
/// <param name="ShardName">For a replica that is not a member of its master's shard, the name of that shard; empty for a spare.</param>
public sealed record AssignableDataNode(NodeWithZone Node, string ShardName);

/// <summary>The shards and zones of all data nodes, in the same order at every sentinel.</summary>
/// <param name="Shards">The shards, each with its members and their zones.</param>
/// <param name="Free">The nodes that are not members of any shard.</param>
public sealed record ZoneLayout(IReadOnlyList<ShardWithZones> Shards, IReadOnlyList<AssignableDataNode> Free)
{
    /// <summary>Returns the shards' members and zones as they would be after one membership change of a zone repair.</summary>
    public ZoneLayout After(ZoneRepairStep step) => new(
        [.. Shards.Select(shard => shard.Name == step.ShardName ? shard.With(step.Incoming, step.Outgoing) : shard)],
        [.. Free.Where(free => free.Node != step.Incoming), .. step.Outgoing is { } outgoing ? (AssignableDataNode[])[new(outgoing, "")] : []]);

    /// <inheritdoc/>
    public bool Equals(ZoneLayout? other) => other is not null && Shards.SequenceEqual(other.Shards) && Free.SequenceEqual(other.Free);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Shards.Count, Free.Count);
}

/// <summary>One change to a shard's membership during a zone repair: a node joins, a replica leaves, or both.</summary>
/// <param name="ShardName">The name of the shard whose members change.</param>
/// <param name="Incoming">The free node that joins the shard; null if no node joins.</param>
/// <param name="Outgoing">The replica that leaves the shard after the incoming node has joined; null if no replica leaves.</param>
public sealed record ZoneRepairStep(string ShardName, NodeWithZone? Incoming, NodeWithZone? Outgoing)
{
    /// <inheritdoc/>
    public override string ToString() =>
        Incoming is null ? $"{Outgoing} leaves {ShardName}" : Outgoing is null
            ? $"{Incoming} joins {ShardName}"
            : $"{Incoming} replaces {Outgoing} in {ShardName}";
}
