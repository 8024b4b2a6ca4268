using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the t-digest commands.</summary>
internal static class TDigestCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("tdigest.add", -3, "2.4.0", Write | DenyOom)
        {
            Categories = AclCategories.TDigest,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds observations to a t-digest.",
            Syntax = "key.key value.double+",
            Complexity = "O(N*log(N)+C) for C centroids",
        },
        new("tdigest.byrank", -3, "2.4.0", ReadOnly | Fast)
        {
            Categories = AclCategories.TDigest,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Estimates the observations at ranks of a t-digest.",
            Syntax = "key.key rank.int+",
            Complexity = "O(N*log(C)) for C centroids",
        },
        new("tdigest.byrevrank", -3, "2.4.0", ReadOnly | Fast)
        {
            Categories = AclCategories.TDigest,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Estimates the observations at ranks of a t-digest, counted from the greatest.",
            Syntax = "key.key reverse_rank.int+",
            Complexity = "O(N*log(C)) for C centroids",
        },
        new("tdigest.cdf", -3, "2.4.0", ReadOnly | Fast)
        {
            Categories = AclCategories.TDigest,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Estimates the fractions of the observations of a t-digest that are below values.",
            Syntax = "key.key value.double+",
            Complexity = "O(N*log(C)) for C centroids",
        },
        new("tdigest.create", -2, "2.4.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.TDigest,
            Keys = [KeySpec.Range("RW insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Creates a t-digest.",
            Syntax = "key.key [COMPRESSION=compression.int]",
            Complexity = "O(1)",
        },
        new("tdigest.info", 2, "2.4.0", ReadOnly | Fast)
        {
            Categories = AclCategories.TDigest,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the compression and the counters of a t-digest.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("tdigest.max", 2, "2.4.0", ReadOnly | Fast)
        {
            Categories = AclCategories.TDigest,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the greatest observation of a t-digest.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("tdigest.merge", -4, "2.4.0", Write | DenyOom | MovableKeys)
        {
            Categories = AclCategories.TDigest,
            Keys = [KeySpec.Range("RW access update", 1), KeySpec.Counted("RO access", 2, numberIndex: 0, firstKey: 1, step: 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Merges t-digests into one.",
            Syntax = "destination-key.key numkeys.int source-key.key1+ [COMPRESSION=compression.int] [override!OVERRIDE]",
            Complexity = "O(N*C) for C centroids",
        },
        new("tdigest.min", 2, "2.4.0", ReadOnly | Fast)
        {
            Categories = AclCategories.TDigest,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the least observation of a t-digest.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("tdigest.quantile", -3, "2.4.0", ReadOnly | Fast)
        {
            Categories = AclCategories.TDigest,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Estimates quantiles of a t-digest.",
            Syntax = "key.key quantile.double+",
            Complexity = "O(N*log(C)) for C centroids",
        },
        new("tdigest.rank", -3, "2.4.0", ReadOnly | Fast)
        {
            Categories = AclCategories.TDigest,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Estimates the ranks of values in a t-digest.",
            Syntax = "key.key value.double+",
            Complexity = "O(N*log(C)) for C centroids",
        },
        new("tdigest.reset", 2, "2.4.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.TDigest,
            Keys = [KeySpec.Range("RW delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes all observations from a t-digest.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("tdigest.revrank", -3, "2.4.0", ReadOnly | Fast)
        {
            Categories = AclCategories.TDigest,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Estimates the ranks of values in a t-digest, counted from the greatest.",
            Syntax = "key.key value.double+",
            Complexity = "O(N*log(C)) for C centroids",
        },
        new("tdigest.trimmed_mean", 4, "2.4.0", ReadOnly)
        {
            Categories = AclCategories.TDigest,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Estimates the mean of the observations between two quantiles of a t-digest.",
            Syntax = "key.key low_cut_quantile.double high_cut_quantile.double",
            Complexity = "O(C) for C centroids",
        },
    ];
}
