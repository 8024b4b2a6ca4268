using System.Text;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Placement;

/// <summary>A master's part in a <see cref="PlacementChange"/>: it looks for matching keys, and decides what its shard tells the catalog.</summary>
public sealed class PlacementCheck(CommandEngine engine)
{
    private long _mapVersion;

    /// <summary>The end of the stream when the scan had found nothing; null before that.</summary>
    private long? _emptyAtOffset;

    /// <summary>Advances the check. Returns the state to propose now, or null. Call it between requests.</summary>
    /// <param name="confirmedOffset">How much of the stream a majority has.</param>
    /// <param name="nowMs">The current time in Unix milliseconds.</param>
    public PlacementState? Advance(long confirmedOffset, long nowMs)
    {
        ShardPlacement placement = engine.Placement;
        PlacementState agreed = placement.Agreed;
        if (placement.State.Generation < agreed.Generation || (placement.State.Generation == agreed.Generation && agreed.Changing.Length == 0)
            || engine.Cluster is not { HasSlots: true, NewestMap: { } map } cluster || !engine.Results.MayRecord(nowMs))
        {
            placement.Scan = null;
            return null;
        }

        // The keys have outlasted the catalog, and they lie by the shard's rules.
        if (placement.State.Generation > agreed.Generation)
        {
            return placement.State;
        }

        if (!engine.CrossShard.IsOn)
        {
            return PlacementChange.Cancel(agreed, $"the shard {cluster.ShardName} has no quorum");
        }

        if (map.Moves.Count > 0)
        {
            return PlacementChange.Cancel(agreed, "slots are moving. Try again when the move has ended");
        }

        return PlacementChange.Awaits(agreed, cluster.ShardName, map) ? Look(agreed, cluster.ShardName, map, confirmedOffset) : null;
    }

    private PlacementState? Look(PlacementState agreed, string shard, SlotMap map, long confirmedOffset)
    {
        if (engine.Placement.Scan is not { } scan || _mapVersion != map.Version)
        {
            // What a move has left behind is no reason to refuse.
            engine.Placement.Scan = engine.ForeignKeys.IsRemoving ? null : new MatchingKeyScan(engine.Store, Encoding.ASCII.GetBytes(agreed.Changing));
            (_mapVersion, _emptyAtOffset) = (map.Version, null);
            engine.BackgroundWork.Wake();
            return null;
        }

        if (scan.Found is { } key)
        {
            return PlacementChange.Cancel(agreed, $"the shard {shard} has {key}. Delete or rename all keys that begin with '{agreed.Changing}' first");
        }

        // A successor must have the closed prefix too, and must not bring back a key that was deleted before the scan reached it.
        _emptyAtOffset ??= scan.IsComplete ? engine.Replication.Offset : null;
        return confirmedOffset >= _emptyAtOffset ? PlacementChange.Confirm(agreed, shard, map) : null;
    }
}
