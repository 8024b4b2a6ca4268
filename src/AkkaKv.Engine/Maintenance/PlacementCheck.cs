using System.Text;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Placement;
using AkkaKv.Engine.Results;
using AkkaKv.Keyspace;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Maintenance;

/// <summary>A master's part in a <see cref="PlacementChange"/>: it looks for matching keys, and decides what its shard tells the catalog.</summary>
public sealed class PlacementCheck
{
    private readonly KeyValueStore _store;
    private readonly IReplicationControl _replication;
    private readonly ShardScope _scope;
    private readonly OtherShards _otherShards;
    private readonly ForeignSlotKeys _foreignKeys;
    private readonly RouterResults _results;
    private readonly ShardPlacement _placement;
    private readonly BackgroundWork _backgroundWork;
    private long _mapVersion;

    /// <summary>The end of the stream when the scan had found nothing; null before that.</summary>
    private long? _emptyAtOffset;

    internal PlacementCheck(
        KeyValueStore store, IReplicationControl replication, ShardScope scope, OtherShards otherShards, ForeignSlotKeys foreignKeys, RouterResults results,
        ShardPlacement placement, BackgroundWork backgroundWork)
    {
        _store = store;
        _replication = replication;
        _scope = scope;
        _otherShards = otherShards;
        _foreignKeys = foreignKeys;
        _results = results;
        _placement = placement;
        _backgroundWork = backgroundWork;
    }

    /// <summary>Advances the check. Returns the state to propose now, or null. Call it between requests.</summary>
    /// <param name="confirmedOffset">How much of the stream a majority has.</param>
    /// <param name="nowMs">The current time in Unix milliseconds.</param>
    public PlacementState? Advance(long confirmedOffset, long nowMs)
    {
        PlacementState agreed = _placement.Agreed;
        if (_placement.State.Generation < agreed.Generation || (_placement.State.Generation == agreed.Generation && agreed.Changing.Length == 0)
            || _scope.Cluster is not { HasSlots: true, NewestMap: { } map } cluster || !_results.MayRecord(nowMs))
        {
            _placement.Scan = null;
            return null;
        }

        // The keys have outlasted the catalog, and they lie by the shard's rules.
        if (_placement.State.Generation > agreed.Generation)
        {
            return _placement.State;
        }

        if (!_otherShards.IsOn)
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
        if (_placement.Scan is not { } scan || _mapVersion != map.Version)
        {
            // What a move has left behind is no reason to refuse.
            _placement.Scan = _foreignKeys.IsRemoving ? null : new MatchingKeyScan(_store, Encoding.ASCII.GetBytes(agreed.Changing));
            (_mapVersion, _emptyAtOffset) = (map.Version, null);
            _backgroundWork.Wake();
            return null;
        }

        if (scan.Found is { } key)
        {
            return PlacementChange.Cancel(agreed, $"the shard {shard} has {key}. Delete or rename all keys that begin with '{agreed.Changing}' first");
        }

        // A successor must have the closed prefix too, and must not bring back a key that was deleted before the scan reached it.
        _emptyAtOffset ??= scan.IsComplete ? _replication.Offset : null;
        return confirmedOffset >= _emptyAtOffset ? PlacementChange.Confirm(agreed, shard, map) : null;
    }
}
