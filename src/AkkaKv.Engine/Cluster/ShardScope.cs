using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Cluster;

/// <summary>Which keys belong to this node's shard.</summary>
internal sealed class ShardScope
{
    /// <summary>The cluster that this node is a part of; null: there are no shards, and every key belongs here.</summary>
    public ClusterState? Cluster { get; set; }

    /// <summary>The state of the placement rules that this shard uses.</summary>
    public PlacementState Placement { get; set; } = new();

    /// <summary>The rules of <see cref="Placement"/>.</summary>
    public KeyPlacement Rules { get; set; } = KeyPlacement.None;

    /// <summary>
    /// Whether a key belongs to this node's shard. This node expires and evicts only its shard's keys; while a slot is being imported, the source shard does so
    /// for that slot.
    /// </summary>
    public bool Owns(ReadOnlySpan<byte> key) => Cluster is not { } cluster || cluster.Owns(cluster.SlotOf(key));

    /// <summary>The name of the shard that has a key; empty if none has. Needs a slot map.</summary>
    public string OwnerOf(ReadOnlySpan<byte> key) => Cluster!.NewestMap!.OwnerOf(Cluster.SlotOf(key)) ?? "";
}
