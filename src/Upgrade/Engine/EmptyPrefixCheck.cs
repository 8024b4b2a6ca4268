using System.Text;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Placement;
using AkkaKv.Keyspace;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Upgrade;

/// <summary>A master's part in an <see cref="EmptyPrefixChange"/>: it looks for matching keys, and decides what its shard tells the catalog.</summary>
internal sealed class EmptyPrefixCheck(KeyValueStore store, OtherShards otherShards, ForeignSlotKeys foreignKeys, ShardPlacement placement, Action wake)
{
    private long _mapVersion;

    /// <summary>The end of the stream when the scan had found nothing; null before that.</summary>
    private long? _emptyAtOffset;

    /// <summary>Returns the state to propose now, or null.</summary>
    public PlacementState? Advance(PlacementState agreed, string shard, SlotMap map, long confirmedOffset)
    {
        if (!otherShards.IsOn)
        {
            return EmptyPrefixChange.Cancel(agreed, $"the shard {shard} has no quorum");
        }

        if (map.Moves.Count > 0)
        {
            return EmptyPrefixChange.Cancel(agreed, "slots are moving. Try again when the move has ended");
        }

        return EmptyPrefixChange.Awaits(agreed, shard, map) ? Look(agreed, shard, map, confirmedOffset) : null;
    }

    private PlacementState? Look(PlacementState agreed, string shard, SlotMap map, long confirmedOffset)
    {
        if (placement.Scan is not { } scan || _mapVersion != map.Version)
        {
            // What a move has left behind is no reason to refuse.
            placement.Scan = foreignKeys.IsRemoving ? null : new MatchingKeyScan(store, Encoding.ASCII.GetBytes(agreed.Changing));
            (_mapVersion, _emptyAtOffset) = (map.Version, null);
            wake();
            return null;
        }

        if (scan.Found is { } key)
        {
            return EmptyPrefixChange.Cancel(agreed, $"the shard {shard} has {key}. Delete or rename all keys that begin with '{agreed.Changing}' first");
        }

        // A successor must have the closed prefix too, and must not bring back a key that was deleted before the scan reached it.
        _emptyAtOffset ??= scan.IsComplete ? placement.StreamOffset : null;
        return confirmedOffset >= _emptyAtOffset ? EmptyPrefixChange.Confirm(agreed, shard, map) : null;
    }
}
