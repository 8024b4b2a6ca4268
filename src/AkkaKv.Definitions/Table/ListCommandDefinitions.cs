using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the list commands.</summary>
internal static class ListCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("blmove", 6, "6.2.0", Write | DenyOom | NoScript | Blocking)
        {
            Categories = AclCategories.List,
            Keys =
            [
                KeySpec.Range("RW access delete", 1),
                KeySpec.Range("RW insert", 2),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Moves an item from one list to another, waiting for one if there is none.",
            Syntax = "source.key destination.key1 wherefrom(left!LEFT|right!RIGHT) whereto(left!LEFT|right!RIGHT) timeout.double",
            Complexity = "O(1)",
        },
        new("blmovem", -6, "8.10.0", Write | DenyOom | Blocking)
        {
            Categories = AclCategories.List,
            Keys =
            [
                KeySpec.Range("RW access delete", 1),
                KeySpec.Range("RW insert", 2),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Moves several items from one list to another, waiting until there are enough.",
            Syntax = "source.key destination.key1 wherefrom(left!LEFT|right!RIGHT) whereto(left!LEFT|right!RIGHT) timeout.double "
                + "[how-many{selector(COUNT=count.int|EXACTLY=exactly.int) ordering(obo!OBO|bulk!BULK)}]",
            Complexity = "O(N)",
        },
        new("blmpop", -5, "7.0.0", Write | Blocking | MovableKeys)
        {
            Categories = AclCategories.List,
            Keys = [KeySpec.Counted("RW access delete", 2, 0, 1, 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Takes items from the first list that has any, waiting if none has.",
            Syntax = "timeout.double numkeys.int key.key+ where(left!LEFT|right!RIGHT) [COUNT=count.int]",
            Complexity = "O(N+M)",
        },
        new("blpop", -3, "2.0.0", Write | NoScript | Blocking)
        {
            Categories = AclCategories.List,
            Keys = [KeySpec.Range("RW access delete", 1, last: -2)],
            Routing = RoutingRules.ByKeys,
            Summary = "Takes the first item of the first list that has one, waiting if none has.",
            Syntax = "key.key+ timeout.double",
            Complexity = "O(N)",
        },
        new("brpop", -3, "2.0.0", Write | NoScript | Blocking)
        {
            Categories = AclCategories.List,
            Keys = [KeySpec.Range("RW access delete", 1, last: -2)],
            Routing = RoutingRules.ByKeys,
            Summary = "Takes the last item of the first list that has one, waiting if none has.",
            Syntax = "key.key+ timeout.double",
            Complexity = "O(N)",
        },
        new("brpoplpush", 4, "2.2.0", Write | DenyOom | NoScript | Blocking)
        {
            Categories = AclCategories.List,
            Keys =
            [
                KeySpec.Range("RW access delete", 1),
                KeySpec.Range("RW insert", 2),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Moves the last item of one list to the front of another, waiting for one.",
            Syntax = "source.key destination.key1 timeout.double",
            Complexity = "O(1)",
            Deprecated = ("6.2.0", "BLMOVE, RIGHT, LEFT"),
        },
        new("lindex", 3, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.List,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the item at an index.",
            Syntax = "key.key index.int",
            Complexity = "O(N)",
        },
        new("linsert", 5, "2.2.0", Write | DenyOom)
        {
            Categories = AclCategories.List,
            Keys = [KeySpec.Range("RW insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Inserts an item before or after another.",
            Syntax = "key.key where(before!BEFORE|after!AFTER) pivot element",
            Complexity = "O(N)",
        },
        new("llen", 2, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.List,
            Keys = [KeySpec.Range("RO", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells the length of a list.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("lmove", 5, "6.2.0", Write | DenyOom)
        {
            Categories = AclCategories.List,
            Keys =
            [
                KeySpec.Range("RW access delete", 1),
                KeySpec.Range("RW insert", 2),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Moves an item from one list to another and returns it.",
            Syntax = "source.key destination.key1 wherefrom(left!LEFT|right!RIGHT) whereto(left!LEFT|right!RIGHT)",
            Complexity = "O(1)",
        },
        new("lmovem", -5, "8.10.0", Write | DenyOom)
        {
            Categories = AclCategories.List,
            Keys =
            [
                KeySpec.Range("RW access delete", 1),
                KeySpec.Range("RW insert", 2),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Moves several items from one list to another.",
            Syntax = "source.key destination.key1 wherefrom(left!LEFT|right!RIGHT) whereto(left!LEFT|right!RIGHT) "
                + "[how-many{selector(COUNT=count.int|EXACTLY=exactly.int) ordering(obo!OBO|bulk!BULK)}]",
            Complexity = "O(N)",
        },
        new("lmpop", -4, "7.0.0", Write | MovableKeys)
        {
            Categories = AclCategories.List,
            Keys = [KeySpec.Counted("RW access delete", 1, 0, 1, 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Takes items from the first list that has any.",
            Syntax = "numkeys.int key.key+ where(left!LEFT|right!RIGHT) [COUNT=count.int]",
            Complexity = "O(N+M)",
        },
        new("lpop", -2, "1.0.0", Write | Fast)
        {
            Categories = AclCategories.List,
            Keys = [KeySpec.Range("RW access delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Takes items from the front.",
            Syntax = "key.key [count.int^6.2.0]",
            Complexity = "O(N)",
        },
        new("lpos", -3, "6.0.6", ReadOnly)
        {
            Categories = AclCategories.List,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Finds the index of an item.",
            Syntax = "key.key element [RANK=rank.int] [COUNT=num-matches.int] [MAXLEN=len.int]",
            Complexity = "O(N)",
        },
        new("lpush", -3, "1.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.List,
            Keys = [KeySpec.Range("RW insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds items at the front.",
            Syntax = "key.key element+",
            Complexity = "O(1)",
        },
        new("lpushx", -3, "2.2.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.List,
            Keys = [KeySpec.Range("RW insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds items at the front of an existing list.",
            Syntax = "key.key element+",
            Complexity = "O(1)",
        },
        new("lrange", 4, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.List,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns a range of items.",
            Syntax = "key.key start.int stop.int",
            Complexity = "O(S+N)",
        },
        new("lrem", 4, "1.0.0", Write)
        {
            Categories = AclCategories.List,
            Keys = [KeySpec.Range("RW delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes items equal to a value.",
            Syntax = "key.key count.int element",
            Complexity = "O(N+M)",
        },
        new("lset", 4, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.List,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Replaces the item at an index.",
            Syntax = "key.key index.int element",
            Complexity = "O(N)",
        },
        new("ltrim", 4, "1.0.0", Write)
        {
            Categories = AclCategories.List,
            Keys = [KeySpec.Range("RW delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Keeps only a range of items.",
            Syntax = "key.key start.int stop.int",
            Complexity = "O(N)",
        },
        new("rpop", -2, "1.0.0", Write | Fast)
        {
            Categories = AclCategories.List,
            Keys = [KeySpec.Range("RW access delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Takes items from the end.",
            Syntax = "key.key [count.int^6.2.0]",
            Complexity = "O(N)",
        },
        new("rpoplpush", 3, "1.2.0", Write | DenyOom)
        {
            Categories = AclCategories.List,
            Keys =
            [
                KeySpec.Range("RW access delete", 1),
                KeySpec.Range("RW insert", 2),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Moves the last item of one list to the front of another.",
            Syntax = "source.key destination.key1",
            Complexity = "O(1)",
            Deprecated = ("6.2.0", "LMOVE, RIGHT, LEFT"),
        },
        new("rpush", -3, "1.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.List,
            Keys = [KeySpec.Range("RW insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds items at the end.",
            Syntax = "key.key element+",
            Complexity = "O(1)",
        },
        new("rpushx", -3, "2.2.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.List,
            Keys = [KeySpec.Range("RW insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds items at the end of an existing list.",
            Syntax = "key.key element+",
            Complexity = "O(1)",
        },
    ];
}
