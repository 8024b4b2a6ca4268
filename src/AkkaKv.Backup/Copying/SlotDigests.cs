using System.Globalization;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Copying;

/// <summary>The digest and the number of keys of each slot of a cluster, and the digests of each master's function libraries and search indexes.</summary>
/// <remarks>Several threads may add keys concurrently.</remarks>
/// <param name="placement">The rules by which keys are counted. A target's digests need those of the source to be compared with its.</param>
internal sealed class SlotDigests(KeyPlacement placement)
{
    private readonly SnapshotSeriesRules _acrossShards = new();
    private readonly ulong[] _sums = new ulong[KeySlot.Count];
    private readonly long[] _keys = new long[KeySlot.Count];
    private readonly List<IReadOnlySet<ulong>> _definitions = [];
    private KeyPlacement? _target;

    /// <summary>What the snapshots hold that AkkaKv cannot, and that no digest therefore covers.</summary>
    public List<string> LeftOut { get; } = [];

    /// <summary>The rules of time series that are in force. The keys' digests leave them out, because a target may be unable to apply some.</summary>
    public HashSet<SeriesRule> SeriesRules { get; } = [];

    public KeyPlacement Placement => placement;

    public long Keys => _keys.Sum();

    /// <summary>One digest of the whole cluster's data as text, independent of how the slots are divided into shards.</summary>
    public string Text => _sums.Concat(AllDefinitions).Aggregate(0UL, (sum, digest) => sum + digest).ToString("x16", CultureInfo.InvariantCulture);

    private IEnumerable<ulong> AllDefinitions => _definitions.SelectMany(digests => digests).Distinct();

    public void AddKey(int slot, ulong digest)
    {
        Interlocked.Add(ref _sums[slot], digest);
        Interlocked.Increment(ref _keys[slot]);
    }

    public void AddDefinitions(IReadOnlySet<ulong> ofOneMaster) => _definitions.Add(ofOneMaster);

    public void AddRulesAcrossShards(SnapshotSeriesRules ofOneMaster)
    {
        _acrossShards.AddHalvesOf(ofOneMaster);
        SeriesRules.UnionWith(_acrossShards.Rules);
    }

    /// <summary>Counts the rules that a target cannot apply as left out, so that they are not expected there.</summary>
    public void LeaveOutRulesSplitBy(KeyPlacement? target)
    {
        _target = target;
        List<SeriesRule> split = [.. SeriesRules.Where(rule => rule.IsSplitBy(target))];
        SeriesRules.ExceptWith(split);
        LeftOut.AddRange(SeriesRule.DescribeStopped(split));
    }

    public long KeysIn(SlotSet slots) => _keys.Where((_, slot) => slots.Has(slot)).Sum();

    public SlotSet SlotsDifferentFrom(SlotDigests other) =>
        new SlotSet(Enumerable.Range(0, KeySlot.Count).Where(slot => _sums[slot] != other._sums[slot] || _keys[slot] != other._keys[slot])
            .Concat(SeriesRules.Except(other.SeriesRules).Concat(other.SeriesRules.Except(SeriesRules))
                .Where(rule => !rule.IsSplitBy(other._target)).SelectMany(rule => rule.SlotsIn(placement)))
            .Distinct().Order().Select(slot => new SlotRange(slot, slot))).In(placement);

    /// <summary>
    /// Whether each master of this cluster has exactly the function libraries and search indexes that the source cluster's masters have between them.
    /// </summary>
    public bool HasDefinitionsOf(SlotDigests source) => _definitions.All(digests => digests.SetEquals(source.AllDefinitions));
}
