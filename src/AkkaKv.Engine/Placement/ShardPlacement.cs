using System.Text;
using AkkaKv.Engine.CrossShard;
using AkkaKv.Keyspace;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Placement;

/// <summary>The placement rules by which this shard's keys lie. A master takes them from the catalog, and writes them into its stream as a record.</summary>
/// <remarks>
/// Replicas and files get the rules only from that record, so they always have those that match their keys. A successor that has not heard of a change from
/// the sentinels still keeps a prefix closed that its shard has confirmed to be empty.
/// </remarks>
public sealed class ShardPlacement(CommandEngine engine)
{
    private const int NoticeLevel = 2;

    private static readonly KeySlotGrouping PlainGrouping = new(KeySlot.Count, KeySlot.Of);

    /// <summary>The state that this shard uses.</summary>
    public PlacementState State { get; private set; } = new();

    /// <summary>The catalog's state, as far as this node has heard.</summary>
    public PlacementState Agreed { get; set; } = new();

    /// <summary>The rules of <see cref="State"/>.</summary>
    public KeyPlacement Rules { get; private set; } = KeyPlacement.None;

    /// <summary>
    /// The generation that a shard must have before it imports slots from this one; 0 for any. From a closed prefix the outcome must be known, because only
    /// a change that this shard has yet to confirm is stopped by the move.
    /// </summary>
    public long GenerationForImport => State.Generation + (State.IsClosed ? 1 : 0);

    /// <summary>Whether the catalog has a state that this shard has yet to take.</summary>
    internal bool IsStale => Agreed.Generation > State.Generation;

    /// <summary>The running check of a change; usually null.</summary>
    internal MatchingKeyScan? Scan { get; set; }

    /// <summary>At a master that may write, takes the catalog's state.</summary>
    internal void CatchUp(long nowMs)
    {
        // A round that has locked a matching key may still write it, and nothing may refuse that.
        if (!IsStale || !engine.Results.MayRecord(nowMs) || (Agreed.IsClosed && IsLocked(Encoding.ASCII.GetBytes(Agreed.Changing))))
        {
            return;
        }

        engine.Propagation.Changes++;
        engine.Propagation.AddRecord(new StreamRecord { Placement = Agreed });
        Apply(Agreed);
    }

    /// <summary>The record that rebuilds the state; none in a cluster that has never had a rule.</summary>
    internal IEnumerable<StreamRecord> GetRecords() => State.Generation == 0 ? [] : [new StreamRecord { Placement = State }];

    /// <summary>Applies the state of a record.</summary>
    internal void Apply(PlacementState state)
    {
        (PlacementState before, KeyPlacement rules) = (State, new KeyPlacement(state.Prefixes));
        bool areRulesNew = !rules.Equals(Rules);
        (State, Rules, Scan) = (state, areRulesNew ? rules : Rules, null);
        engine.CatalogGate.Refresh();
        if (engine.Cluster is not { } cluster)
        {
            return;
        }

        (cluster.Placement, cluster.ClosedPrefix) = (Rules, state.IsClosed ? Encoding.ASCII.GetBytes(state.Changing) : null);
        if (areRulesNew)
        {
            // No key changes its slot if this shard has taken part in the change. Otherwise it has loaded a snapshot, or had no slots.
            bool hasConfirmed = before.IsClosed && before.Generation + 1 == state.Generation && state.EmptyShards.Contains(cluster.ShardName);
            engine.Store.Regroup(GetGrouping(), keepsCounts: hasConfirmed);
            engine.Slots.PlacementChanged(cluster);
            engine.Server.Log(NoticeLevel, $"The placement rules are now: {(Rules.Prefixes.Count > 0 ? Rules : "none")}");
        }

        // A client that is already blocked would otherwise write such a key when it is served, or go on waiting at the wrong shard.
        if (cluster.ClosedPrefix is { } closed)
        {
            engine.Waiting.HoldBackWhere(wait => wait.Request.View.ToList().Any(argument => KeyPlacement.Matches(closed, argument)));
            engine.Waiting.SlotsDecided();
        }
    }

    /// <summary>How the store counts the keys of each slot.</summary>
    internal KeySlotGrouping GetGrouping() => Rules.Prefixes.Count == 0 ? PlainGrouping : new(KeySlot.Count, Rules.SlotOf);

    private bool IsLocked(byte[] prefix) =>
        engine.CrossShard.Locks.All.Any(held => KeyLocks.KeysOf(held.Part).Any(key => KeyPlacement.Matches(prefix, key.Key.Span)));
}
