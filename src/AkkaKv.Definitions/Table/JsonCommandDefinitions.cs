using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>
/// The commands on JSON documents. In their complexities M is the number of matches or the size of the new value, N the size of the document, and K the number
/// of keys.
/// </summary>
internal static class JsonCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("json.arrappend", -4, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Appends values to the arrays at a path.",
            Syntax = "key.key path value+",
            Complexity = "O(M)",
        },
        new("json.arrindex", -4, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Finds the first index of a value in the arrays at a path.",
            Syntax = "key.key path value [range{start.int [stop.int]}]",
            Complexity = "O(N)",
        },
        new("json.arrinsert", -5, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Inserts values before an index of the arrays at a path.",
            Syntax = "key.key path index.int value+",
            Complexity = "O(N)",
        },
        new("json.arrlen", -2, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Counts the elements of the arrays at a path.",
            Syntax = "key.key [path]",
            Complexity = "O(M)",
        },
        new("json.arrpop", -2, "1.0.0", Write)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes an element from the arrays at a path and returns it.",
            Syntax = "key.key [FORMAT=format(strings!STRINGS|expand1!EXPAND1|expand!EXPAND)] [place{path [index.int]}]",
            Complexity = "O(N)",
        },
        new("json.arrtrim", 5, "1.0.0", Write)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Keeps only a range of the arrays at a path.",
            Syntax = "key.key path start.int stop.int",
            Complexity = "O(N)",
        },
        new("json.clear", -2, "2.0.0", Write)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Empties the arrays and objects at a path and sets its numbers to 0.",
            Syntax = "key.key [path]",
            Complexity = "O(N)",
        },
        new("json.debug", -2, "1.0.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Inspects how documents are stored.",
            Subcommands =
            [
                new("help", 2, "1.0.0", Loading | Stale)
                {
                    Categories = AclCategories.Json,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("memory", -3, "1.0.0", ReadOnly)
                {
                    Categories = AclCategories.Json,
                    Keys = [KeySpec.Range("RO", 2)],
                    Routing = RoutingRules.ByKeys,
                    Summary = "Tells how many bytes the values at a path take.",
                    Tips = "nondeterministic_output",
                    Syntax = "key.key [path]",
                    Complexity = "O(N)",
                },
            ],
        },
        new("json.del", -2, "1.0.0", Write)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes the values at a path.",
            Syntax = "key.key [path]",
            Complexity = "O(N)",
        },
        new("json.forget", -2, "1.0.0", Write)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes the values at a path, as JSON.DEL does.",
            Syntax = "key.key [path]",
            Complexity = "O(N)",
        },
        new("json.get", -2, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the values at one or more paths as JSON.",
            Syntax = "key.key [INDENT=indent] [NEWLINE=newline] [SPACE=space] [FORMAT=format(string!STRING|expand1!EXPAND1|expand!EXPAND)] [path+]",
            Complexity = "O(N)",
        },
        new("json.merge", -4, "2.6.0", Write | DenyOom)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Applies a merge patch to the values at a path.",
            Syntax = "key.key path value",
            Complexity = "O(M+N)",
        },
        new("json.mget", -3, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RO access", 1, -2)],
            Routing = RoutingRules.Split(ReplyMergeMode.Values),
            Summary = "Returns the values at a path in several documents.",
            Syntax = "key.key+ path",
            Complexity = "O(K*N)",
        },
        new("json.mset", -4, "2.6.0", Write | DenyOom)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RW update", 1, -1, 3)],
            Routing = RoutingRules.Split(ReplyMergeMode.First) with { HasJsonTriplets = true },
            Summary = "Sets values in several documents at once.",
            Syntax = "triplet{key.key path value}+",
            Complexity = "O(K*(M+N))",
        },
        new("json.numincrby", 4, "1.0.0", Write)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds to the numbers at a path.",
            Syntax = "key.key path value.double",
            Complexity = "O(M)",
        },
        new("json.nummultby", 4, "1.0.0", Write)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Multiplies the numbers at a path.",
            Syntax = "key.key path value.double",
            Complexity = "O(M)",
        },
        new("json.numpowby", 4, "1.0.0", Write)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Raises the numbers at a path to a power.",
            Syntax = "key.key path value.double",
            Complexity = "O(M)",
        },
        new("json.objkeys", -2, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the names in the objects at a path.",
            Syntax = "key.key [path]",
            Complexity = "O(N)",
        },
        new("json.objlen", -2, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Counts the members of the objects at a path.",
            Syntax = "key.key [path]",
            Complexity = "O(M)",
        },
        new("json.resp", -2, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the values at a path as nested replies.",
            Syntax = "key.key [path]",
            Complexity = "O(N)",
        },
        new("json.set", -4, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets the values at a path, or creates a document.",
            Syntax = "key.key path value [condition(nx!NX|xx!XX)] [FPHA=fpha(bf16!BF16|fp16!FP16|fp32!FP32|fp64!FP64)]",
            Complexity = "O(M+N)",
        },
        new("json.strappend", -3, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Appends to the strings at a path.",
            Syntax = "key.key [path] value",
            Complexity = "O(M)",
        },
        new("json.strlen", -2, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Counts the bytes of the strings at a path.",
            Syntax = "key.key [path]",
            Complexity = "O(M)",
        },
        new("json.toggle", 3, "2.0.0", Write)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Negates the booleans at a path.",
            Syntax = "key.key path",
            Complexity = "O(M)",
        },
        new("json.type", -2, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Json,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Names the types of the values at a path.",
            Syntax = "key.key [path]",
            Complexity = "O(M)",
        },
    ];
}
