using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>Follows the links between the source and the destination of a rule.</summary>
/// <remarks>
/// A rule is in force while both series exist and name each other; with several shards and no quorum they must also share a slot. So deleting, evicting or
/// moving one key never has to visit the other, and keys may arrive in any order. A rule that is not in force is dead: it is hidden, and removed by the next
/// TS.CREATERULE. In a tentative run, the other end is reached only through <see cref="CommandContext.Series"/>.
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
        TryFindDestination(context, source, destination, out entry) && (!context.IsFromMaster || ShareSlot(context, source, destination))
        && !SeriesPropagation.IsForSourceOnly(context);

    /// <summary>The name by which the other ends know a key, which may be a copy.</summary>
    public static ReadOnlySpan<byte> NameOf(CommandContext context, ReadOnlySpan<byte> key) => context.Copies is { } copies ? copies.KeyOf(key) : key;

    /// <summary>Whether a stored rule is in force. One whose destination is out of reach counts as such.</summary>
    public static bool IsInForce(CommandContext context, ReadOnlySpan<byte> source, ReadOnlySpan<byte> destination)
    {
        if (context.Series is not { } exchange)
        {
            return IsOutOfReach(context, source, destination) || TryFindDestination(context, source, destination, out _);
        }

        ReadOnlySpan<byte> name = NameOf(context, source);
        return !name.SequenceEqual(destination) && exchange.EndOf(destination) is { HasSource: true } end && name.SequenceEqual(end.Source.Span);
    }

    /// <summary>Whether a rule in force writes to a series. One whose source is out of reach counts as such.</summary>
    public static bool IsDestination(CommandContext context, SeriesView series) =>
        TryFindRuleOf(context, series, out _) || (series.HasSource && IsOutOfReach(context, series.Key, series.Source));

    /// <summary>The value that a rule's open bucket has so far, if any.</summary>
    public static Sample? OpenBucketOf(in CompactionRule rule) =>
        rule.State.Count > 0 || BucketState.StartsAtZero(rule.Aggregator) ? new Sample(rule.OpenBucket, rule.State.Result(rule.Aggregator)) : null;

    /// <summary>The number of a series' rules that are in force.</summary>
    public static int CountRules(CommandContext context, SeriesView source)
    {
        int count = 0;
        foreach (ref readonly CompactionRule rule in source.Rules)
        {
            count += IsInForce(context, source.Key, rule.Destination.Span) ? 1 : 0;
        }

        return count;
    }

    public static void RemoveDeadRules(CommandContext context, SeriesEditor source)
    {
        for (int index = source.Rules.Length - 1; index >= 0; index--)
        {
            if (!IsInForce(context, source.View.Key, source.Rules[index].Destination.Span))
            {
                source.RemoveRule(index);
            }
        }
    }

    /// <summary>The open bucket of the rule that writes to a series, if it is later than the series' samples.</summary>
    public static Sample? LatestOf(CommandContext context, SeriesView destination)
    {
        if (!TryFindRuleOf(context, destination, out Sample? open))
        {
            return null;
        }

        // The reply shows the source, which the command does not name, so it must wait for the quorum like any command without keys.
        context.Session.RevealedOffset = long.MaxValue;
        return open?.Time > (destination.IsEmpty ? CompactionRule.NoBucket : destination.Last.Time) ? open : null;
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
        context.Cluster is null || context.IsReplicated || context.Series is not null
        || ((ShareSlot(context, one, other) || (LinksAnySlots(context) && context.Cluster.OwnMove is null))
            && !KeyCopies.IsCopy(one) && !KeyCopies.IsCopy(other))
        || context.RefuseAcrossShards(
            "CROSSSLOT The keys of a compaction rule, and of a script that uses it, must be in one slot; give them a common hash tag or a placement rule");

    /// <summary>Refuses to use rules whose other ends only a tentative run can reach. A script that has called the command then begins again as one.</summary>
    public static bool RequireReach(CommandContext context, KeyValueEntry entry, bool changesLinks = false)
    {
        if (!IsLinked(new SeriesView(entry)) || context.Cluster is not { } cluster || context.IsReplicated || context.Series is not null)
        {
            return true;
        }

        // The target of a move could not repeat a change of links, because it lacks the keys that stay.
        bool hasAllEnds = context.HasAllKeys && !(changesLinks && cluster.OwnMove is not null);
        return (!KeyCopies.IsCopy(entry.Key) && (hasAllEnds || !context.HasRulesAcrossShards || !RuleUses.LinksOtherSlot(entry, cluster)))
            || context.RefuseAcrossShards(
                "CROSSSLOT This request cannot reach the other key of a compaction rule; send it to the masters through a router, or use a common hash tag");
    }

    /// <summary>Ends a write that has missed another end, before it changes anything. No client sees the reply.</summary>
    public static bool RequireKnownEnds(CommandContext context)
    {
        if (context.Series is not { HasMissed: true })
        {
            return true;
        }

        context.Reply.NullBulk();
        return false;
    }

    /// <summary>Refuses a RENAME that the other ends of its rules could not follow. Call it after both keys were looked up.</summary>
    public static bool AllowRename(CommandContext context, ReadOnlySpan<byte> from, ReadOnlySpan<byte> to)
    {
        if (context.Cluster is null || context.Series is not null || context.Database.Find(from) is not { Exists: true, Type: ModuleTypes.TimeSeries } entry)
        {
            return true;
        }

        var series = new SeriesView(entry);
        return RequireReach(context, entry, changesLinks: true)
            && ((CountRules(context, series) == 0 && !IsDestination(context, series)) || RequireOneSlot(context, from, to));
    }

    /// <summary>Gives the other ends of a renamed key's rules its new name.</summary>
    public static void FollowRename(CommandContext context, ReadOnlySpan<byte> from, ReadOnlySpan<byte> to)
    {
        if (context.Database.Find(to) is not { Type: ModuleTypes.TimeSeries } entry)
        {
            return;
        }

        var series = new SeriesView(entry);
        if (context.Series is not null)
        {
            RuleEffects.SendRename(context, series, from);
            return;
        }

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
            Redirect(new SeriesEditor(context.Database, other), from, to);
            context.SignalModified(series.Source);
        }
    }

    /// <summary>Gives a source the new name of one of its destinations.</summary>
    public static void Redirect(SeriesEditor source, ReadOnlySpan<byte> from, ReadOnlySpan<byte> to)
    {
        // A rule for the key that was overwritten must not come into force for the new one.
        if (source.View.IndexOfRule(to) is >= 0 and int dead)
        {
            source.RemoveRule(dead);
        }

        source.RedirectRule(source.View.IndexOfRule(from), to);
    }

    /// <summary>Finds the rule in force that writes to a series, and its open bucket.</summary>
    private static bool TryFindRuleOf(CommandContext context, SeriesView destination, out Sample? open)
    {
        open = null;
        if (!destination.HasSource || destination.Source.SequenceEqual(NameOf(context, destination.Key)))
        {
            return false;
        }

        if (context.Series is { } exchange)
        {
            byte[] name = NameOf(context, destination.Key).ToArray();
            OpenBucket? told = exchange.EndOf(destination.Source).Rules.FirstOrDefault(rule => rule.Destination.Span.SequenceEqual(name));
            open = told is { HasValue: true } ? new Sample(told.Start, told.Value) : null;
            return told is not null;
        }

        int index = TryFindOther(context, destination.Key, destination.Source, out KeyValueEntry entry)
            ? new SeriesView(entry).IndexOfRule(destination.Key)
            : -1;
        open = index < 0 ? null : OpenBucketOf(new SeriesView(entry).Rules[index]);
        return index >= 0;
    }

    private static bool IsOutOfReach(CommandContext context, ReadOnlySpan<byte> own, ReadOnlySpan<byte> other) =>
        context is { Series: null, Cluster.OwnsAll: false, HasRulesAcrossShards: true, IsReplicated: false } && !ShareSlot(context, own, other);

    private static bool IsLinked(SeriesView series) => series.HasSource || !series.Rules.IsEmpty;

    /// <summary>Without a quorum, such rules keep the cluster from splitting; see <see cref="CrossSlotRuleScan"/>.</summary>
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
