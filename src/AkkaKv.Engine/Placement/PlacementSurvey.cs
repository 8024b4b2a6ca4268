using AkkaKv.Definitions;
using AkkaKv.Engine.Execution;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Placement;

/// <summary>Looks at all keys between requests, before a change of the rules: for what forbids it, and for the size of a learned group.</summary>
internal sealed class PlacementSurvey
{
    private const int ScansPerRound = 128;

    private readonly KeyValueStore _store;
    private readonly Func<int, bool> _owns;
    private readonly KeyPlacement _origin;
    private readonly KeyPlacement _goal;
    private readonly bool _isLearned;

    /// <summary>The slot in which a learned change gathers keys; null for other changes.</summary>
    private readonly int? _groupSlot;
    private ulong _cursor;
    private int _database;

    public PlacementSurvey(KeyValueStore store, Func<int, bool> owns, RuleChange change)
    {
        (_store, _owns, _origin, _goal, _isLearned) = (store, owns, new KeyPlacement(change.Origin), new KeyPlacement(change.Goal), change.IsLearned);
        _groupSlot = _isLearned ? _goal.Rules.FirstOrDefault(rule => !change.Origin.Contains(rule.Text))?.Slot : null;
    }

    /// <summary>Why the rules must not change; null while no reason is known.</summary>
    public string? Obstacle { get; private set; }

    /// <summary>The memory of this shard's keys that would be in the group's slot.</summary>
    public long Bytes { get; private set; }

    public bool IsComplete => Obstacle is not null || _database == _store.DatabaseCount;

    /// <summary>Looks at a few more keys; false if none were left.</summary>
    public bool Continue()
    {
        PlacementSurvey self = this;
        int scans = 0;
        for (; scans < ScansPerRound && !IsComplete; scans++)
        {
            _cursor = _store[_database].Scan(_cursor, ref self, static (ref PlacementSurvey it, KeyValueEntry entry) => it.Visit(entry));
            _database += _cursor == 0 ? 1 : 0;
        }

        return scans > 0;
    }

    private void Visit(KeyValueEntry entry)
    {
        (int from, int to) = (_origin.SlotOf(entry.Key), _goal.SlotOf(entry.Key));
        if (!_owns(from))
        {
            return;
        }

        Bytes += to == _groupSlot ? entry.MemoryUsage : 0;

        // Between slots, each sample would need a round across shards, and Cluster clients could no longer write the series.
        if (from != to && LinkedKeys.TryGet(entry, index: 0, out _))
        {
            string name = string.Concat(CommonErrorReplies.Shown(entry.Key).Select(character => character is >= ' ' and <= '~' ? character : '?'));
            Obstacle = $"the time series '{name}' in database {_database} has a compaction rule. Delete that first";
        }
        else if (_isLearned && ImportMarkerKeys.IsKey(entry.Key))
        {
            Obstacle = "a restore or a copy is writing to this cluster, and other rules would end it";
        }
    }
}
