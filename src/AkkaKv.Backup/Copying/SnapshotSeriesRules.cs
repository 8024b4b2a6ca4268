using AkkaKv.Commands.Handlers.TimeSeries;
using AkkaKv.Keyspace;

namespace AkkaKv.Backup.Copying;

/// <summary>Collects the rules of the time series in a snapshot. A rule counts only if both its series name each other.</summary>
internal sealed class SnapshotSeriesRules
{
    private readonly HashSet<SeriesRule> _halves = [];

    public HashSet<SeriesRule> Rules { get; } = [];

    public void Add(int database, KeyValueEntry entry)
    {
        var (source, destinations) = RuleLinks.StoredNamesOf(entry);
        if (source is not null)
        {
            AddHalf(SeriesRule.Of(database, source, entry.Key));
        }

        foreach (var destination in destinations)
        {
            AddHalf(SeriesRule.Of(database, entry.Key, destination));
        }
    }

    /// <summary>Adds the ends that have no partner in another shard's snapshot.</summary>
    public void AddHalvesOf(SnapshotSeriesRules shard)
    {
        foreach (var half in shard._halves)
        {
            AddHalf(half);
        }
    }

    private void AddHalf(SeriesRule rule) => (_halves.Remove(rule) ? Rules : _halves).Add(rule);
}
