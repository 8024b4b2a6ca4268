using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the Bloom filter commands. Their version numbers are RedisBloom's.</summary>
internal static class BloomCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("bf.add", 3, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Bloom,
            Keys = [KeySpec.Range("RW access insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds an item to a Bloom filter, which is created if it is missing.",
            Syntax = "key.key item",
            Complexity = "O(k)",
        },
        new("bf.card", 2, "2.4.4", ReadOnly | Fast)
        {
            Categories = AclCategories.Bloom,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns how many items were added to a Bloom filter.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("bf.debug", 2, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Bloom,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Describes the sub-filters of a Bloom filter.",
            Syntax = "key.key",
            Complexity = "O(N)",
        },
        new("bf.exists", 3, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Bloom,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells whether a Bloom filter may have an item.",
            Syntax = "key.key item",
            Complexity = "O(k)",
        },
        new("bf.info", -2, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Bloom,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the size and the parameters of a Bloom filter.",
            Syntax = "key.key [figure(capacity!CAPACITY|size!SIZE|filters!FILTERS|items!ITEMS|expansion!EXPANSION)]",
            Complexity = "O(1)",
        },
        new("bf.insert", -4, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Bloom,
            Keys = [KeySpec.Range("RW access insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds items to a Bloom filter, which is created with these parameters if it is missing.",
            Syntax =
                "key.key [CAPACITY=capacity.int] [ERROR=error.double] [EXPANSION=expansion.int] [nocreate!NOCREATE] [nonscaling!NONSCALING] items!ITEMS item+",
            Complexity = "O(k*N)",
        },
        new("bf.loadchunk", 4, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Bloom,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Restores a part of a Bloom filter that BF.SCANDUMP has returned.",
            Syntax = "key.key iterator.int data",
            Complexity = "O(N)",
        },
        new("bf.madd", -3, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Bloom,
            Keys = [KeySpec.Range("RW access insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds items to a Bloom filter, which is created if it is missing.",
            Syntax = "key.key item+",
            Complexity = "O(k*N)",
        },
        new("bf.mexists", -3, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Bloom,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells for each item whether a Bloom filter may have it.",
            Syntax = "key.key item+",
            Complexity = "O(k*N)",
        },
        new("bf.reserve", -4, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Bloom,
            Keys = [KeySpec.Range("RW insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Creates an empty Bloom filter.",
            Syntax = "key.key error-rate.double capacity.int [EXPANSION=expansion.int] [nonscaling!NONSCALING]",
            Complexity = "O(N)",
        },
        new("bf.scandump", 3, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Bloom,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the next part of a Bloom filter.",
            Syntax = "key.key iterator.int",
            Complexity = "O(N)",
        },
    ];
}
