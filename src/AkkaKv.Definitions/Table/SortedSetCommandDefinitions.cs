using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the sorted set commands.</summary>
internal static class SortedSetCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("bzmove", -5, "8.12.0", Write | DenyOom | Blocking)
        {
            Categories = AclCategories.SortedSet,
            Keys =
            [
                KeySpec.Range("RW access delete", 1),
                KeySpec.Range("RW update", 2),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Moves the lowest or highest members to another sorted set, waiting if there are none.",
            Syntax = "source.key destination.key1 where(min!MIN|max!MAX) timeout.double [COUNT=count.int]",
            Complexity = "O(M*log(N))",
        },
        new("bzmpop", -5, "7.0.0", Write | Blocking | MovableKeys)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Counted("RW access delete", 2, 0, 1, 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Takes members from the first sorted set that has any, waiting if none has.",
            Syntax = "timeout.double numkeys.int key.key+ where(min!MIN|max!MAX) [COUNT=count.int]",
            Complexity = "O(K)",
        },
        new("bzpopmax", -3, "5.0.0", Write | NoScript | Blocking | Fast)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Range("RW access delete", 1, last: -2)],
            Routing = RoutingRules.ByKeys,
            Summary = "Takes the member with the highest score, waiting if there is none.",
            Syntax = "key.key+ timeout.double",
            Complexity = "O(log(N))",
        },
        new("bzpopmin", -3, "5.0.0", Write | NoScript | Blocking | Fast)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Range("RW access delete", 1, last: -2)],
            Routing = RoutingRules.ByKeys,
            Summary = "Takes the member with the lowest score, waiting if there is none.",
            Syntax = "key.key+ timeout.double",
            Complexity = "O(log(N))",
        },
        new("zadd", -4, "1.2.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.SortedSet,
            Touches = TouchedElements.NamedLast,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds members with scores, or changes scores.",
            Syntax = "key.key [condition(nx!NX|xx!XX)^3.0.2] [comparison(gt!GT|lt!LT)^6.2.0] [change!CH^3.0.2] [increment!INCR^3.0.2] "
                + "score_member{score.double member}+",
            Complexity = "O(log(N))",
        },
        new("zcard", 2, "1.2.0", ReadOnly | Fast)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Range("RO", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Counts the members of a sorted set.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("zcount", 4, "2.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Counts the members within a range of scores.",
            Syntax = "key.key min.double max.double",
            Complexity = "O(log(N))",
        },
        new("zdiff", -3, "6.2.0", ReadOnly | MovableKeys)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Counted("RO access", 1, 0, 1, 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Computes the difference of sorted sets.",
            Syntax = "numkeys.int key.key+ [withscores!WITHSCORES]",
            Complexity = "O(L + (N-K)log(N))",
        },
        new("zdiffstore", -4, "6.2.0", Write | DenyOom | MovableKeys)
        {
            Categories = AclCategories.SortedSet,
            Keys =
            [
                KeySpec.Range("OW update", 1),
                KeySpec.Counted("RO access", 2, 0, 1, 1),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Stores the difference of sorted sets.",
            Syntax = "destination.key numkeys.int key.key1+",
            Complexity = "O(L + (N-K)log(N))",
        },
        new("zincrby", 4, "1.2.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.SortedSet,
            Touches = TouchedElements.NamedLast,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds to the score of a member.",
            Syntax = "key.key increment.int member",
            Complexity = "O(log(N))",
        },
        new("zinter", -3, "6.2.0", ReadOnly | MovableKeys)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Counted("RO access", 1, 0, 1, 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Computes the intersection of sorted sets.",
            Syntax = "numkeys.int key.key+ [WEIGHTS=weight.int+] [AGGREGATE=aggregate(sum!SUM|min!MIN|max!MAX|count!COUNT^8.8.0)] [withscores!WITHSCORES]",
            Complexity = "O(N*K)",
        },
        new("zintercard", -3, "7.0.0", ReadOnly | MovableKeys)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Counted("RO access", 1, 0, 1, 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Counts the members of the intersection of sorted sets.",
            Syntax = "numkeys.int key.key+ [LIMIT=limit.int]",
            Complexity = "O(N*K)",
        },
        new("zinterstore", -4, "2.0.0", Write | DenyOom | MovableKeys)
        {
            Categories = AclCategories.SortedSet,
            Keys =
            [
                KeySpec.Range("OW update", 1),
                KeySpec.Counted("RO access", 2, 0, 1, 1),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Stores the intersection of sorted sets.",
            Syntax = "destination.key numkeys.int key.key1+ [WEIGHTS=weight.int+] [AGGREGATE=aggregate(sum!SUM|min!MIN|max!MAX|count!COUNT^8.8.0)]",
            Complexity = "O(N*K)",
        },
        new("zlexcount", 4, "2.8.9", ReadOnly | Fast)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Counts the members within a lexicographical range.",
            Syntax = "key.key min max",
            Complexity = "O(log(N))",
        },
        new("zmove", -4, "8.12.0", Write | DenyOom)
        {
            Categories = AclCategories.SortedSet,
            Keys =
            [
                KeySpec.Range("RW access delete", 1),
                KeySpec.Range("RW update", 2),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Moves the lowest or highest members, or a range of scores, to another sorted set.",
            Syntax = "source.key destination.key1 where(min!MIN|max!MAX|BYSCORE=range{min.double max.double}) [COUNT=count.int]",
            Complexity = "O(M*log(N))",
        },
        new("zmovemember", -6, "8.12.0", Write | DenyOom)
        {
            Categories = AclCategories.SortedSet,
            Keys =
            [
                KeySpec.Range("RW access delete", 1),
                KeySpec.Range("RW update", 2),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Moves the named members to another sorted set.",
            Syntax = "source.key destination.key1 [condition(nx!NX|xx!XX)] MEMBERS=members{nummembers.int member+}",
            Complexity = "O(M*log(N))",
        },
        new("zmpop", -4, "7.0.0", Write | MovableKeys)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Counted("RW access delete", 1, 0, 1, 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Takes members from the first sorted set that has any.",
            Syntax = "numkeys.int key.key+ where(min!MIN|max!MAX) [COUNT=count.int]",
            Complexity = "O(K)",
        },
        new("zmscore", -3, "6.2.0", ReadOnly | Fast)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the scores of several members.",
            Syntax = "key.key member+",
            Complexity = "O(N)",
        },
        new("zpopmax", -2, "5.0.0", Write | Fast)
        {
            Categories = AclCategories.SortedSet,
            Touches = TouchedElements.Highest,
            Keys = [KeySpec.Range("RW access delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Takes the members with the highest scores.",
            Syntax = "key.key [count.int]",
            Complexity = "O(log(N)*M)",
        },
        new("zpopmin", -2, "5.0.0", Write | Fast)
        {
            Categories = AclCategories.SortedSet,
            Touches = TouchedElements.Lowest,
            Keys = [KeySpec.Range("RW access delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Takes the members with the lowest scores.",
            Syntax = "key.key [count.int]",
            Complexity = "O(log(N)*M)",
        },
        new("zrandmember", -2, "6.2.0", ReadOnly)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns random members.",
            Tips = "nondeterministic_output",
            Syntax = "key.key [options{count.int [withscores!WITHSCORES]}]",
            Complexity = "O(N)",
        },
        new("zrange", -4, "1.2.0", ReadOnly)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns members by rank, score or name.",
            Syntax = "key.key start stop [sortby(byscore!BYSCORE|bylex!BYLEX)^6.2.0] [rev!REV^6.2.0] [LIMIT=offset_count{offset.int count.int}^6.2.0] "
                + "[withscores!WITHSCORES]",
            Complexity = "O(log(N)+M)",
        },
        new("zrangebylex", -4, "2.8.9", ReadOnly)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns members within a lexicographical range.",
            Syntax = "key.key min max [LIMIT=offset_count{offset.int count.int}]",
            Complexity = "O(log(N)+M)",
            Deprecated = ("6.2.0", "ZRANGE, BYLEX"),
        },
        new("zrangebyscore", -4, "1.0.5", ReadOnly)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns members within a range of scores.",
            Syntax = "key.key min.double max.double [withscores!WITHSCORES^2.0.0] [LIMIT=offset_count{offset.int count.int}]",
            Complexity = "O(log(N)+M)",
            Deprecated = ("6.2.0", "ZRANGE, BYSCORE"),
        },
        new("zrangestore", -5, "6.2.0", Write | DenyOom)
        {
            Categories = AclCategories.SortedSet,
            Keys =
            [
                KeySpec.Range("OW update", 1),
                KeySpec.Range("RO access", 2),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Stores members chosen by rank, score or name.",
            Syntax = "dst.key src.key1 min max [sortby(byscore!BYSCORE|bylex!BYLEX)] [rev!REV] [LIMIT=offset_count{offset.int count.int}]",
            Complexity = "O(log(N)+M)",
        },
        new("zrank", -3, "2.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.SortedSet,
            Touches = TouchedElements.Named,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells the rank of a member, lowest score first.",
            Syntax = "key.key member [withscore!WITHSCORE^7.2.0]",
            Complexity = "O(log(N))",
        },
        new("zrem", -3, "1.2.0", Write | Fast)
        {
            Categories = AclCategories.SortedSet,
            Touches = TouchedElements.Named,
            Keys = [KeySpec.Range("RW delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes members.",
            Syntax = "key.key member+",
            Complexity = "O(M*log(N))",
        },
        new("zremrangebylex", 4, "2.8.9", Write)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Range("RW delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes members within a lexicographical range.",
            Syntax = "key.key min max",
            Complexity = "O(log(N)+M)",
        },
        new("zremrangebyrank", 4, "2.0.0", Write)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Range("RW delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes members within a range of ranks.",
            Syntax = "key.key start.int stop.int",
            Complexity = "O(log(N)+M)",
        },
        new("zremrangebyscore", 4, "1.2.0", Write)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Range("RW delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes members within a range of scores.",
            Syntax = "key.key min.double max.double",
            Complexity = "O(log(N)+M)",
        },
        new("zrevrange", -4, "1.2.0", ReadOnly)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns members by rank, highest score first.",
            Syntax = "key.key start.int stop.int [withscores!WITHSCORES]",
            Complexity = "O(log(N)+M)",
            Deprecated = ("6.2.0", "ZRANGE, REV"),
        },
        new("zrevrangebylex", -4, "2.8.9", ReadOnly)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns members within a lexicographical range in reverse.",
            Syntax = "key.key max min [LIMIT=offset_count{offset.int count.int}]",
            Complexity = "O(log(N)+M)",
            Deprecated = ("6.2.0", "ZRANGE, REV, BYLEX"),
        },
        new("zrevrangebyscore", -4, "2.2.0", ReadOnly)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns members within a range of scores, highest first.",
            Syntax = "key.key max.double min.double [withscores!WITHSCORES] [LIMIT=offset_count{offset.int count.int}]",
            Complexity = "O(log(N)+M)",
            Deprecated = ("6.2.0", "ZRANGE, REV, BYSCORE"),
        },
        new("zrevrank", -3, "2.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.SortedSet,
            Touches = TouchedElements.Named,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells the rank of a member, highest score first.",
            Syntax = "key.key member [withscore!WITHSCORE^7.2.0]",
            Complexity = "O(log(N))",
        },
        new("zscan", -3, "2.8.0", ReadOnly)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Iterates over members and scores.",
            Tips = "nondeterministic_output",
            Syntax = "key.key cursor.int [MATCH=pattern.pattern] [COUNT=count.int] [noscores!NOSCORES^8.0.0]",
            Complexity = "O(1)",
        },
        new("zscore", 3, "1.2.0", ReadOnly | Fast)
        {
            Categories = AclCategories.SortedSet,
            Touches = TouchedElements.Named,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the score of a member.",
            Syntax = "key.key member",
            Complexity = "O(1)",
        },
        new("zunion", -3, "6.2.0", ReadOnly | MovableKeys)
        {
            Categories = AclCategories.SortedSet,
            Keys = [KeySpec.Counted("RO access", 1, 0, 1, 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Computes the union of sorted sets.",
            Syntax = "numkeys.int key.key+ [WEIGHTS=weight.int+] [AGGREGATE=aggregate(sum!SUM|min!MIN|max!MAX|count!COUNT^8.8.0)] [withscores!WITHSCORES]",
            Complexity = "O(N)",
        },
        new("zunionstore", -4, "2.0.0", Write | DenyOom | MovableKeys)
        {
            Categories = AclCategories.SortedSet,
            Keys =
            [
                KeySpec.Range("OW update", 1),
                KeySpec.Counted("RO access", 2, 0, 1, 1),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Stores the union of sorted sets.",
            Syntax = "destination.key numkeys.int key.key1+ [WEIGHTS=weight.int+] [AGGREGATE=aggregate(sum!SUM|min!MIN|max!MAX|count!COUNT^8.8.0)]",
            Complexity = "O(N)",
        },
    ];
}
