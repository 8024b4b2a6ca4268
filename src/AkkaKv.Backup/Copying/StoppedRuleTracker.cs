using System.Text;
using AkkaKv.Commands.Handlers.TimeSeries;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Copying;

/// <summary>
/// Finds the rules of time series that a copy's target does not apply, from the snapshots and commands that the target gets. It may still name a rule
/// whose series was deleted or has expired since. That affects only the warning and a promotion, because a cutover looks at new snapshots.
/// </summary>
/// <param name="placement">The target's placement rules; null if it has no slots.</param>
internal sealed class StoppedRuleTracker(KeyPlacement? placement)
{
    private readonly HashSet<SeriesRule> _stopped = [];

    /// <summary>For each series that has or had a rule, one such rule.</summary>
    private readonly Dictionary<(int Database, string Key), SeriesRule> _linked = [];
    private string[]? _losses;

    /// <inheritdoc cref="SeriesRule.DescribeStopped"/>
    public IReadOnlyList<string> Losses => _losses ??= SeriesRule.DescribeStopped(_stopped);

    public void NoteValue(int database, KeyValueEntry entry)
    {
        foreach (var destination in placement is null ? [] : RuleLinks.StoredNamesOf(entry).Destinations)
        {
            Add(SeriesRule.Of(database, entry.Key, destination));
        }
    }

    public void NoteCommand(int database, in RequestArguments command)
    {
        if (placement is null || command.Count < 3)
        {
            return;
        }

        if (Ascii.EqualsIgnoreCase(command[0], "TS.CREATERULE"u8))
        {
            Add(SeriesRule.Of(database, command[1], command[2]));
        }
        else if (Ascii.EqualsIgnoreCase(command[0], "TS.DELETERULE"u8))
        {
            _losses = _stopped.Remove(SeriesRule.Of(database, command[1], command[2])) ? null : _losses;
        }
        else if (_linked.Count > 0 && (Ascii.EqualsIgnoreCase(command[0], "RENAME"u8) || Ascii.EqualsIgnoreCase(command[0], "RENAMENX"u8))
            && _linked.Remove((database, Encoding.Latin1.GetString(command[1])), out var rule))
        {
            _linked[(database, Encoding.Latin1.GetString(command[2]))] = rule;
            if (placement.SlotOf(command[1]) != placement.SlotOf(command[2]))
            {
                Stop(rule);
            }
        }
    }

    /// <summary>Forgets the rules whose source series are about to be written again.</summary>
    public void NoteCleared(SlotSet slots, int? database) => _losses =
        _stopped.RemoveWhere(rule => (database ?? rule.Database) == rule.Database && slots.HasKey(Encoding.Latin1.GetBytes(rule.Source))) > 0 ? null : _losses;

    private void Add(SeriesRule rule)
    {
        _linked[(rule.Database, rule.Source)] = _linked[(rule.Database, rule.Destination)] = rule;
        if (rule.IsSplitBy(placement))
        {
            Stop(rule);
        }
    }

    private void Stop(SeriesRule rule) => _losses = _stopped.Add(rule) ? null : _losses;
}
