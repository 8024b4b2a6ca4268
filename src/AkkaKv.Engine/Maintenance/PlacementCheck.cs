using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Placement;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Upgrade;
using AkkaKv.Keyspace;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Maintenance;

/// <summary>A master's part in a <see cref="PlacementChange"/>: it decides what its shard tells the catalog.</summary>
public sealed class PlacementCheck
{
    /// <summary>A shard that does not confirm keeps the others from moving slots for only this long.</summary>
    private const long FenceMaxMs = 10_000;

    /// <summary>The time for waiting moves to begin, before the next attempt.</summary>
    private const long RetryAfterMs = 5_000;

    private readonly KeyValueStore _store;
    private readonly ServerSettings _settings;
    private readonly ShardScope _scope;
    private readonly OtherShards _otherShards;
    private readonly ForeignSlotKeys _foreignKeys;
    private readonly RouterResults _results;
    private readonly ShardPlacement _placement;
    private readonly BackgroundWork _backgroundWork;
    private readonly EmptyPrefixCheck _formerCheck;
    private (long Generation, long At) _stageSince;

    internal PlacementCheck(
        KeyValueStore store, ServerSettings settings, ShardScope scope, OtherShards otherShards, ForeignSlotKeys foreignKeys, RouterResults results,
        ShardPlacement placement, BackgroundWork backgroundWork)
    {
        _store = store;
        _settings = settings;
        _scope = scope;
        _otherShards = otherShards;
        _foreignKeys = foreignKeys;
        _results = results;
        _placement = placement;
        _backgroundWork = backgroundWork;
        _formerCheck = new EmptyPrefixCheck(store, otherShards, foreignKeys, placement, backgroundWork.Wake);
    }

    /// <summary>Advances the check. Returns the state to propose now, or null. Call it between requests.</summary>
    /// <param name="confirmedOffset">How much of the stream a majority has.</param>
    /// <param name="nowMs">The current time in Unix milliseconds.</param>
    /// <param name="now">The current monotonic time in milliseconds.</param>
    public PlacementState? Advance(long confirmedOffset, long nowMs, long now)
    {
        PlacementState agreed = _placement.Agreed;
        if (_placement.IsStale || (_placement.State.Generation == agreed.Generation && PlacementChange.ChangingPrefixes(agreed).Length == 0)
            || _scope.Cluster is not { HasSlots: true, NewestMap: { } map } cluster || !_results.MayRecord(nowMs))
        {
            (_placement.Scan, _placement.Survey) = (null, null);
            return null;
        }

        // The keys have outlasted the catalog, and they lie by the shard's rules.
        if (_placement.State.Generation > agreed.Generation)
        {
            return _placement.State;
        }

        _stageSince = _stageSince.Generation == agreed.Generation ? _stageSince : (agreed.Generation, now);
        long ageMs = now - _stageSince.At;
        bool isQuiet = map.Moves.Count == 0 && cluster.OwnMove is null && !_foreignKeys.IsRemoving && !_foreignKeys.NeedsRecheck;
        return agreed.Change switch
        {
            null => _formerCheck.Advance(agreed, cluster.ShardName, map, confirmedOffset),
            { Stage: RuleChangeStage.Surveying } => Survey(agreed, cluster, map),
            { Stage: RuleChangeStage.Moving } change =>
                isQuiet && !cluster.HasUncoveredSlots && (!change.HasTimedOut || ageMs >= RetryAfterMs) && _placement.CarrierMoves.Count == 0
                    ? PlacementChange.Fence(agreed)
                    : null,
            _ when ageMs >= FenceMaxMs => PlacementChange.Unfence(agreed),

            // A successor must have the fence too. What a move has left behind must be gone, because only its old slot permits its removal.
            var change => isQuiet && PlacementChange.Awaits(change, cluster.ShardName, map) && _placement.IsStateConfirmed(confirmedOffset)
                ? PlacementChange.Confirm(agreed, cluster.ShardName, map)
                : null,
        };
    }

    private PlacementState? Survey(PlacementState agreed, ClusterState cluster, SlotMap map)
    {
        if (!_otherShards.IsOn)
        {
            return PlacementChange.Cancel(agreed, $"the shard {cluster.ShardName} has no quorum");
        }

        if (agreed.Change.Shards.Contains(cluster.ShardName))
        {
            // The shard that was missing may have given its last slots away.
            return PlacementChange.EndSurveyIfComplete(agreed, map);
        }

        if (_placement.Survey is not { } survey)
        {
            _placement.Survey = new PlacementSurvey(_store, cluster.Owns, agreed.Change);
            _backgroundWork.Wake();
            return null;
        }

        return survey.Obstacle is { } obstacle ? PlacementChange.Cancel(agreed, $"at the shard {cluster.ShardName}, {obstacle}")
            : survey.IsComplete ? PlacementChange.Report(agreed, cluster.ShardName, map, survey.Bytes, ShardThresholds.NewGroupBytesMax(_settings.MaxMemory))
            : null;
    }
}
