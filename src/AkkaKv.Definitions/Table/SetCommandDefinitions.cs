using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the set commands.</summary>
internal static class SetCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("sadd", -3, "1.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Set,
            Touches = TouchedElements.Named,
            Keys = [KeySpec.Range("RW insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds members to a set.",
            Syntax = "key.key member+",
            Complexity = "O(1)",
        },
        new("scard", 2, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Set,
            Keys = [KeySpec.Range("RO", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Counts the members of a set.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("sdiff", -2, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Set,
            Keys = [KeySpec.Range("RO access", 1, last: -1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Computes the difference of sets.",
            Tips = "nondeterministic_output_order",
            Syntax = "key.key+",
            Complexity = "O(N)",
        },
        new("sdiffcard", -3, "8.10.0", ReadOnly | MovableKeys)
        {
            Categories = AclCategories.Set,
            Keys = [KeySpec.Counted("RO access", 1, 0, 1, 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Counts the members of the first set that are in none of the others.",
            Syntax = "numkeys.int key.key+ [LIMIT=limit.int]",
            Complexity = "O(N*M)",
        },
        new("sdiffstore", -3, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Set,
            Keys =
            [
                KeySpec.Range("OW update", 1),
                KeySpec.Range("RO access", 2, last: -1),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Stores the difference of sets.",
            Syntax = "destination.key key.key1+",
            Complexity = "O(N)",
        },
        new("sinter", -2, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Set,
            Keys = [KeySpec.Range("RO access", 1, last: -1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Computes the intersection of sets.",
            Tips = "nondeterministic_output_order",
            Syntax = "key.key+",
            Complexity = "O(N*M)",
        },
        new("sintercard", -3, "7.0.0", ReadOnly | MovableKeys)
        {
            Categories = AclCategories.Set,
            Keys = [KeySpec.Counted("RO access", 1, 0, 1, 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Counts the members of the intersection of sets.",
            Syntax = "numkeys.int key.key+ [LIMIT=limit.int]",
            Complexity = "O(N*M)",
        },
        new("sinterstore", -3, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Set,
            Keys =
            [
                KeySpec.Range("RW update", 1),
                KeySpec.Range("RO access", 2, last: -1),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Stores the intersection of sets.",
            Syntax = "destination.key key.key1+",
            Complexity = "O(N*M)",
        },
        new("sismember", 3, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Set,
            Touches = TouchedElements.Named,
            Keys = [KeySpec.Range("RO", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Says whether a set has a member.",
            Syntax = "key.key member",
            Complexity = "O(1)",
        },
        new("smembers", 2, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Set,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns all members of a set.",
            Tips = "nondeterministic_output_order",
            Syntax = "key.key",
            Complexity = "O(N)",
        },
        new("smismember", -3, "6.2.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Set,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Says which of several members a set has.",
            Syntax = "key.key member+",
            Complexity = "O(N)",
        },
        new("smove", 4, "1.0.0", Write | Fast)
        {
            Categories = AclCategories.Set,
            Keys =
            [
                KeySpec.Range("RW access delete", 1),
                KeySpec.Range("RW insert", 2),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Moves a member from one set to another.",
            Syntax = "source.key destination.key1 member",
            Complexity = "O(1)",
        },
        new("spop", -2, "1.0.0", Write | Fast)
        {
            Categories = AclCategories.Set,
            Touches = TouchedElements.Random,
            Keys = [KeySpec.Range("RW access delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Takes random members.",
            Tips = "nondeterministic_output",
            Syntax = "key.key [count.int^3.2.0]",
            Complexity = "O(1)",
        },
        new("srandmember", -2, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Set,
            Touches = TouchedElements.Random,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns random members.",
            Tips = "nondeterministic_output",
            Syntax = "key.key [count.int^2.6.0]",
            Complexity = "O(1)",
        },
        new("srem", -3, "1.0.0", Write | Fast)
        {
            Categories = AclCategories.Set,
            Touches = TouchedElements.Named,
            Keys = [KeySpec.Range("RW delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes members; a set without members is removed.",
            Syntax = "key.key member+",
            Complexity = "O(N)",
        },
        new("sscan", -3, "2.8.0", ReadOnly)
        {
            Categories = AclCategories.Set,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Iterates over members.",
            Tips = "nondeterministic_output",
            Syntax = "key.key cursor.int [MATCH=pattern.pattern] [COUNT=count.int]",
            Complexity = "O(1)",
        },
        new("sunion", -2, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Set,
            Keys = [KeySpec.Range("RO access", 1, last: -1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Computes the union of sets.",
            Tips = "nondeterministic_output_order",
            Syntax = "key.key+",
            Complexity = "O(N)",
        },
        new("sunioncard", -3, "8.10.0", ReadOnly | MovableKeys)
        {
            Categories = AclCategories.Set,
            Keys = [KeySpec.Counted("RO access", 1, 0, 1, 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Counts the members of the union of sets.",
            Syntax = "numkeys.int key.key+ [approx!APPROX] [LIMIT=limit.int]",
            Complexity = "O(N)",
        },
        new("sunionstore", -3, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Set,
            Keys =
            [
                KeySpec.Range("OW update", 1),
                KeySpec.Range("RO access", 2, last: -1),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Stores the union of sets.",
            Syntax = "destination.key key.key1+",
            Complexity = "O(N)",
        },
    ];
}
