using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the hash commands.</summary>
internal static class HashCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("hdel", -3, "2.0.0", Write | Fast)
        {
            Categories = AclCategories.Hash,
            Touches = TouchedElements.Named,
            Keys = [KeySpec.Range("RW delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes fields; a hash without fields is removed.",
            Syntax = "key.key field+",
            Complexity = "O(N)",
        },
        new("hexists", 3, "2.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Hash,
            Touches = TouchedElements.Named,
            Keys = [KeySpec.Range("RO", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Says whether a field exists.",
            Syntax = "key.key field",
            Complexity = "O(1)",
        },
        new("hexpire", -6, "7.4.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets the time to live of fields in seconds.",
            Syntax = "key.key seconds.int [condition(nx!NX|xx!XX|gt!GT|lt!LT)] FIELDS=fields{numfields.int field+}",
            Complexity = "O(N)",
        },
        new("hexpireat", -6, "7.4.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets the moment at which fields expire as Unix time in seconds.",
            Syntax = "key.key unix-time-seconds.time [condition(nx!NX|xx!XX|gt!GT|lt!LT)] FIELDS=fields{numfields.int field+}",
            Complexity = "O(N)",
        },
        new("hexpiretime", -5, "7.4.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells when fields expire as Unix time in seconds.",
            Syntax = "key.key FIELDS=fields{numfields.int field+}",
            Complexity = "O(N)",
        },
        new("hget", 3, "2.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Hash,
            Touches = TouchedElements.Named,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the value of a field.",
            Syntax = "key.key field",
            Complexity = "O(1)",
        },
        new("hgetall", 2, "2.0.0", ReadOnly)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns all fields and their values.",
            Tips = "nondeterministic_output_order",
            Syntax = "key.key",
            Complexity = "O(N)",
        },
        new("hgetdel", -5, "8.0.0", Write | Fast)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RW access delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the values of fields and removes the fields.",
            Syntax = "key.key FIELDS=fields{numfields.int field+}",
            Complexity = "O(N)",
        },
        new("hgetex", -5, "8.0.0", Write | Fast)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the values of fields and changes their expiry.",
            Syntax = "key.key [expiration(EX=seconds.int|PX=milliseconds.int|EXAT=unix-time-seconds.time|PXAT=unix-time-milliseconds.time|persist!PERSIST)] "
                + "FIELDS=fields{numfields.int field+}",
            Complexity = "O(N)",
        },
        new("himport", -2, "8.10.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Writes many hashes that have the same fields.",
            Subcommands =
            [
                new("discard", 3, "8.10.0", NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Hash,
                    Routing = RoutingRules.Router(RouterAction.Remember),
                    Tips = "request_policy:all_shards",
                    Summary = "Forgets one of the connection's fieldsets.",
                    Syntax = "fieldset",
                    Complexity = "O(1)",
                },
                new("discardall", 2, "8.10.0", NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Hash,
                    Routing = RoutingRules.Router(RouterAction.Remember),
                    Tips = "request_policy:all_shards",
                    Summary = "Forgets all of the connection's fieldsets.",
                    Complexity = "O(1)",
                },
                new("help", 2, "8.10.0", Loading | Stale)
                {
                    Categories = AclCategories.Hash,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("prepare", -4, "8.10.0", NoScript | Loading | Stale)
                {
                    Categories = AclCategories.Hash,
                    Routing = RoutingRules.Router(RouterAction.Remember),
                    Tips = "request_policy:all_shards response_policy:all_succeeded",
                    Summary = "Gives a list of fields a name on this connection.",
                    Syntax = "fieldset field+",
                    Complexity = "O(N*log(N))",
                },
                new("set", -5, "8.10.0", Write | DenyOom | NoScript)
                {
                    Categories = AclCategories.Hash,
                    Keys = [KeySpec.Range("OW update", 2)],
                    Routing = RoutingRules.ByKeys,
                    Summary = "Replaces a hash by one with a fieldset's fields and these values.",
                    Syntax = "key.key fieldset value+",
                    Complexity = "O(N)",
                },
            ],
        },
        new("hincrby", 4, "2.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Hash,
            Touches = TouchedElements.Named,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds to the integer in a field.",
            Syntax = "key.key field increment.int",
            Complexity = "O(1)",
        },
        new("hincrbyfloat", 4, "2.6.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Hash,
            Touches = TouchedElements.Named,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds to the number in a field.",
            Syntax = "key.key field increment.double",
            Complexity = "O(1)",
        },
        new("hkeys", 2, "2.0.0", ReadOnly)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns all fields.",
            Tips = "nondeterministic_output_order",
            Syntax = "key.key",
            Complexity = "O(N)",
        },
        new("hlen", 2, "2.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RO", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Counts the fields.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("hmget", -3, "2.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the values of several fields.",
            Syntax = "key.key field+",
            Complexity = "O(N)",
        },
        new("hmset", -4, "2.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets several fields.",
            Syntax = "key.key field_value{field value}+",
            Complexity = "O(N)",
            Deprecated = ("4.0.0", "HSET"),
        },
        new("hpersist", -5, "7.4.0", Write | Fast)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Takes the expiry of fields away.",
            Syntax = "key.key FIELDS=fields{numfields.int field+}",
            Complexity = "O(N)",
        },
        new("hpexpire", -6, "7.4.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets the time to live of fields in milliseconds.",
            Syntax = "key.key milliseconds.int [condition(nx!NX|xx!XX|gt!GT|lt!LT)] FIELDS=fields{numfields.int field+}",
            Complexity = "O(N)",
        },
        new("hpexpireat", -6, "7.4.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets the moment at which fields expire as Unix time in milliseconds.",
            Syntax = "key.key unix-time-milliseconds.time [condition(nx!NX|xx!XX|gt!GT|lt!LT)] FIELDS=fields{numfields.int field+}",
            Complexity = "O(N)",
        },
        new("hpexpiretime", -5, "7.4.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells when fields expire as Unix time in milliseconds.",
            Syntax = "key.key FIELDS=fields{numfields.int field+}",
            Complexity = "O(N)",
        },
        new("hpttl", -5, "7.4.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells the time to live of fields in milliseconds.",
            Syntax = "key.key FIELDS=fields{numfields.int field+}",
            Complexity = "O(N)",
        },
        new("hrandfield", -2, "6.2.0", ReadOnly)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns random fields.",
            Tips = "nondeterministic_output",
            Syntax = "key.key [options{count.int [withvalues!WITHVALUES]}]",
            Complexity = "O(N)",
        },
        new("hscan", -3, "2.8.0", ReadOnly)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Iterates over fields and values.",
            Tips = "nondeterministic_output",
            Syntax = "key.key cursor.int [MATCH=pattern.pattern] [COUNT=count.int] [novalues!NOVALUES^7.4.0]",
            Complexity = "O(1)",
        },
        new("hset", -4, "2.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Hash,
            Touches = TouchedElements.Named,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets fields and counts the new ones.",
            Syntax = "key.key field_value{field value}+",
            Complexity = "O(1)",
        },
        new("hsetex", -6, "8.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets fields, with conditions and expiry.",
            Syntax = "key.key [key-condition(nx!NX|xx!XX)^9.0.0] [condition(fnx!FNX|fxx!FXX)] [expiration(EX=seconds.int|PX=milliseconds.int|"
                + "EXAT=unix-time-seconds.time|PXAT=unix-time-milliseconds.time|keepttl!KEEPTTL)] FIELDS=fields{numfields.int data{field value}+}",
            Complexity = "O(N)",
        },
        new("hsetnx", 4, "2.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Hash,
            Touches = TouchedElements.Named,
            Keys = [KeySpec.Range("RW insert", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets a field that does not exist yet.",
            Syntax = "key.key field value",
            Complexity = "O(1)",
        },
        new("hstrlen", 3, "3.2.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RO", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells the length of a field's value.",
            Syntax = "key.key field",
            Complexity = "O(1)",
        },
        new("httl", -5, "7.4.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells the time to live of fields in seconds.",
            Syntax = "key.key FIELDS=fields{numfields.int field+}",
            Complexity = "O(N)",
        },
        new("hvals", 2, "2.0.0", ReadOnly)
        {
            Categories = AclCategories.Hash,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns all values.",
            Tips = "nondeterministic_output_order",
            Syntax = "key.key",
            Complexity = "O(N)",
        },
    ];
}
