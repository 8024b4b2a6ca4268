using System.Text;
using AkkaKv.Commands.Handlers.Keys;
using AkkaKv.Keyspace;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>Propagates writes to series in forms that depend neither on the clock nor on the settings of the server that replays them.</summary>
internal static class SeriesPropagation
{
    private const int CreateArgumentCount = 13;

    /// <summary>
    /// Ends the write of a sample whose rules have reached other slots in a round. The destinations' own writes may arrive earlier or later, by another
    /// shard's log or a slot move, so whoever replays it must leave them alone.
    /// </summary>
    private static ReadOnlySpan<byte> SourceOnly => "AKKAKV_SOURCE_ONLY"u8;

    public static bool IsForSourceOnly(CommandContext context) => context.IsReplicated && context.IsWord(context.Args.Count - 1, SourceOnly);

    /// <summary>Propagates a whole series, after a change that a server without the other ends of its rules could not repeat.</summary>
    public static void Value(CommandContext context, ReadOnlySpan<byte> key)
    {
        KeyValueEntry entry = context.Database.Find(key);
        if (entry.MemoryUsage > Database.MaxLength / 2)
        {
            context.Series!.Result.Refusal = "CROSSSLOT A request across shards cannot change the rules or delete samples of a series with more than 256 MB";
            return;
        }

        ReadOnlyMemory<byte> payload = DumpPayload.Create(entry, compress: true);
        CopyAsRestorePropagation.Propagate(context, context.Database, key, payload.Span);
    }

    public static void Create(CommandContext context, SeriesView series)
    {
        SeriesSettings settings = series.Settings;
        int labelCount = series.Labels.Count;
        context.PropagateInstead(CreateArgumentCount + (labelCount == 0 ? 0 : 1 + (2 * labelCount)));
        context.PropagateArgument("TS.CREATE"u8);
        context.PropagateArgument(series.Key);
        context.PropagateArgument("RETENTION"u8);
        context.PropagateArgument(settings.RetentionMs);
        context.PropagateArgument("ENCODING"u8);
        context.PropagateArgument(settings.IsPlain ? "UNCOMPRESSED"u8 : "COMPRESSED"u8);
        context.PropagateArgument("CHUNK_SIZE"u8);
        context.PropagateArgument(settings.ChunkBytes);
        context.PropagateArgument("DUPLICATE_POLICY"u8);
        Policy(context, settings.Duplicates);
        context.PropagateArgument("IGNORE"u8);
        context.PropagateArgument(settings.IgnoredMs);
        Number(context, settings.IgnoredDifference);
        if (labelCount > 0)
        {
            context.PropagateArgument("LABELS"u8);
        }

        for (LabelSet labels = series.Labels; labels.MoveNext();)
        {
            context.PropagateArgument(labels.Name);
            context.PropagateArgument(labels.Value);
        }
    }

    /// <summary>Propagates one sample, with a policy if that differs from the series' own.</summary>
    public static void Add(CommandContext context, ReadOnlySpan<byte> key, Sample sample, DuplicatePolicy policy = DuplicatePolicy.Unset)
    {
        bool isSourceOnly = LeavesDestinations(context, key);
        context.PropagateInstead((policy == DuplicatePolicy.Unset ? 4 : 6) + (isSourceOnly ? 1 : 0));
        context.PropagateArgument("TS.ADD"u8);
        context.PropagateArgument(key);
        context.PropagateArgument(sample.Time);
        Number(context, sample.Value);
        if (policy != DuplicatePolicy.Unset)
        {
            context.PropagateArgument("ON_DUPLICATE"u8);
            Policy(context, policy);
        }

        if (isSourceOnly)
        {
            context.PropagateArgument(SourceOnly);
        }
    }

    /// <summary>Propagates the running TS.INCRBY or TS.DECRBY with its time.</summary>
    public static void Increment(CommandContext context, long time)
    {
        bool isSourceOnly = LeavesDestinations(context, context.Args[1]);
        context.PropagateInstead(isSourceOnly ? 6 : 5);
        context.PropagateArgument(context.Row.NameBytes.Span);
        context.PropagateArgument(context.Args[1]);
        context.PropagateArgument(context.Args[2]);
        context.PropagateArgument("TIMESTAMP"u8);
        context.PropagateArgument(time);
        if (isSourceOnly)
        {
            context.PropagateArgument(SourceOnly);
        }
    }

    public static void Delete(CommandContext context, ReadOnlySpan<byte> key, long from, long to)
    {
        context.PropagateInstead(4);
        context.PropagateArgument("TS.DEL"u8);
        context.PropagateArgument(key);
        context.PropagateArgument(from);
        context.PropagateArgument(to);
    }

    /// <summary>Whether a replay of the running write must not touch the destinations of its series.</summary>
    public static bool LeavesDestinations(CommandContext context, ReadOnlySpan<byte> key) =>
        context.Series is null ? IsForSourceOnly(context) : RuleLinks.HasRuleAcrossSlots(context.Database.Find(key), context.Cluster!.Placement);

    private static void Policy(CommandContext context, DuplicatePolicy policy)
    {
        Span<byte> name = stackalloc byte[8];
        Ascii.ToUpper(SeriesArguments.NameOf(policy), name, out int length);
        context.PropagateArgument(name[..length]);
    }

    private static void Number(CommandContext context, double value)
    {
        Span<byte> text = stackalloc byte[ShortestDoubleFormatter.MaxLength];
        context.PropagateArgument(double.IsNaN(value) ? "nan"u8 : value == 0 && double.IsNegative(value) ? "-0"u8
            : text[..ShortestDoubleFormatter.FormatArgument(value, text)]);
    }
}
