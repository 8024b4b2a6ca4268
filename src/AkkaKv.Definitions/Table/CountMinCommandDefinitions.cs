using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the count-min sketch commands.</summary>
internal static class CountMinCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("cms.incrby", -4, "2.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Cms,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Increases the counts of items in a count-min sketch.",
            Syntax = "key.key items{item increment.int}+",
            Complexity = "O(N)",
        },
        new("cms.info", 2, "2.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Cms,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the width, depth and total count of a count-min sketch.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("cms.initbydim", 4, "2.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Cms,
            Keys = [KeySpec.Range("RW insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Creates a count-min sketch of a width and a depth.",
            Syntax = "key.key width.int depth.int",
            Complexity = "O(1)",
        },
        new("cms.initbyprob", 4, "2.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Cms,
            Keys = [KeySpec.Range("RW insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Creates a count-min sketch for an error and the probability of exceeding it.",
            Syntax = "key.key error.double probability.double",
            Complexity = "O(1)",
        },
        new("cms.merge", -4, "2.0.0", Write | DenyOom | MovableKeys)
        {
            Categories = AclCategories.Cms,
            Keys = [KeySpec.Range("RW access update", 1), KeySpec.Counted("RO access", 2, numberIndex: 0, firstKey: 1, step: 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Stores the weighted sum of count-min sketches.",
            Syntax = "destination.key numkeys.int source.key1+ [WEIGHTS=weight.int+]",
            Complexity = "O(N)",
        },
        new("cms.query", -3, "2.0.0", ReadOnly)
        {
            Categories = AclCategories.Cms,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Estimates the counts of items in a count-min sketch.",
            Syntax = "key.key item+",
            Complexity = "O(N)",
        },
    ];
}
