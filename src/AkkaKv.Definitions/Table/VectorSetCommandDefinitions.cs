using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the vector set commands.</summary>
internal static class VectorSetCommandDefinitions
{
    // Redis uses this key specification for all vector set commands, so even reads need write permission on the key.
    private static readonly KeySpec[] FirstKey = [KeySpec.Range("RW access update", 1)];

    public static readonly CommandRow[] Rows =
    [
        new("vadd", -5, "8.0.0", Write | DenyOom)
        {
            Keys = FirstKey,
            Routing = RoutingRules.ByKeys,
            Summary = "Adds an element to a vector set, or replaces its vector.",
            Syntax = "key.key [REDUCE=dim.int] format(fp32!FP32|values!VALUES) vector element [cas!CAS] [quant_type(noquant!NOQUANT|bin!BIN|q8!Q8)]"
                + " [EF=build-exploration-factor.int] [SETATTR=attributes] [M=numlinks.int]",
            Complexity = "O(log N)",
        },
        new("vcard", 2, "8.0.0", ReadOnly | Fast)
        {
            Keys = FirstKey,
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the number of elements in a vector set.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("vdim", 2, "8.0.0", ReadOnly | Fast)
        {
            Keys = FirstKey,
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the number of dimensions of a vector set.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("vemb", -3, "8.0.0", ReadOnly | Fast)
        {
            Keys = FirstKey,
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the vector of an element.",
            Syntax = "key.key element [raw!RAW]",
            Complexity = "O(1)",
        },
        new("vgetattr", 3, "8.0.0", ReadOnly | Fast)
        {
            Keys = FirstKey,
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the attributes of an element.",
            Syntax = "key.key element",
            Complexity = "O(1)",
        },
        new("vinfo", 2, "8.0.0", ReadOnly | Fast)
        {
            Keys = FirstKey,
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the parameters and the size of a vector set.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("vismember", 3, "8.2.0", ReadOnly)
        {
            Keys = FirstKey,
            Routing = RoutingRules.ByKeys,
            Summary = "Determines whether a vector set has an element.",
            Syntax = "key.key element",
            Complexity = "O(1)",
        },
        new("vlinks", -3, "8.0.0", ReadOnly | Fast)
        {
            Keys = FirstKey,
            Routing = RoutingRules.ByKeys,
            Summary = "Returns an element's neighbours on each level of the graph.",
            Syntax = "key.key element [withscores!WITHSCORES]",
            Complexity = "O(1)",
        },
        new("vload", 5, "8.8.0", Write | DenyOom)
        {
            Categories = AclCategories.Dangerous,
            Keys = FirstKey,
            Routing = RoutingRules.ByKeys,
            Summary = "Appends an element with its links to a vector set that is being moved.",
            Syntax = "key.key element attributes record",
            Complexity = "O(log N)",
            IsInternal = true,
        },
        new("vrandmember", -2, "8.0.0", ReadOnly)
        {
            Keys = FirstKey,
            Routing = RoutingRules.ByKeys,
            Summary = "Returns random elements of a vector set.",
            Syntax = "key.key [count.int]",
            Complexity = "O(M)",
        },
        new("vrange", -4, "8.4.0", ReadOnly)
        {
            Keys = FirstKey,
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the elements of a vector set within a lexicographical range.",
            Syntax = "key.key start end [count.int]",
            Complexity = "O(log N + M)",
        },
        new("vrem", 3, "8.0.0", Write)
        {
            Keys = FirstKey,
            Routing = RoutingRules.ByKeys,
            Summary = "Removes an element from a vector set. Deletes the set if it was the last.",
            Syntax = "key.key element",
            Complexity = "O(log N)",
        },
        new("vsetattr", 4, "8.0.0", Write | Fast)
        {
            Keys = FirstKey,
            Routing = RoutingRules.ByKeys,
            Summary = "Sets or removes the attributes of an element.",
            Syntax = "key.key element json",
            Complexity = "O(1)",
        },
        new("vsim", -4, "8.0.0", ReadOnly)
        {
            Keys = FirstKey,
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the elements that are most similar to a vector or to an element.",
            Syntax = "key.key format(ele!ELE|fp32!FP32|values!VALUES) vector_or_element [withscores!WITHSCORES] [withattribs!WITHATTRIBS] [COUNT=count.int]"
                + " [EPSILON=max_distance.double] [EF=search-exploration-factor.int] [FILTER=expression] [FILTER-EF=max-filtering-effort.int] [truth!TRUTH] "
                + "[nothread!NOTHREAD]",
            Complexity = "O(log N)",
        },
    ];
}
