using AkkaKv.Slots;

namespace AkkaKv.Commands.Cluster;

/// <summary>
/// What a data node of a cluster with several shards knows of that cluster. The host tells it between commands; it is told everything at once, so that a client never reads the half of
/// a change.
/// </summary>
/// <param name="shardName">The shard that this node belongs to.</param>
/// <param name="self">This node, as others reach it.</param>
/// <param name="leaseMaxMs">No master's lease lasts longer.</param>
public sealed class ClusterState(string shardName, ShardNode self, long leaseMaxMs = 0)
{
    private readonly SlotRights _rights = new(shardName, leaseMaxMs);

    /// <summary>The shard that this node belongs to.</summary>
    public string ShardName { get; } = shardName;

    /// <summary>Whether the sentinels decide to which shard this node belongs; empty while it is <see cref="ShardName"/>.</summary>
    public bool IsArranged { get; init; }

    /// <summary>This node, as others reach it.</summary>
    public ShardNode Self => Gathering?.Own.Node ?? self;

    /// <summary>The cluster is put together by hand and has not begun: nobody has any data. Null: it has.</summary>
    public Gathering? Gathering { get; init; }

    /// <summary>A cluster that was put together by hand: what others must know to join it; null: it is declared.</summary>
    public FoundedCluster? Founded { get; set; }

    /// <summary>What is known of all shards. While it is not complete, nobody is told anything of it.</summary>
    public ClusterView View { get; private set; } = ClusterView.Unknown;

    /// <summary>The node's wait for the cluster's users and settings; null: it has nobody to get them from.</summary>
    public SettingsWait? SettingsWait { get; init; }

    /// <summary>The version of the slot map that the host has on its disk; null: it keeps none.</summary>
    public long? DurableMapVersion { get; set; }

    /// <summary>Whether the disk has the map of <see cref="View"/>. Keys are deleted only by such a map, so that sentinels that lose their state can learn who has them now.</summary>
    public bool IsMapDurable => !(DurableMapVersion < View.Map?.Version);

    /// <summary>Whether the slots and the nodes of all shards are known.</summary>
    public bool IsKnown { get; private set; }

    /// <summary>Whether every slot belongs to this node's shard.</summary>
    internal bool OwnsAll { get; private set; }

    /// <summary>The map by which <see cref="Owns"/> answers; null: none is known.</summary>
    internal SlotMap? NewestMap => _rights.Map;

    /// <summary>Whether this node knows the cluster, and its shard owns a slot.</summary>
    internal bool HasSlots => IsKnown && NewestMap?.SpansOf(ShardName).Count > 0;

    /// <summary>Whether a shard that has slots has no master that the sentinels hear.</summary>
    public bool HasGap { get; private set; }

    /// <summary>The move by which this master gives slots to another shard; null: none.</summary>
    public SlotMove? OwnMove { get; private set; }

    /// <summary>Whether requests for the slots of <see cref="OwnMove"/> wait: the other shard is to have everything, or may have the slots already.</summary>
    public bool IsHolding { get; private set; }

    /// <summary>Slots that are on their way here; null: none.</summary>
    internal SlotImport? Import { get; private set; }

    /// <summary>What is found out about the load of each slot; null, as mostly: nobody wants to know.</summary>
    internal SlotSurvey? Survey { get; set; }

    /// <summary>Whether there are slots of which requests wait; mostly not.</summary>
    public bool HoldsAny { get; private set; }

    /// <summary>All nodes, for one that is to join this cluster, in the words of <see cref="Slots.Gathering.Tell"/>.</summary>
    public string Tell()
    {
        if (Gathering is not null)
            return Gathering.Tell();
        int BusPortOf(ShardNode node) => Founded?.Voters.FirstOrDefault(voter => voter.Node.Id == node.Id)?.BusPort ?? 0;
        var version = View.Map?.Version ?? 1;
        return string.Join('\n', View.Shards.SelectMany(shard => shard.Nodes.Select(node => node == shard.Master
            ? new GatheredNode(node, BusPortOf(node), version, View.Map?.RangesOf(shard.Name) ?? [], "", shard.Name)
            : new GatheredNode(node, BusPortOf(node), version, [], shard.Master.Id, shard.Name))));
    }

    /// <summary>Takes what is known now.</summary>
    /// <param name="view">All of it.</param>
    /// <param name="nowMs">Monotonic milliseconds.</param>
    public void Learn(ClusterView view, long nowMs = 0)
    {
        View = view;
        IsKnown = view.IsComplete;
        OwnsAll = view.Map?.RangesOf(ShardName).Sum(range => range.Count) == KeySlot.Count;
        HasGap = IsKnown && view.Shards.Any(shard => shard.Master.IsDown && view.Map!.RangesOf(shard.Name).Count > 0);
        if (view.Map is { } map)
            _rights.Learn(map, nowMs);
        LookAtMoves();
    }

    /// <summary>This master begins to move slots, or has ended that.</summary>
    public void SetOwnMove(SlotMove? move)
    {
        (OwnMove, _rights.OwnMove, IsHolding) = (move, move?.Id, false);
        LookAtMoves();
    }

    /// <summary>Requests for the slots of <see cref="OwnMove"/> wait from now on, or no longer.</summary>
    public void SetHolding(bool holds)
    {
        IsHolding = holds && OwnMove is not null;
        LookAtMoves();
    }

    /// <summary>Slots begin to come, are all here, or do not come any more.</summary>
    internal void SetImport(SlotImport? import)
    {
        Import = import;
        LookAtMoves();
    }

    /// <summary>
    /// Whether requests for a slot have to wait, because it is decided at this moment who has it: it is given away here, arrives here, or a former master had begun to move it.
    /// </summary>
    public bool Holds(int slot) => HoldsAny
        && ((IsHolding && OwnMove!.Has(slot)) || (Import is { IsComplete: true } import && import.Move.Has(slot) && !Owns(slot)) || _rights.IsMovedByAnother(slot));

    /// <summary>The moves that a former master of this shard has left behind: they have to end before their slots are served.</summary>
    public IEnumerable<SlotMove> MovesLeftBehind => View.Map?.Moves.Where(move => move.From == ShardName && move.Id != OwnMove?.Id) ?? [];

    /// <summary>Whether the slot belongs to this node's shard.</summary>
    public bool Owns(int slot) => _rights.Owns(slot);

    /// <summary>False, as mostly: no slot <see cref="IsAwaited"/>, and nobody has to read the clock for it.</summary>
    public bool MayAwaitAny => _rights.MayAwaitAny;

    /// <summary>Whether the slot was given to this node's shard a moment ago, and another master may still serve it.</summary>
    public bool IsAwaited(int slot, long nowMs) => _rights.IsAwaited(slot, nowMs);

    private void LookAtMoves() => HoldsAny = IsHolding || Import is { IsComplete: true } || MovesLeftBehind.Any();
}
