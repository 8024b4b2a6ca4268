using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>Follows the links between the source and the destination of a rule.</summary>
/// <remarks>
/// A rule is in force while both series exist, name each other and, with several shards, share a slot. So deleting, evicting or moving one key never has to
/// visit the other, and keys may arrive in any order. A rule that is not in force is dead: it is hidden, and removed by the next TS.CREATERULE.
/// <para>A replica does not know which slot map its master had. It keeps the links between different slots, but leaves their samples to the master.</para>
/// </remarks>
internal static class RuleLinks
{
    /// <summary>Opens a series that is known to exist.</summary>
    public static SeriesEditor Edit(CommandContext context, ReadOnlySpan<byte> key) => new(context.Database, context.Database.Find(key));

    /// <summary>Finds the destination of a stored rule, if the rule is in force.</summary>
    public static bool TryFindDestination(CommandContext context, ReadOnlySpan<byte> source, ReadOnlySpan<byte> destination, out KeyValueEntry entry) =>
        TryFindOther(context, source, destination, out entry) && new SeriesView(entry) is { HasSource: true } other && source.SequenceEqual(other.Source);

    /// <summary>As <see cref="TryFindDestination"/>, if this node computes the destination's samples itself.</summary>
    public static bool TryFindDestinationToWrite(CommandContext context, ReadOnlySpan<byte> source, ReadOnlySpan<byte> destination, out KeyValueEntry entry) =>
        TryFindDestination(context, source, destination, out entry) && (!context.IsFromMaster || ShareSlot(context, source, destination));

    /// <summary>Finds the rule in force that writes to a series.</summary>
    public static bool TryFindRuleOf(CommandContext context, SeriesView destination, out CompactionRule rule)
    {
        rule = default;
        if (!destination.HasSource || !TryFindOther(context, destination.Key, destination.Source, out KeyValueEntry entry))
        {
            return false;
        }

        var source = new SeriesView(entry);
        int index = source.IndexOfRule(destination.Key);
        rule = index < 0 ? default : source.Rules[index];
        return index >= 0;
    }

    /// <summary>The number of a series' rules that are in force.</summary>
    public static int CountRules(CommandContext context, SeriesView source)
    {
        int count = 0;
        foreach (ref readonly CompactionRule rule in source.Rules)
        {
            count += TryFindDestination(context, source.Key, rule.Destination.Span, out _) ? 1 : 0;
        }

        return count;
    }

    public static void RemoveDeadRules(CommandContext context, SeriesEditor source)
    {
        for (int index = source.Rules.Length - 1; index >= 0; index--)
        {
            if (!TryFindDestination(context, source.View.Key, source.Rules[index].Destination.Span, out _))
            {
                source.RemoveRule(index);
            }
        }
    }

    /// <summary>The open bucket of the rule that writes to a series, if it is later than the series' samples.</summary>
    public static Sample? LatestOf(CommandContext context, SeriesView destination)
    {
        if (!TryFindRuleOf(context, destination, out CompactionRule rule))
        {
            return null;
        }

        // The reply shows the source, which the command does not name, so it must wait for the quorum like any command without keys.
        context.Session.RevealedOffset = long.MaxValue;
        bool isShown = rule.OpenBucket > (destination.IsEmpty ? CompactionRule.NoBucket : destination.Last.Time)
            && (rule.State.Count > 0 || BucketState.StartsAtZero(rule.Aggregator));
        return isShown ? new Sample(rule.OpenBucket, rule.State.Result(rule.Aggregator)) : null;
    }

    /// <summary>The keys that a value names as the source and the destinations of its rules, whether these are in force or not.</summary>
    public static (byte[]? Source, byte[][] Destinations) StoredNamesOf(KeyValueEntry entry)
    {
        if (entry.Type != ModuleTypes.TimeSeries)
        {
            return (null, []);
        }

        var series = new SeriesView(entry);
        return (series.HasSource ? series.Source.ToArray() : null, Array.ConvertAll(series.Rules.ToArray(), rule => rule.Destination.Span.ToArray()));
    }

    /// <summary>Whether a key is the source of a rule whose destination would be in another slot.</summary>
    public static bool HasRuleAcrossSlots(KeyValueEntry entry, KeyPlacement placement)
    {
        foreach (ref readonly CompactionRule rule in entry.Type == ModuleTypes.TimeSeries ? new SeriesView(entry).Rules : [])
        {
            if (placement.SlotOf(rule.Destination.Span) != placement.SlotOf(entry.Key))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Refuses to link two keys that a slot move could separate.</summary>
    public static bool RequireOneSlot(CommandContext context, ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) =>
        context.Cluster is null || context.IsReplicated
        || ((ShareSlot(context, one, other) || (LinksAnySlots(context) && context.Cluster.OwnMove is null))
            && !KeyCopies.IsCopy(one) && !KeyCopies.IsCopy(other))
        || context.RefuseAcrossShards(
            "CROSSSLOT The keys of a compaction rule, and of a script that uses it, must be in one slot; give them a common hash tag or a placement rule");

    /// <summary>Refuses to use the rules of the copy on which a request across shards works, because the other end of a rule does not know that name.</summary>
    public static bool RequireOwnName(CommandContext context, SeriesView series) =>
        !IsLinked(series) || context.Cluster is null || context.IsReplicated || !KeyCopies.IsCopy(series.Key) || context.RefuseAcrossShards(
            "CROSSSLOT A series with a compaction rule cannot be used by a script with keys on several shards; give the keys a common hash tag");

    /// <summary>Refuses a RENAME that would take one end of a rule to another slot. Call it after both keys were looked up.</summary>
    public static bool AllowRename(CommandContext context, ReadOnlySpan<byte> from, ReadOnlySpan<byte> to)
    {
        // A request across shards ends by giving each changed copy its key's name back.
        if (context.Cluster is null || context.Copies?.IsCopyOf(from, to) == true
            || context.Database.Find(from) is not { Exists: true, Type: ModuleTypes.TimeSeries } entry)
        {
            return true;
        }

        var series = new SeriesView(entry);
        bool hasRule = KeyCopies.IsCopy(from) ? IsLinked(series) : CountRules(context, series) > 0 || TryFindRuleOf(context, series, out _);
        return !hasRule || RequireOneSlot(context, from, to);
    }

    /// <summary>Gives the other ends of a renamed key's rules its new name.</summary>
    public static void FollowRename(CommandContext context, ReadOnlySpan<byte> from, ReadOnlySpan<byte> to)
    {
        if (context.Database.Find(to) is not { Type: ModuleTypes.TimeSeries } entry)
        {
            return;
        }

        var series = new SeriesView(entry);
        foreach (ref readonly CompactionRule rule in series.Rules)
        {
            ReadOnlySpan<byte> destination = rule.Destination.Span;
            if (!destination.SequenceEqual(to) && TryFindDestination(context, from, destination, out KeyValueEntry found))
            {
                new SeriesEditor(context.Database, found).SetSource(to);
                context.SignalModified(destination);
            }
        }

        if (series.HasSource && TryFindOther(context, to, series.Source, out KeyValueEntry other) && new SeriesView(other).IndexOfRule(from) >= 0)
        {
            // A rule for the key that was overwritten must not come into force for the new one.
            var source = new SeriesEditor(context.Database, other);
            if (source.View.IndexOfRule(to) is >= 0 and int dead)
            {
                source.RemoveRule(dead);
            }

            source.RedirectRule(source.View.IndexOfRule(from), to);
            context.SignalModified(series.Source);
        }
    }

    private static bool IsLinked(SeriesView series) => series.HasSource || !series.Rules.IsEmpty;

    /// <summary>Such rules keep the cluster from splitting; see <see cref="CrossSlotRuleScan"/>.</summary>
    private static bool LinksAnySlots(CommandContext context) =>
        context.Cluster is { OwnsAll: true } && !context.IsBelowFeatureLevel(FeatureLevels.RulesAcrossSlots);

    private static bool ShareSlot(CommandContext context, ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) =>
        context.Cluster is not { } cluster || cluster.SlotOf(one) == cluster.SlotOf(other);

    private static bool TryFindOther(CommandContext context, ReadOnlySpan<byte> own, ReadOnlySpan<byte> other, out KeyValueEntry entry)
    {
        bool mayBeLinked = context.IsFromMaster || ShareSlot(context, own, other) || LinksAnySlots(context);
        entry = mayBeLinked && !own.SequenceEqual(other) ? context.LookupQuiet(other) : default;
        return entry is { Exists: true, Type: ModuleTypes.TimeSeries };
    }
}
