using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The commands on keys of any type.</summary>
internal static class GenericKeyCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("copy", -3, "6.2.0", Write | DenyOom)
        {
            Categories = AclCategories.Keyspace,
            Keys =
            [
                KeySpec.Range("RO access", 1),
                KeySpec.Range("OW update", 2),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Copies a value to another key.",
            Syntax = "source.key destination.key1 [DB=destination-db.int] [replace!REPLACE]",
            Complexity = "O(N)",
        },
        new("del", -2, "1.0.0", Write)
        {
            Categories = AclCategories.Keyspace,
            Keys = [KeySpec.Range("RM delete", 1, last: -1)],
            Routing = RoutingRules.Split(ReplyMergeMode.Sum),
            Summary = "Removes keys.",
            Tips = "request_policy:multi_shard response_policy:agg_sum",
            Syntax = "key.key+",
            Complexity = "O(N)",
        },
        new("dump", 2, "2.6.0", ReadOnly)
        {
            Categories = AclCategories.Keyspace,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Serializes the value of a key.",
            Tips = "nondeterministic_output",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("exists", -2, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Keyspace,
            Keys = [KeySpec.Range("RO", 1, last: -1)],
            Routing = RoutingRules.Split(ReplyMergeMode.Sum),
            Summary = "Counts how many of the keys exist.",
            Tips = "request_policy:multi_shard response_policy:agg_sum",
            Syntax = "key.key+",
            Complexity = "O(N)",
        },
        new("expire", -3, "1.0.0", Write | Fast)
        {
            Categories = AclCategories.Keyspace,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets the time to live in seconds.",
            Syntax = "key.key seconds.int [condition(nx!NX|xx!XX|gt!GT|lt!LT)^7.0.0]",
            Complexity = "O(1)",
        },
        new("expireat", -3, "1.2.0", Write | Fast)
        {
            Categories = AclCategories.Keyspace,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets the moment of expiry as Unix time in seconds.",
            Syntax = "key.key unix-time-seconds.time [condition(nx!NX|xx!XX|gt!GT|lt!LT)^7.0.0]",
            Complexity = "O(1)",
        },
        new("expiretime", 2, "7.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Keyspace,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells the moment of expiry as Unix time in seconds.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("keys", 2, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Keyspace | AclCategories.Dangerous,
            Routing = RoutingRules.AllShards(ReplyMergeMode.Elements),
            Summary = "Returns all keys that match a pattern.",
            Tips = "request_policy:all_shards nondeterministic_output_order",
            Syntax = "pattern.pattern",
            Complexity = "O(N)",
        },
        new("migrate", -6, "2.6.0", Write | MovableKeys)
        {
            Categories = AclCategories.Keyspace | AclCategories.Dangerous,
            Keys =
            [
                KeySpec.Range("RW access delete", 3),
                KeySpec.After("RW access delete incomplete", "KEYS", -2, last: -1),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Moves keys to another server.",
            Tips = "nondeterministic_output",
            Syntax = "host port.int key_or_empty_string(key.key|empty_string!) destination-db.int timeout.int [copy!COPY^3.0.0] [replace!REPLACE^3.0.0] "
                + "[authentication([AUTH=password^4.0.7]|[AUTH2=username_password{username password}^6.0.0])] [KEYS=key.key1^3.0.6+]",
            Complexity = "O(N)",
        },
        new("move", 3, "1.0.0", Write | Fast)
        {
            Categories = AclCategories.Keyspace,
            Keys = [KeySpec.Range("RW access update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Moves a key to another database.",
            Syntax = "key.key db.int",
            Complexity = "O(1)",
        },
        new("object", -2, "2.2.3", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Inspects how values are stored.",
            Subcommands =
            [
                new("encoding", 3, "2.2.3", ReadOnly)
                {
                    Categories = AclCategories.Keyspace,
                    Keys = [KeySpec.Range("RO", 2)],
                    Routing = RoutingRules.ByKeys,
                    Summary = "Names the internal encoding of a value.",
                    Tips = "nondeterministic_output",
                    Syntax = "key.key",
                    Complexity = "O(1)",
                },
                new("freq", 3, "4.0.0", ReadOnly)
                {
                    Categories = AclCategories.Keyspace,
                    Keys = [KeySpec.Range("RO", 2)],
                    Routing = RoutingRules.ByKeys,
                    Summary = "Tells how often a key is used, as a logarithm.",
                    Tips = "nondeterministic_output",
                    Syntax = "key.key",
                    Complexity = "O(1)",
                },
                new("help", 2, "6.2.0", Loading | Stale)
                {
                    Categories = AclCategories.Keyspace,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("idletime", 3, "2.2.3", ReadOnly)
                {
                    Categories = AclCategories.Keyspace,
                    Keys = [KeySpec.Range("RO", 2)],
                    Routing = RoutingRules.ByKeys,
                    Summary = "Tells how many seconds a key has not been used.",
                    Tips = "nondeterministic_output",
                    Syntax = "key.key",
                    Complexity = "O(1)",
                },
                new("refcount", 3, "2.2.3", ReadOnly)
                {
                    Categories = AclCategories.Keyspace,
                    Keys = [KeySpec.Range("RO", 2)],
                    Routing = RoutingRules.ByKeys,
                    Summary = "Tells how many references a value has.",
                    Tips = "nondeterministic_output",
                    Syntax = "key.key",
                    Complexity = "O(1)",
                },
            ],
        },
        new("persist", 2, "2.2.0", Write | Fast)
        {
            Categories = AclCategories.Keyspace,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes the expiry of a key.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("pexpire", -3, "2.6.0", Write | Fast)
        {
            Categories = AclCategories.Keyspace,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets the time to live in milliseconds.",
            Syntax = "key.key milliseconds.int [condition(nx!NX|xx!XX|gt!GT|lt!LT)^7.0.0]",
            Complexity = "O(1)",
        },
        new("pexpireat", -3, "2.6.0", Write | Fast)
        {
            Categories = AclCategories.Keyspace,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets the moment of expiry as Unix time in milliseconds.",
            Syntax = "key.key unix-time-milliseconds.time [condition(nx!NX|xx!XX|gt!GT|lt!LT)^7.0.0]",
            Complexity = "O(1)",
        },
        new("pexpiretime", 2, "7.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Keyspace,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells the moment of expiry as Unix time in milliseconds.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("pttl", 2, "2.6.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Keyspace,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells the remaining time to live in milliseconds.",
            Tips = "nondeterministic_output",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("randomkey", 1, "1.0.0", ReadOnly)
        {
            Categories = AclCategories.Keyspace,
            Routing = RoutingRules.AllShards(ReplyMergeMode.AnyValue),
            Summary = "Returns some key of the selected database.",
            Tips = "request_policy:all_shards nondeterministic_output",
            Complexity = "O(1)",
        },
        new("rename", 3, "1.0.0", Write)
        {
            Categories = AclCategories.Keyspace,
            Keys =
            [
                KeySpec.Range("RW access delete", 1),
                KeySpec.Range("OW update", 2),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Renames a key, replacing the target.",
            Syntax = "key.key newkey.key1",
            Complexity = "O(1)",
        },
        new("renamenx", 3, "1.0.0", Write | Fast)
        {
            Categories = AclCategories.Keyspace,
            Keys =
            [
                KeySpec.Range("RW access delete", 1),
                KeySpec.Range("OW insert", 2),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Renames a key if the target does not exist.",
            Syntax = "key.key newkey.key1",
            Complexity = "O(1)",
        },
        new("restore", -4, "2.6.0", Write | DenyOom)
        {
            Categories = AclCategories.Keyspace | AclCategories.Dangerous,
            Keys = [KeySpec.Range("OW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Creates a key from a serialized value.",
            Syntax = "key.key ttl.int serialized-value [replace!REPLACE^3.0.0] [absttl!ABSTTL^5.0.0] [IDLETIME=seconds.int^5.0.0] [FREQ=frequency.int^5.0.0]",
            Complexity = "O(1)",
        },
        new("scan", -2, "2.8.0", ReadOnly)
        {
            Categories = AclCategories.Keyspace,
            Routing = RoutingRules.ByCursor,
            Summary = "Iterates over the keys of the selected database.",
            Tips = "nondeterministic_output request_policy:special",
            Syntax = "cursor.int [MATCH=pattern.pattern] [COUNT=count.int] [TYPE=type^6.0.0]",
            Complexity = "O(1)",
        },
        new("sort", -2, "1.0.0", Write | DenyOom | MovableKeys)
        {
            Categories = AclCategories.Set | AclCategories.SortedSet | AclCategories.List | AclCategories.Dangerous,
            Keys =
            [
                KeySpec.Range("RO access", 1),
                new KeySpec { Flags = "RO access", Begin = new KeyStartUnknown(), Find = new HandlerDefinedKeyFinder() },
                new KeySpec { Flags = "OW update", Begin = new KeyStartUnknown(), Find = new HandlerDefinedKeyFinder() },
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Sorts a list, set or sorted set, or stores the sorted items.",
            Syntax = "key.key [BY=pattern.pattern1] [LIMIT=offset_count{offset.int count.int}] [GET=pattern.pattern1++] [order(asc!ASC|desc!DESC)] "
                + "[sorting!ALPHA] [STORE=destination.key2]",
            Complexity = "O(N+M*log(M))",
        },
        new("sort_ro", -2, "7.0.0", ReadOnly | MovableKeys)
        {
            Categories = AclCategories.Set | AclCategories.SortedSet | AclCategories.List | AclCategories.Dangerous,
            Keys =
            [
                KeySpec.Range("RO access", 1),
                new KeySpec { Flags = "RO access", Begin = new KeyStartUnknown(), Find = new HandlerDefinedKeyFinder() },
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Sorts a list, set or sorted set.",
            Syntax =
                "key.key [BY=pattern.pattern1] [LIMIT=offset_count{offset.int count.int}] [GET=pattern.pattern1++] [order(asc!ASC|desc!DESC)] [sorting!ALPHA]",
            Complexity = "O(N+M*log(M))",
        },
        new("touch", -2, "3.2.1", ReadOnly | Fast)
        {
            Categories = AclCategories.Keyspace,
            Keys = [KeySpec.Range("RO", 1, last: -1)],
            Routing = RoutingRules.Split(ReplyMergeMode.Sum),
            Summary = "Counts the keys that exist and renews their access time.",
            Tips = "request_policy:multi_shard response_policy:agg_sum",
            Syntax = "key.key+",
            Complexity = "O(N)",
        },
        new("ttl", 2, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Keyspace,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells the remaining time to live in seconds.",
            Tips = "nondeterministic_output",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("type", 2, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Keyspace,
            Keys = [KeySpec.Range("RO", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Names the type of the value at a key.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("unlink", -2, "4.0.0", Write | Fast)
        {
            Categories = AclCategories.Keyspace,
            Keys = [KeySpec.Range("RM delete", 1, last: -1)],
            Routing = RoutingRules.Split(ReplyMergeMode.Sum),
            Summary = "Removes keys; their memory is freed later.",
            Tips = "request_policy:multi_shard response_policy:agg_sum",
            Syntax = "key.key+",
            Complexity = "O(1)",
        },
        new("wait", 3, "3.0.0", NoScript)
        {
            Categories = AclCategories.Connection,
            Routing = RoutingRules.WrittenShards,
            Summary = "Waits until replicas have acknowledged the writes of this connection.",
            Tips = "request_policy:all_shards response_policy:agg_min",
            Syntax = "numreplicas.int timeout.int",
            Complexity = "O(1)",
        },
        new("waitaof", 4, "7.2.0", NoScript)
        {
            Categories = AclCategories.Connection,
            Routing = RoutingRules.WrittenShards,
            Summary = "Waits until the disks of this server and of replicas have the writes of this connection.",
            Syntax = "numlocal.int numreplicas.int timeout.int",
            Complexity = "O(1)",
        },
    ];
}
