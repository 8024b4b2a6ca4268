using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Placement;
using AkkaKv.Engine.Statistics;
using AkkaKv.Keyspace;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Maintenance;

/// <summary>Decides when a master asks for placement rules for the keys that its requests use together, and when it dissolves a group that has grown.</summary>
/// <remarks>
/// It works only while a second shard exists, or while the only one is busy and the gain of a split depends on the rules. The first slot move waits for it,
/// because until then a rule moves no data. Time is monotonic milliseconds.
/// </remarks>
public sealed class PlacementLearner
{
    /// <summary>The other rules are left to operators.</summary>
    private const int RulesMax = KeyPlacement.RulesMax - 8;

    /// <summary>Groups of a few fixed keys can be countless, and each gains little. The other learned rules are left to groups such as job queues.</summary>
    private const int RulesForFixedKeysMax = RulesMax - 8;

    /// <summary>A group is busy if a sample gets so many requests in <see cref="SampleMaxMs"/>.</summary>
    private const int RequestsMin = 32;

    private const long SampleMinMs = 1_000;
    private const long SampleMaxMs = 30_000;
    private const long SamplePauseMs = 5_000;

    /// <summary>The first sample of the only shard. It leaves some of the time that the first slot move waits for the change of the rules.</summary>
    private const long FirstSampleMaxMs = 8_000;

    /// <summary>A group that no sample has met for so long yields its rules to a busy one. None that is in use does, so a steady load settles.</summary>
    private const long UnusedMs = 600_000;

    /// <summary>Each attempt makes all masters look at all keys.</summary>
    private const long RetryAfterMs = 600_000;

    /// <summary>The pause between two measurements of the groups, as a multiple of the time that the last one took.</summary>
    private const int MeasuringPauseFactor = 20;

    private readonly KeyValueStore _store;
    private readonly ServerSettings _settings;
    private readonly ShardScope _scope;
    private readonly ServerStatistics _statistics;
    private readonly ShardPlacement _placement;

    /// <summary>When the changes that any master has begun were last seen, by their goals.</summary>
    private readonly Dictionary<string, long> _triedAt = new(StringComparer.Ordinal);
    private KeyUseSample? _sample;

    /// <summary>When a sample last met each of this shard's learned groups, by their slots.</summary>
    private Dictionary<int, long> _usedAt = [];
    private List<KeyGroup> _groups = [];
    private List<int> _oversized = [];
    private long? _startedAt;
    private long _sampleAt;
    private long _measureAt;

    internal PlacementLearner(KeyValueStore store, ServerSettings settings, ShardScope scope, ServerStatistics statistics, ShardPlacement placement)
    {
        _store = store;
        _settings = settings;
        _scope = scope;
        _statistics = statistics;
        _placement = placement;
    }

    /// <summary>Whether the running sample is the one that the cluster's first slot move waits for.</summary>
    private bool IsFirstSample => _placement.IsLearningFirst && _sampleAt == _startedAt;

    /// <summary>Advances the learning. Returns the state to propose now, or null. Call it between requests.</summary>
    /// <param name="isOn">Whether this node is the master of a cluster that learns.</param>
    /// <param name="now">The current time.</param>
    public PlacementState? Advance(bool isOn, long now)
    {
        _placement.IsLearningFirst = isOn && _scope.Cluster is { OwnsAll: true };
        if (!isOn || _scope.Cluster is not { HasSlots: true } cluster || (cluster.View.Shards.Count < 2 && !_statistics.IsBusy))
        {
            (_statistics.KeyUses, _placement.GroupScan, _startedAt, _groups, _oversized) = (null, null, null, [], []);
            _usedAt.Clear();
            return null;
        }

        if (_startedAt is null)
        {
            _startedAt = _sampleAt = now;
        }

        PlacementState agreed = _placement.Agreed;
        if (agreed.Generation != _placement.State.Generation || PlacementChange.ChangingPrefixes(agreed).Length > 0)
        {
            (_statistics.KeyUses, _placement.GroupScan, _oversized) = (null, null, []);
            NoteAgreed(agreed, now);
            return null;
        }

        Sample(cluster, now);
        Measure(cluster, now);
        KeyPlacement? goal = FindGoal(agreed, now);
        bool awaitsSample = now - _startedAt < 2 * SampleMinMs || (IsFirstSample && _statistics.KeyUses is { Count: > 0 });
        _placement.IsLearningFirst &= goal is not null || _placement.GroupScan is not null || awaitsSample;
        return goal is null ? null : PlacementChange.Begin(agreed, goal, isLearned: true);
    }

    /// <summary>Notes a state of the catalog. Another master may refuse this one's change so soon that <see cref="Advance"/> never sees it.</summary>
    public void NoteAgreed(PlacementState state, long now)
    {
        if (state.Change is { IsLearned: true, Stage: RuleChangeStage.Surveying } change)
        {
            _triedAt[string.Join(' ', change.Goal)] = now;
        }
    }

    private void Sample(ClusterState cluster, long now)
    {
        if (_statistics.KeyUses is not { } sample)
        {
            if (now >= _sampleAt)
            {
                (_sampleAt, _statistics.KeyUses) = (now, _sample ??= new KeyUseSample());
                _sample.Restart(_placement.Rules);
            }
        }
        else if (sample.IsFull || now - _sampleAt >= (sample.Count >= RequestsMin ? SampleMinMs : IsFirstSample ? FirstSampleMaxMs : SampleMaxMs))
        {
            _groups = sample.Count >= RequestsMin || IsFirstSample ? KeyGroupFinder.Find(sample.ListRequests(), _placement.Rules) : [];
            _usedAt = ListGroupSlots(cluster).ToDictionary(slot => slot, slot => sample.RuledSlots.Contains(slot) ? now : _usedAt.GetValueOrDefault(slot, now));
            (_sampleAt, _statistics.KeyUses) = (now + SamplePauseMs, null);
        }
    }

    private IEnumerable<int> ListGroupSlots(ClusterState cluster) =>
        _placement.Rules.Rules.Where(rule => rule.IsLearned).Select(rule => rule.Slot).OfType<int>().Where(cluster.Owns).Distinct();

    private void Measure(ClusterState cluster, long now)
    {
        long bytesMax = ShardThresholds.GroupBytesMax(_settings.MaxMemory);
        IEnumerable<int> slots = ListGroupSlots(cluster);
        if (_placement.GroupScan is { IsComplete: true } scan)
        {
            _oversized = [.. slots.Where(slot => scan.Bytes[slot] > bytesMax)];
            (_placement.GroupScan, _measureAt) = (null, now + Math.Max(SamplePauseMs, MeasuringPauseFactor * (now - _measureAt)));
        }
        else if (_placement.GroupScan is null && now >= _measureAt && _store.UsedMemory > bytesMax && slots.Any())
        {
            (_placement.GroupScan, _measureAt) = (new SlotLoadScanner(_store, _placement.Rules), now);
        }
    }

    private KeyPlacement? FindGoal(PlacementState agreed, long now)
    {
        foreach (string goal in _triedAt.Where(tried => now - tried.Value >= RetryAfterMs).Select(tried => tried.Key).ToList())
        {
            _triedAt.Remove(goal);
        }

        KeyPlacement rules = _placement.Rules;
        _oversized.RemoveAll(slot => _triedAt.ContainsKey(Dissolve(slot).ToString()));
        _groups.RemoveAll(group => group.Prefixes.Any(IsDeclined) || !IsNew(Join(group)));
        if (_oversized is [var oversized, ..])
        {
            return Dissolve(oversized);
        }

        if (_groups.Find(Fits) is { } fitting)
        {
            return Join(fitting);
        }

        KeyPlacement? smaller = _groups.Count == 0 ? null
            : _usedAt.Where(used => now - used.Value >= UnusedMs).OrderBy(used => used.Value).Select(used => Dissolve(used.Key)).FirstOrDefault(IsNew);
        if (smaller is null)
        {
            _groups.Clear();
        }

        return smaller;

        KeyPlacement Join(KeyGroup group) => KeyGroupFinder.Join(rules, group.Prefixes);

        bool IsNew(KeyPlacement goal) => !goal.Equals(rules) && !_triedAt.ContainsKey(goal.ToString());

        bool Fits(KeyGroup group) => Join(group).Rules.Count <= Math.Max(rules.Rules.Count, group.HasChangingKeys ? RulesMax : RulesForFixedKeysMax);

        KeyPlacement Dissolve(int slot) => new(rules.Rules.Where(rule => !rule.IsLearned || rule.Slot != slot));

        bool IsDeclined(string prefix) =>
            agreed.Declined.Any(declined => prefix.StartsWith(declined, StringComparison.Ordinal) || declined.StartsWith(prefix, StringComparison.Ordinal));
    }
}
