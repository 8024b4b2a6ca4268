using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the time series commands.</summary>
internal static class TimeSeriesCommandDefinitions
{
    private const string Settings = "[RETENTION=retention.int] [ENCODING=encoding] [CHUNK_SIZE=size.int] [DUPLICATE_POLICY=policy] "
        + "[IGNORE=ignore{time.int difference.double}] [LABELS=labels{label text}+]";

    private const string Range = "from to [latest!LATEST] [FILTER_BY_TS=timestamp.int+] [FILTER_BY_VALUE=values{min.double max.double}] [COUNT=count.int] "
        + "[aggregation{[ALIGN=alignment] AGGREGATION=aggregators duration.int [BUCKETTIMESTAMP=position] [empty!EMPTY]}]";

    private const string Labels = "[labels(withlabels!WITHLABELS|SELECTED_LABELS=label+)] FILTER=filter+";
    private const string Grouping = "[grouping{GROUPBY=label REDUCE=reducer}]";

    public static readonly CommandRow[] Rows =
    [
        new("ts.add", -4, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.TimeSeries,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds a sample to a time series, which it creates if needed.",
            Syntax = $"key.key timestamp value.double [ON_DUPLICATE=override] {Settings}",
            Complexity = "O(R) for R rules",
        },
        new("ts.alter", -2, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.TimeSeries,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Changes the settings and labels of a time series.",
            Syntax = $"key.key {Settings}",
            Complexity = "O(N) for N labels",
        },
        new("ts.create", -2, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.TimeSeries,
            Keys = [KeySpec.Range("RW insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Creates a time series.",
            Syntax = $"key.key {Settings}",
            Complexity = "O(N) for N labels",
        },
        new("ts.createrule", -6, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.TimeSeries,
            Keys = [KeySpec.Range("RW update", 1), KeySpec.Range("RW update", 2)],
            Routing = RoutingRules.ByKeys,
            Summary = "Makes one time series receive the aggregated samples of another.",
            Syntax = "source.key destination.key1 AGGREGATION=aggregator duration.int [alignment.int]",
            Complexity = "O(R) for R rules",
        },
        new("ts.decrby", -3, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.TimeSeries,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds a sample that is less than the newest by an amount.",
            Syntax = $"key.key amount.double [TIMESTAMP=timestamp] {Settings}",
            Complexity = "O(R) for R rules",
        },
        new("ts.del", 4, "1.6.0", Write)
        {
            Categories = AclCategories.TimeSeries,
            Keys = [KeySpec.Range("RW delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Deletes the samples between two times.",
            Syntax = "key.key from to",
            Complexity = "O(N) for N deleted samples",
        },
        new("ts.deleterule", 3, "1.0.0", Write)
        {
            Categories = AclCategories.TimeSeries,
            Keys = [KeySpec.Range("RW update", 1), KeySpec.Range("RW update", 2)],
            Routing = RoutingRules.ByKeys,
            Summary = "Deletes a compaction rule, and keeps both time series.",
            Syntax = "source.key destination.key1",
            Complexity = "O(R) for R rules",
        },
        new("ts.get", -2, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.TimeSeries,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the newest sample of a time series.",
            Syntax = "key.key [latest!LATEST]",
            Complexity = "O(1)",
        },
        new("ts.incrby", -3, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.TimeSeries,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds a sample that is greater than the newest by an amount.",
            Syntax = $"key.key amount.double [TIMESTAMP=timestamp] {Settings}",
            Complexity = "O(R) for R rules",
        },
        new("ts.info", -2, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.TimeSeries,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the settings, labels, rules and size of a time series.",
            Syntax = "key.key [debug!DEBUG]",
            Complexity = "O(1)",
        },
        new("ts.madd", -4, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.TimeSeries,
            Keys = [KeySpec.Range("RW update", 1, -1, 3)],
            Routing = RoutingRules.Split(ReplyMergeMode.Values),
            Summary = "Adds samples to existing time series.",
            Syntax = "sample{key.key timestamp value.double}+",
            Complexity = "O(N*R) for N samples and R rules",
        },
        new("ts.mget", -3, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.TimeSeries,
            Routing = RoutingRules.Query,
            Summary = "Returns the newest sample of each time series that has certain labels.",
            Syntax = $"[latest!LATEST] {Labels}",
            Complexity = "O(N) for N time series",
        },
        new("ts.mrange", -5, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.TimeSeries,
            Routing = RoutingRules.Query,
            Summary = "Returns the samples in a range of each time series that has certain labels.",
            Syntax = $"{Range} {Labels} {Grouping}",
            Complexity = "O(N) for N samples in the range",
        },
        new("ts.mrevrange", -5, "1.4.0", ReadOnly)
        {
            Categories = AclCategories.TimeSeries,
            Routing = RoutingRules.Query,
            Summary = "Returns the samples in a range of each time series that has certain labels, newest first.",
            Syntax = $"{Range} {Labels} {Grouping}",
            Complexity = "O(N) for N samples in the range",
        },
        new("ts.queryindex", -2, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.TimeSeries,
            Routing = RoutingRules.Query,
            Summary = "Returns the keys of the time series that have certain labels.",
            Syntax = "filter+",
            Complexity = "O(N) for N time series",
        },
        new("ts.range", -4, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.TimeSeries,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns or aggregates the samples between two times.",
            Syntax = $"key.key {Range}",
            Complexity = "O(N) for N samples in the range",
        },
        new("ts.revrange", -4, "1.4.0", ReadOnly)
        {
            Categories = AclCategories.TimeSeries,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns or aggregates the samples between two times, newest first.",
            Syntax = $"key.key {Range}",
            Complexity = "O(N) for N samples in the range",
        },
    ];
}
