using AkkaKv.Engine.Cluster;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>
/// Looks between requests for a rule that links two slots. Without a quorum, such a rule would stop when the cluster's only shard gives slots
/// away, so that move is refused.
/// </summary>
public sealed class CrossSlotRuleScan(KeyValueStore store, KeyPlacement placement)
{
    private const int ScansPerRound = 128;

    private readonly List<(byte[] Source, byte[] Destination)> _candidates = [];
    private ulong _cursor;
    private int _database;

    /// <summary>Why no slot may move; null while no such rule is known.</summary>
    public string? Refusal { get; private set; }

    /// <summary>Whether such a rule was found, or all keys were seen.</summary>
    public bool IsComplete => Refusal is not null || _database == store.DatabaseCount;

    /// <summary>Begins a scan; null if the shard cannot have such a rule.</summary>
    public static CrossSlotRuleScan? Begin(KeyValueStore store, ClusterState cluster, int featureLevel) =>
        cluster.OwnsAll && featureLevel >= FeatureLevels.RulesAcrossSlots ? new CrossSlotRuleScan(store, cluster.Placement) : null;

    /// <summary>Looks at a few more keys.</summary>
    public void Continue()
    {
        CrossSlotRuleScan self = this;
        for (int scans = 0; scans < ScansPerRound && !IsComplete; scans++)
        {
            _cursor = store[_database].Scan(_cursor, ref self, static (ref CrossSlotRuleScan it, KeyValueEntry entry) => it.Visit(entry));
            CheckCandidates();
            _database += _cursor == 0 ? 1 : 0;
        }
    }

    private void Visit(KeyValueEntry entry)
    {
        foreach (byte[] destination in RuleLinks.StoredNamesOf(entry).Destinations)
        {
            if (placement.SlotOf(destination) != placement.SlotOf(entry.Key))
            {
                _candidates.Add((entry.Key.ToArray(), destination));
            }
        }
    }

    /// <summary>Destinations are looked up after the scan's step, which must not see the table change.</summary>
    private void CheckCandidates()
    {
        foreach ((byte[] source, byte[] destination) in _candidates)
        {
            if (store[_database].Find(destination) is { Exists: true } entry && RuleLinks.StoredNamesOf(entry).Source?.SequenceEqual(source) == true)
            {
                Refusal = $"the time series rule from {IncompatibleKey.Quote(source)} to {IncompatibleKey.Quote(destination)} would stop with a second shard "
                    + "(rename the keys of each such rule so that they have a common hash tag)";
            }
        }

        _candidates.Clear();
    }
}
