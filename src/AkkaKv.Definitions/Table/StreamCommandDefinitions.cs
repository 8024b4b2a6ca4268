using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the stream commands.</summary>
internal static class StreamCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("xack", -4, "5.0.0", Write | Fast)
        {
            Categories = AclCategories.Stream,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Marks entries as handled by a consumer group.",
            Syntax = "key.key group id+",
            Complexity = "O(1)",
        },
        new("xackdel", -6, "8.2.0", Write | Fast)
        {
            Categories = AclCategories.Stream,
            Keys = [KeySpec.Range("RW update delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Acknowledges entries for a consumer group and removes them.",
            Syntax = "key.key group [condition(keepref!KEEPREF|delref!DELREF|acked!ACKED)] IDS=ids{numids.int id+}",
            Complexity = "O(1)",
        },
        new("xadd", -5, "5.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Stream,
            Keys = [new KeySpec { Flags = "RW update", Begin = new KeyStartAtPosition(1), Find = new KeyArgumentRange(0, 1, 0) }],
            Routing = RoutingRules.ByKeys,
            Summary = "Appends an entry to a stream.",
            Tips = "nondeterministic_output",
            Syntax =
                "key.key [nomkstream!NOMKSTREAM^6.2.0] [condition(keepref!KEEPREF|delref!DELREF|acked!ACKED)^8.2.0] [idmp(IDMPAUTO=pid|IDMP=idmp{pid "
                    + "iid})^8.6.0] [trim{strategy(maxlen!MAXLEN|minid!MINID^6.2.0) [operator(equal!=|approximately!~)] threshold [LIMIT=count.int^6.2.0]}] "
                    + "id_or_auto(auto_id!*|id) field_value{field value}+",
            Complexity = "O(1)",
        },
        new("xautoclaim", -6, "6.2.0", Write | Fast)
        {
            Categories = AclCategories.Stream,
            Keys = [KeySpec.Range("RW delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Takes over entries that were pending too long.",
            Tips = "nondeterministic_output",
            Syntax = "key.key group consumer min-idle-time start [COUNT=count.int] [justid!JUSTID]",
            Complexity = "O(1)",
        },
        new("xcfgset", -2, "8.6.0", Write | Fast)
        {
            Categories = AclCategories.Stream,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets how long a stream keeps idempotent ids, and how many.",
            Syntax = "key.key [IDMP-DURATION=idmp-duration.int] [IDMP-MAXSIZE=idmp-maxsize.int]",
            Complexity = "O(1)",
        },
        new("xclaim", -6, "5.0.0", Write | Fast)
        {
            Categories = AclCategories.Stream,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Takes over pending entries.",
            Tips = "nondeterministic_output",
            Syntax = "key.key group consumer min-idle-time id+ [IDLE=ms.int] [TIME=unix-time-milliseconds.time] [RETRYCOUNT=count.int] [force!FORCE] "
                + "[justid!JUSTID] [LASTID=id]",
            Complexity = "O(log N)",
        },
        new("xdel", -3, "5.0.0", Write | Fast)
        {
            Categories = AclCategories.Stream,
            Keys = [KeySpec.Range("RW delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes entries.",
            Syntax = "key.key id+",
            Complexity = "O(1)",
        },
        new("xdelex", -5, "8.2.0", Write | Fast)
        {
            Categories = AclCategories.Stream,
            Keys = [KeySpec.Range("RW delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes entries, with a choice about those that consumer groups still need.",
            Syntax = "key.key [condition(keepref!KEEPREF|delref!DELREF|acked!ACKED)] IDS=ids{numids.int id+}",
            Complexity = "O(1)",
        },
        new("xgroup", -2, "5.0.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Manages consumer groups.",
            Subcommands =
            [
                new("create", -5, "5.0.0", Write | DenyOom)
                {
                    Categories = AclCategories.Stream,
                    Keys = [KeySpec.Range("RW insert", 2)],
                    Routing = RoutingRules.ByKeys,
                    Summary = "Creates a group.",
                    Syntax = "key.key groupname id(id|new_id!$) [mkstream!MKSTREAM] [ENTRIESREAD=entries_read.int]",
                    Complexity = "O(1)",
                },
                new("createconsumer", 5, "6.2.0", Write | DenyOom)
                {
                    Categories = AclCategories.Stream,
                    Keys = [KeySpec.Range("RW insert", 2)],
                    Routing = RoutingRules.ByKeys,
                    Summary = "Creates a consumer.",
                    Syntax = "key.key groupname consumername",
                    Complexity = "O(1)",
                },
                new("delconsumer", 5, "5.0.0", Write)
                {
                    Categories = AclCategories.Stream,
                    Keys = [KeySpec.Range("RW delete", 2)],
                    Routing = RoutingRules.ByKeys,
                    Summary = "Removes a consumer.",
                    Syntax = "key.key groupname consumername",
                    Complexity = "O(1)",
                },
                new("destroy", 4, "5.0.0", Write)
                {
                    Categories = AclCategories.Stream,
                    Keys = [KeySpec.Range("RW delete", 2)],
                    Routing = RoutingRules.ByKeys,
                    Summary = "Removes a group.",
                    Syntax = "key.key groupname",
                    Complexity = "O(N)",
                },
                new("help", 2, "5.0.0", Loading | Stale)
                {
                    Categories = AclCategories.Stream,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("setid", -5, "5.0.0", Write)
                {
                    Categories = AclCategories.Stream,
                    Keys = [KeySpec.Range("RW update", 2)],
                    Routing = RoutingRules.ByKeys,
                    Summary = "Sets the last entry that was delivered to a group.",
                    Syntax = "key.key groupname id(id|new_id!$) [ENTRIESREAD=entries_read.int]",
                    Complexity = "O(1)",
                },
            ],
        },
        new("xidmprecord", 5, "8.6.2", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Stream,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Records the idempotent id with which a producer added an entry.",
            Syntax = "key.key pid iid stream-id",
            Complexity = "O(1)",
        },
        new("xinfo", -2, "5.0.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Inspects streams.",
            Subcommands =
            [
                new("consumers", 4, "5.0.0", ReadOnly)
                {
                    Categories = AclCategories.Stream,
                    Keys = [KeySpec.Range("RO access", 2)],
                    Routing = RoutingRules.ByKeys,
                    Summary = "Describes the consumers of a group.",
                    Tips = "nondeterministic_output",
                    Syntax = "key.key groupname",
                    Complexity = "O(1)",
                },
                new("groups", 3, "5.0.0", ReadOnly)
                {
                    Categories = AclCategories.Stream,
                    Keys = [KeySpec.Range("RO access", 2)],
                    Routing = RoutingRules.ByKeys,
                    Summary = "Describes the groups of a stream.",
                    Syntax = "key.key",
                    Complexity = "O(1)",
                },
                new("help", 2, "5.0.0", Loading | Stale)
                {
                    Categories = AclCategories.Stream,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("stream", -3, "5.0.0", ReadOnly)
                {
                    Categories = AclCategories.Stream,
                    Keys = [KeySpec.Range("RO access", 2)],
                    Routing = RoutingRules.ByKeys,
                    Summary = "Describes a stream.",
                    Syntax = "key.key [FULL=full{[COUNT=count.int]}]",
                    Complexity = "O(1)",
                },
            ],
        },
        new("xlen", 2, "5.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Stream,
            Keys = [KeySpec.Range("RO", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Counts the entries of a stream.",
            Syntax = "key.key",
            Complexity = "O(1)",
        },
        new("xnack", -7, "8.8.0", Write | Fast)
        {
            Categories = AclCategories.Stream,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Releases pending entries so that other consumers can claim them.",
            Syntax = "key.key group mode(silent!SILENT|fail!FAIL|fatal!FATAL) IDS=ids{numids.int id+} [RETRYCOUNT=count.int] [force!FORCE]",
            Complexity = "O(1)",
        },
        new("xpending", -3, "5.0.0", ReadOnly)
        {
            Categories = AclCategories.Stream,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Describes entries that were delivered but not acknowledged.",
            Tips = "nondeterministic_output",
            Syntax = "key.key group [filters{[IDLE=min-idle-time.int^6.2.0] start end count.int [consumer]}]",
            Complexity = "O(N)",
        },
        new("xrange", -4, "5.0.0", ReadOnly)
        {
            Categories = AclCategories.Stream,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the entries between two ids.",
            Syntax = "key.key start end [COUNT=count.int]",
            Complexity = "O(N)",
        },
        new("xread", -4, "5.0.0", ReadOnly | Blocking | MovableKeys)
        {
            Categories = AclCategories.Stream,
            Keys = [KeySpec.After("RO access", "STREAMS", 1, last: -1, limit: 2)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns new entries of streams, optionally waiting for some.",
            Syntax = "[COUNT=count.int] [BLOCK=milliseconds.int] STREAMS=streams{key.key+ id+}",
            Complexity = "O(N)",
        },
        new("xreadgroup", -7, "5.0.0", Write | Blocking | MovableKeys)
        {
            Categories = AclCategories.Stream,
            Keys = [KeySpec.After("RO access", "STREAMS", 4, last: -1, limit: 2)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns new or pending entries for a consumer of a group, optionally waiting.",
            Syntax = "GROUP=group_consumer{group consumer} [COUNT=count.int] [BLOCK=milliseconds.int] [CLAIM=min-idle-time.int^8.4.0] [noack!NOACK] "
                + "STREAMS=streams{key.key+ id+}",
            Complexity = "O(M)",
        },
        new("xrevrange", -4, "5.0.0", ReadOnly)
        {
            Categories = AclCategories.Stream,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Returns the entries between two ids in reverse.",
            Syntax = "key.key end start [COUNT=count.int]",
            Complexity = "O(N)",
        },
        new("xsetid", -3, "5.0.0", Write | DenyOom | Fast)
        {
            Categories = AclCategories.Stream,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Sets the last id of a stream.",
            Syntax = "key.key last-id [ENTRIESADDED=entries_added.int^7.0.0] [MAXDELETEDID=max_deleted_entry_id^7.0.0]",
            Complexity = "O(1)",
        },
        new("xtrim", -4, "5.0.0", Write)
        {
            Categories = AclCategories.Stream,
            Keys = [KeySpec.Range("RW delete", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Removes old entries.",
            Tips = "nondeterministic_output",
            Syntax = "key.key trim{strategy(maxlen!MAXLEN|minid!MINID^6.2.0) [operator(equal!=|approximately!~)] threshold [LIMIT=count.int^6.2.0] "
                + "[condition(keepref!KEEPREF|delref!DELREF|acked!ACKED)^8.2.0]}",
            Complexity = "O(N)",
        },
    ];
}
