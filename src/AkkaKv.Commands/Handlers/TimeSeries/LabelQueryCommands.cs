using System.Buffers;
using System.Text;
using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Commands.Search.Shards;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Protocol;
using AkkaKv.Search;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>TS.QUERYINDEX, TS.MGET, TS.MRANGE and TS.MREVRANGE, which select series by their labels.</summary>
/// <remarks>
/// With shards they use the stages of a search (<see cref="ShardQueryProtocol"/>): each master returns its matches, the router checks that these cover
/// every slot once, and one master sorts and groups them.
/// </remarks>
internal static class LabelQueryCommands
{
    /// <summary>The router and the master that merges each hold several copies of all shards' results.</summary>
    private const long PartBytesMax = 256 * 1024 * 1024;

    private static ReadOnlySpan<byte> Malformed =>
        "ERR The router's request for a part of a query is malformed; check that all nodes have the same release"u8;

    private static ReadOnlySpan<byte> NotPermitted =>
        "ERR TSDB: current user doesn't have read permission to one or more keys that match the specified filter"u8;

    public static CommandHandler Of(LabelQueryKind kind) => context =>
    {
        TimeSeriesModule module = context.Module<TimeSeriesModule>();
        module.Budget.Begin(context);
        long start = context.Reply.Output.Length;
        try
        {
            Run(context, new LabelQuery(kind, module.Reader, module.Budget));
            module.Budget.End(context);
        }
        catch (SearchException e)
        {
            context.Reply.Output.Truncate(start);
            context.Reply.Error(e.Message);
        }
    };

    private static void Run(CommandContext context, LabelQuery query)
    {
        RequestArguments args = context.Args;
        ClusterState? cluster = context.Cluster;
        if (cluster is not null && RoutedSearchRequests.MayBeStage(context) && args.Count > 2 && Ascii.Equals(args[2], ShardQueryProtocol.Marker))
        {
            RunStage(context, cluster, query);
        }
        else if (cluster is { OwnsAll: false })
        {
            context.RefuseAcrossShards(RoutedSearchRequests.Refusal(context.Row));
        }
        else if (query.TryRead(context, args) && FindMatches(context, query, cluster is null ? null : new SearchedSlots(cluster)) is { } matches)
        {
            LabelQueryReplies.Write(context.Reply, query, matches);
        }
    }

    private static void RunStage(CommandContext context, ClusterState cluster, LabelQuery query)
    {
        const int InputsAt = ShardQueryProtocol.FixedArgumentCount;
        RequestArguments args = context.Args;
        if (args.Count <= InputsAt || !DecimalNumber.TryParse(args[InputsAt - 1], out long inputs) || inputs < 0 || inputs >= args.Count - InputsAt)
        {
            context.Reply.Error(Malformed);
            return;
        }

        RequestArguments request = args.From(InputsAt + (int)inputs);
        if (!context.RequireArity(context.Row.AcceptsCount(request.Count)) || !query.TryRead(context, request))
        {
            return;
        }

        if (!Ascii.Equals(args[3], ShardQueryProtocol.Merge))
        {
            WritePart(context, query, new SearchedSlots(cluster));
            return;
        }

        List<SeriesMatch> matches = [];
        for (int index = 0; index < inputs; index++)
        {
            query.Budget.ChargeMatches(args[InputsAt + index].Length);
            if (!context.Require(SeriesMatch.TryReadAll(args[InputsAt + index], query.Reader.Query.Width, matches), Malformed))
            {
                return;
            }
        }

        // In a transaction, the other shards do not know the user.
        if (context.Require(query.Kind == LabelQueryKind.Keys || matches.TrueForAll(match => MayRead(context, match.Key)), NotPermitted))
        {
            LabelQueryReplies.Write(context.Reply, query, matches);
        }
    }

    private static void WritePart(CommandContext context, LabelQuery query, SearchedSlots slots)
    {
        if (query.GroupLabel is not null)
        {
            query.Budget.BeginGroupedPart();
        }

        if (FindMatches(context, query, slots, Math.Min(PartBytesMax, context.Settings.ProtoMaxBulkLength)) is not { } matches)
        {
            return;
        }

        var part = new ArrayBufferWriter<byte>((int)matches.Sum(match => match.Size) + 1);
        matches.ForEach(match => match.Write(part));
        context.Reply.Array(4);

        // This stands for the fingerprint of a definition. Shards have none to disagree on.
        context.Reply.Bulk("labels"u8);
        context.Reply.Bulk(ShardQueryProtocol.Merge);
        context.Reply.Bulk(slots.ToString());
        context.Reply.Bulk(part.WrittenSpan);
    }

    /// <summary>Reads the series that pass the filters. Returns null after writing an error.</summary>
    private static List<SeriesMatch>? FindMatches(CommandContext context, LabelQuery query, SearchedSlots? slots, long partBytesLeft = long.MaxValue)
    {
        List<SeriesMatch> matches = [];
        var filters = new LabelFilterSet(query.Filters);
        foreach (byte[] key in CandidatesOf(context.Database, query).Where(key => context.Copies is null || !KeyCopies.IsCopy(key)))
        {
            bool isSearched = slots?.Filter is not { } filter || filter(slots.Placement.SlotOf(key));
            if (!isSearched || context.LookupQuiet(key) is not { Exists: true } entry || !filters.Passes(new SeriesView(entry).Labels))
            {
                continue;
            }

            var series = new SeriesView(entry);
            var match = new SeriesMatch(key, query.NeedsLabels ? series.Labels.Bytes.ToArray() : [], new SampleRows());
            if (query.Kind != LabelQueryKind.Keys && !TryOpen(context, query, entry, match.Rows))
            {
                return null;
            }

            ReadRange(query, match, partBytesLeft);
            partBytesLeft -= match.Size;
            matches.Add(match);
        }

        return matches;
    }

    /// <summary>The keys that pass the most selective matcher. They are copied, because a lookup can remove an expired key from the index.</summary>
    private static List<byte[]> CandidatesOf(Database database, LabelQuery query) => LabelIndex.Of(database) is not { } index ? [] :
    [
        .. query.Filters.Where(filter => filter.IsMatcher)
            .Select(filter => filter.Values!.Select(value => index.KeysWith(filter.Name, value)).ToList())
            .MinBy(sets => sets.Sum(keys => (long)keys.Count))!
            .SelectMany(keys => keys).Distinct().Order(StringComparer.Ordinal).Select(Encoding.Latin1.GetBytes),
    ];

    /// <summary>Reads the rows of the open series, if the query has a range, and charges the match as it grows.</summary>
    private static void ReadRange(LabelQuery query, SeriesMatch match, long partBytesLeft)
    {
        long charged = 0;
        for (bool hasMore = true; hasMore; charged = match.Size)
        {
            hasMore = query.Kind is LabelQueryKind.Range or LabelQueryKind.ReverseRange && query.Reader.ReadBatch(match.Rows);
            query.Budget.ChargeMatches(match.Size - charged);
            if (match.Size > partBytesLeft)
            {
                throw new SearchException(
                    "ERR TSDB: the result of one shard exceeds 256 MB or proto-max-bulk-len; narrow the filter or the range, or aggregate");
            }
        }
    }

    private static bool TryOpen(CommandContext context, LabelQuery query, KeyValueEntry entry, SampleRows rows)
    {
        var series = new SeriesView(entry);
        if (!MayRead(context, series.Key.ToArray()))
        {
            return context.Refuse(NotPermitted);
        }

        if (query.Reader.Query.WantsLatest && series.HasSource && !RuleLinks.RequireReach(context, entry))
        {
            return false;
        }

        context.CountUse(entry);
        if (query.Kind != LabelQueryKind.Newest)
        {
            SeriesReadCommands.Open(context, query.Reader, series, query.Budget);
        }
        else if (SeriesReadCommands.NewestOf(context, series, query.Reader.Query.WantsLatest) is { } newest)
        {
            rows.Add(newest);
        }

        return true;
    }

    /// <summary>The command names no keys, so the usual check of permissions has seen none.</summary>
    private static bool MayRead(CommandContext context, byte[] key) =>
        context.Session.Account is not { HasAllPermissions: false } user || user.Selectors.Prepend(user.Root).Any(selector =>
            (selector.Commands.Contains(context.Row) || selector.Commands.FirstArguments(context.Row).Count > 0)
            && (selector.Databases?.Contains(context.Database.Index) ?? true)
            && (selector.AllKeys || selector.Keys.Exists(keys => keys.Permissions.HasFlag(KeyPermissions.Read) && GlobPattern.IsMatch(keys.Pattern, key))));
}
