using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the top-k commands.</summary>
internal static class TopKCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("topk.add", -3, "2.0.0", Write | DenyOom)
        {
            Categories = AclCategories.TopK,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Counts items in a top-k list, and returns those that they expel.",
            Syntax = "key.key items+",
            Complexity = "O(N*K)",
        },
        new("topk.count", -3, "2.0.0", ReadOnly)
        {
            Categories = AclCategories.TopK,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Estimates the counts of items in a top-k list.",
            Syntax = "key.key item+",
            Complexity = "O(N)",
        },
        new("topk.incrby", -4, "2.0.0", Write | DenyOom)
        {
            Categories = AclCategories.TopK,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Increases the counts of items in a top-k list, and returns those that they expel.",
            Syntax = "key.key items{item increment.int}+",
            Complexity = "O(N*K)",
        },
        new("topk.info", 2, "2.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.TopK,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the size, width, depth and decay of a top-k list.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("topk.list", -2, "2.0.0", ReadOnly)
        {
            Categories = AclCategories.TopK,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the items of a top-k list, the most frequent first.",
            Syntax = "key.key [withcount!WITHCOUNT]",
            Complexity = "O(K*log(K))",
        },
        new("topk.query", -3, "2.0.0", ReadOnly)
        {
            Categories = AclCategories.TopK,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells whether items are in a top-k list.",
            Syntax = "key.key item+",
            Complexity = "O(N*K)",
        },
        new("topk.reserve", -3, "2.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.TopK,
            Keys = [KeySpec.Range("RW insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Creates a top-k list.",
            Syntax = "key.key topk.int [params{width.int depth.int decay.double}]",
            Complexity = "O(1)",
        },
    ];
}
