using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the string commands.</summary>
internal static class StringCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("append", 3, "2.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RW insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Appends bytes to a string; a missing key is created.",
            Syntax = "key.key value",
            Complexity = "O(1)",
        },
        new("decr", 2, "1.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Subtracts one from an integer.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("decrby", 3, "1.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Subtracts a number from an integer.",
            Syntax = "key.key decrement.int",
            Complexity = "O(1)",
        },
        new("delex", -2, "8.4.0", Write | Fast)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RW delete variable_flags", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes a key, with a condition on its value or digest.",
            Syntax = "key.key [condition(IFEQ=ifeq-value|IFNE=ifne-value|IFDEQ=ifdeq-digest|IFDNE=ifdne-digest)]",
            Complexity = "O(N)",
        },
        new("delifeq", 3, "9.0.0", Write | Fast)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RM delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes a string if it has the given value.",
            Syntax = "key.key value",
            Complexity = "O(N)",
        },
        new("digest", 2, "8.4.0", ReadOnly | Fast)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the XXH3 digest of a string.",
            Syntax = "key.key",
            Complexity = "O(N)",
        },
        new("get", 2, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the string at a key.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("getdel", 2, "6.2.0", Write | Fast)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RW access delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the string at a key and removes the key.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("getex", -2, "6.2.0", Write | Fast)
        {
            Categories = AclCategories.String,
            Keys = [new KeySpec { Flags = "RW access update", Begin = new KeyStartAtPosition(1), Find = new KeyArgumentRange(0, 1, 0) }],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the string at a key and changes its expiry.",
            Syntax = "key.key [expiration(EX=seconds.int|PX=milliseconds.int|EXAT=unix-time-seconds.time|PXAT=unix-time-milliseconds.time|persist!PERSIST)]",
            Complexity = "O(1)",
        },
        new("getrange", 4, "2.4.0", ReadOnly)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns a part of a string.",
            Syntax = "key.key start.int end.int",
            Complexity = "O(N)",
        },
        new("getset", 3, "1.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Replaces the string at a key and returns the old one.",
            Syntax = "key.key value",
            Complexity = "O(1)",
            Deprecated = ("6.2.0", "SET, !GET"),
        },
        new("incr", 2, "1.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds one to an integer.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("incrby", 3, "1.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds a number to an integer.",
            Syntax = "key.key increment.int",
            Complexity = "O(1)",
        },
        new("incrbyfloat", 3, "2.6.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds a number to a floating-point number.",
            Syntax = "key.key increment.double",
            Complexity = "O(1)",
        },
        new("increx", -2, "8.8.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds to a number within bounds, and changes its expiry.",
            Syntax = "key.key [increment(BYFLOAT=float.double|BYINT=integer.int)] [saturate!SATURATE] [LBOUND=lowerbound] [UBOUND=upperbound] "
                + "[expiration(EX=seconds.int|PX=milliseconds.int|EXAT=unix-time-seconds.time|PXAT=unix-time-milliseconds.time|persist!PERSIST)] [enx!ENX]",
            Complexity = "O(1)",
        },
        new("lcs", -3, "7.0.0", ReadOnly)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RO access", 1, last: 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Finds the longest common subsequence of two strings.",
            Syntax = "key1.key key2.key [len!LEN] [idx!IDX] [MINMATCHLEN=len.int] [withmatchlen!WITHMATCHLEN]",
            Complexity = "O(N*M)",
        },
        new("mget", -2, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RO access", 1, last: -1)],
            Routing = RoutingRules.Split(ReplyMergeMode.Values),
            Summary = "Returns the strings at several keys.",
            Tips = "request_policy:multi_shard",
            Syntax = "key.key+",
            Complexity = "O(N)",
        },
        new("mset", -3, "1.0.1", Write | DenyOom)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("OW update", 1, last: -1, step: 2)],
            Routing = RoutingRules.Split(ReplyMergeMode.First),
            Summary = "Sets several strings at once.",
            Tips = "request_policy:multi_shard response_policy:all_succeeded",
            Syntax = "key_value{key.key value}+",
            Complexity = "O(N)",
        },
        new("msetex", -4, "8.4.0", Write | DenyOom | MovableKeys)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Counted("OW update", 1, numberIndex: 0, firstKey: 1, step: 2)],
            Routing = RoutingRules.Split(ReplyMergeMode.First),
            Summary = "Sets several strings at once, with a condition and a common expiry.",
            Tips = "request_policy:multi_shard response_policy:all_succeeded",
            Syntax = "numkeys.int data{key.key value}+ [condition(nx!NX|xx!XX)] "
                + "[expiration(EX=seconds.int|PX=milliseconds.int|EXAT=unix-time-seconds.time|PXAT=unix-time-milliseconds.time|keepttl!KEEPTTL)]",
            Complexity = "O(N)",
        },
        new("msetnx", -3, "1.0.1", Write | DenyOom)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("OW insert", 1, last: -1, step: 2)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets several strings if none of the keys exists.",
            Tips = "request_policy:multi_shard response_policy:agg_min",
            Syntax = "key_value{key.key value}+",
            Complexity = "O(N)",
        },
        new("psetex", 4, "2.6.0", Write | DenyOom)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("OW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets a string with a time to live in milliseconds.",
            Syntax = "key.key milliseconds.int value",
            Complexity = "O(1)",
        },
        new("set", -3, "1.0.0", Write | DenyOom)
        {
            Categories = AclCategories.String,
            Keys = [new KeySpec { Flags = "RW access update variable_flags", Begin = new KeyStartAtPosition(1), Find = new KeyArgumentRange(0, 1, 0) }],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets the string at a key, with conditions and expiry.",
            Syntax =
                "key.key value [condition(nx!NX|xx!XX|IFEQ=ifeq-value^8.4.0|IFNE=ifne-value^8.4.0|IFDEQ=ifdeq-digest^8.4.0|IFDNE=ifdne-digest^8.4.0)^2.6.12] "
                    + "[get!GET^6.2.0] [expiration(EX=seconds.int^2.6.12|PX=milliseconds.int^2.6.12|EXAT=unix-time-seconds.time^6.2.0|"
                    + "PXAT=unix-time-milliseconds.time^6.2.0|keepttl!KEEPTTL^6.0.0)]",
            Complexity = "O(1)",
        },
        new("setex", 4, "2.0.0", Write | DenyOom)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("OW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets a string with a time to live in seconds.",
            Syntax = "key.key seconds.int value",
            Complexity = "O(1)",
        },
        new("setnx", 3, "1.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("OW insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets a string if the key does not exist.",
            Syntax = "key.key value",
            Complexity = "O(1)",
        },
        new("setrange", 4, "2.2.0", Write | DenyOom)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Overwrites a part of a string.",
            Syntax = "key.key offset.int value",
            Complexity = "O(1)",
        },
        new("strlen", 2, "2.2.0", ReadOnly | Fast)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RO", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells the length of a string.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("substr", 4, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.String,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns a part of a string.",
            Syntax = "key.key start.int end.int",
            Complexity = "O(N)",
            Deprecated = ("2.0.0", "GETRANGE"),
        },
    ];
}
