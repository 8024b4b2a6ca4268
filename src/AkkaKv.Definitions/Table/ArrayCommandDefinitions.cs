using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the array commands.</summary>
internal static class ArrayCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("arcount", 2, "8.8.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Array,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the number of elements in an array.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("ardel", -3, "8.8.0", Write | Fast)
        {
            Categories = AclCategories.Array,
            Keys = [KeySpec.Range("RW delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Deletes the elements at indexes of an array.",
            Syntax = "key.key index.int+",
            Complexity = "O(N) for N indexes",
        },
        new("ardelrange", -4, "8.8.0", Write)
        {
            Categories = AclCategories.Array,
            Keys = [KeySpec.Range("RW delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Deletes the elements in ranges of an array.",
            Syntax = "key.key range{start.int end.int}+",
            Complexity = "O(N) for N deleted elements",
        },
        new("arget", 3, "8.8.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Array,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the value at an index of an array.",
            Syntax = "key.key index.int",
            Complexity = "O(1)",
        },
        new("argetrange", 4, "8.8.0", ReadOnly)
        {
            Categories = AclCategories.Array,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the values and holes in a range of an array.",
            Syntax = "key.key start.int end.int",
            Complexity = "O(N) for N indexes",
        },
        new("argrep", -6, "8.8.0", ReadOnly)
        {
            Categories = AclCategories.Array,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Finds the elements in a range of an array that match patterns.",
            Syntax = "key.key start end predicate(EXACT=exact|MATCH=part|GLOB=glob|RE=expression)+ "
                + "[option(and!AND|or!OR|LIMIT=limit.int|withvalues!WITHVALUES|nocase!NOCASE)+]",
            Complexity = "O(N) for N elements in the range",
        },
        new("arinfo", -2, "8.8.0", ReadOnly)
        {
            Categories = AclCategories.Array,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the size and the cursor of an array.",
            Syntax = "key.key [full!FULL]",
            Complexity = "O(N) for N slices",
        },
        new("arinsert", -3, "8.8.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Array,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Writes values at the cursor of an array, and advances it.",
            Syntax = "key.key value+",
            Complexity = "O(N) for N values",
        },
        new("arlastitems", -3, "8.8.0", ReadOnly)
        {
            Categories = AclCategories.Array,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the values before the cursor of an array.",
            Syntax = "key.key count.int [rev!REV]",
            Complexity = "O(N) for N values",
        },
        new("arlen", 2, "8.8.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Array,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the greatest index of an array plus one.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("armget", -3, "8.8.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Array,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the values at indexes of an array.",
            Syntax = "key.key index.int+",
            Complexity = "O(N) for N indexes",
        },
        new("armset", -4, "8.8.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Array,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Writes values at indexes of an array.",
            Syntax = "key.key data{index.int value}+",
            Complexity = "O(N) for N values",
        },
        new("arnext", 2, "8.8.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Array,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the cursor of an array.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("arop", -5, "8.8.0", ReadOnly)
        {
            Categories = AclCategories.Array,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sums, compares, combines or counts the elements in a range of an array.",
            Syntax = "key.key start.int end.int operation(sum!SUM|min!MIN|max!MAX|and!AND|or!OR|xor!XOR|MATCH=value|used!USED)",
            Complexity = "O(N) for N elements in the range",
        },
        new("arring", -4, "8.8.0", Write | DenyOom)
        {
            Categories = AclCategories.Array,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Writes values at the cursor of an array, which wraps at a size.",
            Syntax = "key.key size.int value+",
            Complexity = "O(N) for N values, and O(size) if the size changes",
        },
        new("arscan", -4, "8.8.0", ReadOnly)
        {
            Categories = AclCategories.Array,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the elements in a range of an array with their indexes.",
            Syntax = "key.key start.int end.int [LIMIT=limit.int]",
            Complexity = "O(N) for N returned elements",
        },
        new("arseek", 3, "8.8.0", Write | Fast)
        {
            Categories = AclCategories.Array,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets the cursor of an array.",
            Syntax = "key.key index.int",
            Complexity = "O(1)",
        },
        new("arset", -4, "8.8.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Array,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Writes values at consecutive indexes of an array.",
            Syntax = "key.key index.int value+",
            Complexity = "O(N) for N values",
        },
    ];
}
