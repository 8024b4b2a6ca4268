using System.Text;
using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>What a command that selects series by their labels returns for each.</summary>
internal enum LabelQueryKind
{
    Keys,
    Newest,
    Range,
    ReverseRange,
}

/// <summary>The arguments of TS.QUERYINDEX, TS.MGET, TS.MRANGE or TS.MREVRANGE. A method that returns false has written the error.</summary>
internal sealed class LabelQuery(LabelQueryKind kind, RangeReader reader, SeriesQueryBudget budget)
{
    /// <summary>The words that end a list of filters or of selected labels.</summary>
    private static readonly string[] Keywords =
    [
        "WITHLABELS", "SELECTED_LABELS", "FILTER", "GROUPBY", "REDUCE", "LATEST", "COUNT", "AGGREGATION", "ALIGN", "BUCKETTIMESTAMP", "EMPTY",
        "FILTER_BY_TS", "FILTER_BY_VALUE",
    ];

    public LabelQueryKind Kind => kind;

    public RangeReader Reader => reader;

    public SeriesQueryBudget Budget => budget;

    public List<LabelFilter> Filters { get; } = [];

    public bool ShowsAllLabels { get; private set; }

    public List<byte[]> SelectedLabels { get; } = [];

    /// <summary>The label by whose values the series are grouped; null without GROUPBY.</summary>
    public byte[]? GroupLabel { get; private set; }

    public Aggregator Reducer { get; private set; }

    public bool NeedsLabels => ShowsAllLabels || SelectedLabels.Count > 0 || GroupLabel is not null;

    public bool TryRead(CommandContext context, in RequestArguments args)
    {
        reader.Begin(isReverse: kind == LabelQueryKind.ReverseRange);
        bool isRead = kind switch
        {
            LabelQueryKind.Keys => TryReadFilters(context, args, 1, args.Count),
            LabelQueryKind.Newest => TryReadOptions(context, args) && context.RequireArity(Filters.Count > 0),
            _ => new RangeArguments(context, args, reader.Query).TryRead(1, this) && context.Require(Filters.Count > 0, "ERR TSDB: missing FILTER argument"u8),
        };
        return isRead
            && context.Require(Filters.Exists(filter => filter.IsMatcher), "ERR TSDB: please provide at least one matcher"u8)
            && context.Require(!ShowsAllLabels || SelectedLabels.Count == 0, "ERR TSDB: cannot accept WITHLABELS and SELECT_LABELS together"u8)
            && context.Require(
                GroupLabel is null || reader.Query.Width == 1, "ERR TSDB: GROUPBY is not allowed when multiple aggregators are specified"u8);
    }

    /// <summary>Reads the option at an argument, and gives the index after it. As in Redis, an unknown word is skipped.</summary>
    public bool TryReadOption(CommandContext context, in RequestArguments args, int at, out int next)
    {
        next = at + 1;
        ShowsAllLabels |= Ascii.EqualsIgnoreCase(args[at], "WITHLABELS"u8);
        if (Ascii.EqualsIgnoreCase(args[at], "FILTER"u8))
        {
            next = EndOfList(args, next);
            return context.Require(next > at + 1, "ERR TSDB: missing labels for filter argument"u8) && TryReadFilters(context, args, at + 1, next);
        }

        if (Ascii.EqualsIgnoreCase(args[at], "SELECTED_LABELS"u8))
        {
            for (int end = EndOfList(args, next); next < end; next++)
            {
                SelectedLabels.Add(args[next].ToArray());
            }

            return context.Require(next > at + 1, "ERR TSDB: SELECT_LABELS should have at least 1 parameter"u8);
        }

        if (kind == LabelQueryKind.Newest || !Ascii.EqualsIgnoreCase(args[at], "GROUPBY"u8))
        {
            return true;
        }

        next = at + 4;
        if (!context.RequireArity(next <= args.Count && Ascii.EqualsIgnoreCase(args[at + 2], "REDUCE"u8)))
        {
            return false;
        }

        (GroupLabel, Reducer) = (args[at + 1].ToArray(), AggregatorNames.Find(args[at + 3]));
        return context.Require(
            Reducer is not (Aggregator.None or Aggregator.First or Aggregator.Last or Aggregator.TimeWeightedAverage), "ERR TSDB: Invalid reducer type"u8);
    }

    private static int EndOfList(in RequestArguments args, int index)
    {
        while (index < args.Count && !IsKeyword(args[index]))
        {
            index++;
        }

        return index;
    }

    private static bool IsKeyword(ReadOnlySpan<byte> word)
    {
        foreach (string keyword in Keywords)
        {
            if (Ascii.EqualsIgnoreCase(word, keyword))
            {
                return true;
            }
        }

        return false;
    }

    private bool TryReadOptions(CommandContext context, in RequestArguments args)
    {
        for (int index = 1; index < args.Count;)
        {
            reader.Query.WantsLatest |= Ascii.EqualsIgnoreCase(args[index], "LATEST"u8);
            if (!TryReadOption(context, args, index, out index))
            {
                return false;
            }
        }

        return true;
    }

    private bool TryReadFilters(CommandContext context, in RequestArguments args, int start, int end)
    {
        for (int index = start; index < end; index++)
        {
            if (LabelFilter.Parse(args[index]) is not { } filter)
            {
                return context.Refuse("ERR TSDB: failed parsing labels"u8);
            }

            Filters.Add(filter);
        }

        return true;
    }
}
