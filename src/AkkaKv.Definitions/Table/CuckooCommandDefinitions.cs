using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the cuckoo filter commands. Their version numbers are RedisBloom's.</summary>
internal static class CuckooCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("cf.add", 3, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Cuckoo,
            Keys = [KeySpec.Range("RW access insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds an item to a cuckoo filter, which is created if it is missing.",
            Syntax = "key.key item",
            Complexity = "O(k+i)",
        },
        new("cf.addnx", 3, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Cuckoo,
            Keys = [KeySpec.Range("RW access insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds an item to a cuckoo filter unless it seems to be there.",
            Syntax = "key.key item",
            Complexity = "O(k+i)",
        },

        // Redis flags CF.COMPACT as read-only, although it changes the filter and is propagated.
        new("cf.compact", 2, "1.0.0", Write)
        {
            Categories = AclCategories.Cuckoo,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Moves the items of a cuckoo filter to its older sub-filters.",
            Syntax = "key.key",
            Complexity = "O(k*N)",
        },
        new("cf.count", 3, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Cuckoo,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Estimates how often a cuckoo filter has an item.",
            Syntax = "key.key item",
            Complexity = "O(k)",
        },
        new("cf.debug", 2, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Cuckoo,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Describes a cuckoo filter in one line.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("cf.del", 3, "1.0.0", Write | Fast)
        {
            Categories = AclCategories.Cuckoo,
            Keys = [KeySpec.Range("RW access delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes an item from a cuckoo filter once.",
            Syntax = "key.key item",
            Complexity = "O(k)",
        },
        new("cf.exists", 3, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Cuckoo,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells whether a cuckoo filter may have an item.",
            Syntax = "key.key item",
            Complexity = "O(k)",
        },
        new("cf.info", 2, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Cuckoo,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the size and the parameters of a cuckoo filter.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("cf.insert", -4, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Cuckoo,
            Keys = [KeySpec.Range("RW access insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds items to a cuckoo filter, which is created if it is missing.",
            Syntax = "key.key [CAPACITY=capacity.int] [nocreate!NOCREATE] items!ITEMS item+",
            Complexity = "O(N*(k+i))",
        },
        new("cf.insertnx", -4, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Cuckoo,
            Keys = [KeySpec.Range("RW access insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds the items to a cuckoo filter that do not seem to be there.",
            Syntax = "key.key [CAPACITY=capacity.int] [nocreate!NOCREATE] items!ITEMS item+",
            Complexity = "O(N*(k+i))",
        },
        new("cf.loadchunk", 4, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Cuckoo,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Restores a part of a cuckoo filter that CF.SCANDUMP has returned.",
            Syntax = "key.key iterator.int data",
            Complexity = "O(N)",
        },
        new("cf.mexists", -3, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Cuckoo,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells for each item whether a cuckoo filter may have it.",
            Syntax = "key.key item+",
            Complexity = "O(k*N)",
        },
        new("cf.reserve", -3, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Cuckoo,
            Keys = [KeySpec.Range("RW insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Creates an empty cuckoo filter.",
            Syntax = "key.key capacity.int [BUCKETSIZE=bucketsize.int] [MAXITERATIONS=maxiterations.int] [EXPANSION=expansion.int]",
            Complexity = "O(N)",
        },
        new("cf.scandump", 3, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Cuckoo,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the next part of a cuckoo filter.",
            Syntax = "key.key iterator.int",
            Complexity = "O(N)",
        },
    ];
}
