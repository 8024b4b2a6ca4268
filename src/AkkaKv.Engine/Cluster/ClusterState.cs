using AkkaKv.Engine.Sessions;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Cluster;

/// <summary>A data node's view of its sharded cluster. The host updates it atomically between commands, so a client never sees a partial change.</summary>
/// <param name="shardName">The shard that this node belongs to.</param>
/// <param name="self">This node, with the address at which other nodes reach it.</param>
public sealed class ClusterState(string shardName, ShardNode self)
{
    private readonly SlotServingPolicy _servingPolicy = new(shardName);

    /// <summary>The shard that this node belongs to.</summary>
    public string ShardName { get; } = shardName;

    /// <summary>Whether the sentinels assign this node to a shard. <see cref="ShardName"/> is empty until they do.</summary>
    public bool IsAssignedBySentinels { get; init; }

    /// <summary>This node, with the address at which other nodes reach it.</summary>
    public ShardNode Self => Bootstrap?.Own.Node ?? self;

    /// <summary>The state of a manual cluster bootstrap, during which no node has data; null if none is in progress.</summary>
    public ClusterBootstrap? Bootstrap { get; init; }

    /// <summary>For a manually bootstrapped cluster, the information that new nodes need to join; null for a cluster declared in the configuration.</summary>
    public BootstrappedCluster? Bootstrapped { get; set; }

    /// <summary>The known state of all shards. It is not reported to clients until it is complete.</summary>
    public ClusterView View { get; private set; } = ClusterView.Unknown;

    /// <summary>The placement rules of the shard's keys.</summary>
    public KeyPlacement Placement { get; internal set; } = KeyPlacement.None;

    /// <summary>The prefix whose placement rule is about to change, so that no shard may serve its keys; usually null.</summary>
    internal byte[]? ClosedPrefix { get; set; }

    /// <summary>Whether this node has nothing but its own files for the cluster's users and settings so far. It then refuses most clients.</summary>
    public bool AwaitsUsers { get; set; }

    /// <summary>The version of the slot map that the host has on disk; null if it does not persist the map.</summary>
    public long? DurableMapVersion { get; set; }

    /// <summary>
    /// Whether the slot map of <see cref="View"/> has been saved to disk. Keys in slots that this shard no longer owns are deleted only after the save, so that
    /// sentinels that lose their state can learn the slots' new owner from this node.
    /// </summary>
    public bool IsMapDurable => !(DurableMapVersion < View.Map?.Version);

    /// <summary>Whether the slots and the nodes of all shards are known.</summary>
    public bool IsKnown { get; private set; }

    /// <summary>Whether every slot belongs to this node's shard.</summary>
    internal bool OwnsAll { get; private set; }

    /// <summary>The newest known slot map, which <see cref="Owns"/> uses; null if no map is known.</summary>
    internal SlotMap? NewestMap => _servingPolicy.Map;

    /// <summary>Whether this node knows the slots and nodes of all shards, and its own shard owns at least one hash slot.</summary>
    internal bool HasSlots => IsKnown && NewestMap?.SpansOf(ShardName).Count > 0;

    /// <summary>Whether a shard that owns slots has no master that the sentinels can reach.</summary>
    public bool HasUncoveredSlots { get; private set; }

    /// <summary>This master's outgoing slot move; null if there is none.</summary>
    public SlotMove? OwnMove { get; private set; }

    /// <summary>
    /// Whether requests for the hash slots of this master's outgoing move (<see cref="OwnMove"/>) are being delayed, because the target shard is catching up or
    /// may already own the slots.
    /// </summary>
    public bool IsHolding { get; private set; }

    /// <summary>Whether transactions across shards get no new locks in the slots of <see cref="OwnMove"/>, which is about to hand them over.</summary>
    public bool IsDraining { get => field && OwnMove is not null; set; }

    /// <summary>Whether routers' clients wait with a first WATCH in the slots of <see cref="OwnMove"/>, so that none is open at the handover.</summary>
    public bool DelaysWatches { get => field && OwnMove is not null; internal set; }

    /// <summary>The incoming slot import; null if there is none.</summary>
    internal SlotImport? Import { get; private set; }

    /// <summary>Whether this node is receiving slots.</summary>
    public bool IsImporting => Import is not null;

    /// <summary>How many commands of that import have changed keys.</summary>
    public long ImportedWrites => Import?.Writes ?? 0;

    /// <summary>The running measurement of each slot's load; usually null.</summary>
    internal SlotLoadScanner? LoadScan { get; set; }

    /// <summary>Whether requests for any hash slot are being delayed until a slot move decides which shard owns the slot; usually false.</summary>
    public bool HoldsAny { get; private set; }

    /// <summary>Lists all nodes for a joining node, in the format of <see cref="Slots.ClusterBootstrap.ToGossip"/>.</summary>
    public string DescribeNodes()
    {
        if (Bootstrap is not null)
        {
            return Bootstrap.ToGossip();
        }

        int BusPortOf(ShardNode node) => Bootstrapped?.Voters.FirstOrDefault(voter => voter.Node.Id == node.Id)?.BusPort ?? 0;
        var version = View.Map?.Version ?? 1;
        return string.Join('\n', View.Shards.SelectMany(shard => shard.Nodes.Select(node => node == shard.Master
            ? new NodeBootstrapState(node, BusPortOf(node), version, View.Map?.RangesOf(shard.Name) ?? [], "", shard.Name)
            : new NodeBootstrapState(node, BusPortOf(node), version, [], shard.Master.Id, shard.Name))));
    }

    /// <summary>Replaces the cluster view.</summary>
    public void Learn(ClusterView view)
    {
        View = view;
        IsKnown = view.IsComplete;
        OwnsAll = view.Map?.RangesOf(ShardName).Sum(range => range.Count) == KeySlot.Count;
        HasUncoveredSlots = IsKnown && view.Shards.Any(shard => shard.Master.IsDown && view.Map!.RangesOf(shard.Name).Count > 0);
        if (view.Map is { } map)
        {
            _servingPolicy.Learn(map);
        }

        UpdateHolds();
    }

    /// <summary>Sets this master's outgoing slot move, or clears it with null.</summary>
    public void SetOwnMove(SlotMove? move)
    {
        (OwnMove, _servingPolicy.OwnMove, IsHolding) = (move, move?.Id, false);
        IsDraining = DelaysWatches = false;
        UpdateHolds();
    }

    /// <summary>Starts or stops holding requests for the slots of <see cref="OwnMove"/>.</summary>
    public void SetHolding(bool holds)
    {
        IsHolding = holds && OwnMove is not null;
        UpdateHolds();
    }

    /// <summary>Sets the state of this node's incoming slot move; null if there is none. Called when the import starts or completes.</summary>
    internal void SetImport(SlotImport? import)
    {
        Import = import;
        UpdateHolds();
    }

    /// <summary>
    /// Whether requests for a hash slot must wait until its owner is decided: this shard is handing the slot over or receiving it, or a former master of this
    /// shard left a move of the slot unfinished.
    /// </summary>
    public bool Holds(int slot) => HoldsAny
        && ((IsHolding && OwnMove!.Has(slot)) || (Import is { IsComplete: true } import && import.Move.Has(slot) && !Owns(slot))
            || _servingPolicy.IsMovedByAnother(slot));

    /// <summary>The slot moves that a former master of this shard began and did not finish. Their hash slots are not served until these moves end.</summary>
    public IEnumerable<SlotMove> OrphanedMoves => View.Map?.Moves.Where(move => move.From == ShardName && move.Id != OwnMove?.Id) ?? [];

    /// <inheritdoc cref="KeyPlacement.SlotOf"/>
    public int SlotOf(ReadOnlySpan<byte> key) => Placement.SlotOf(key);

    /// <summary>Whether a key matches <see cref="ClosedPrefix"/>.</summary>
    internal bool IsClosed(ReadOnlySpan<byte> key) => ClosedPrefix is { } prefix && KeyPlacement.Matches(prefix, key);

    /// <summary>Whether the slot belongs to this node's shard.</summary>
    public bool Owns(int slot) => _servingPolicy.Owns(slot);

    private void UpdateHolds() => HoldsAny = IsHolding || Import is { IsComplete: true } || OrphanedMoves.Any();
}
