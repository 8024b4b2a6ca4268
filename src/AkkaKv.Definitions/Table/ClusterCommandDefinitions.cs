using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the cluster commands.</summary>
internal static class ClusterCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("asking", 1, "3.0.0", Fast)
        {
            Categories = AclCategories.Connection,
            Routing = RoutingRules.AnyShard,
            Summary = "Allows the next command on a slot that is being imported.",
            Complexity = "O(1)",
        },
        new("cluster", -2, "3.0.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Manages hash slots and cluster nodes.",
            Subcommands =
            [
                new("addslots", -3, "3.0.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Gives hash slots to this node.",
                    Syntax = "slot.int+",
                    Complexity = "O(N)",
                },
                new("addslotsrange", -4, "7.0.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Gives ranges of hash slots to this node.",
                    Syntax = "start-slot_end-slot{start-slot.int end-slot.int}+",
                    Complexity = "O(N)",
                },
                new("bumpepoch", 2, "3.0.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Advances the cluster's configuration epoch.",
                    Tips = "nondeterministic_output",
                    Complexity = "O(1)",
                },
                new("cancelslotmigrations", 2, "9.0.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Ends the moves of slots that this node has begun.",
                    Complexity = "O(1)",
                },
                new("count-failure-reports", 3, "3.0.0", Admin | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Counts the live failure reports about a node.",
                    Tips = "nondeterministic_output",
                    Syntax = "node-id",
                    Complexity = "O(N)",
                },
                new("countkeysinslot", 3, "3.0.0", Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Counts the keys in a hash slot.",
                    Syntax = "slot.int",
                    Complexity = "O(1)",
                },
                new("delslots", -3, "3.0.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Takes hash slots from this node.",
                    Syntax = "slot.int+",
                    Complexity = "O(N)",
                },
                new("delslotsrange", -4, "7.0.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Takes ranges of hash slots from this node.",
                    Syntax = "start-slot_end-slot{start-slot.int end-slot.int}+",
                    Complexity = "O(N)",
                },
                new("delstraykeys", 2, "9.0.0", Admin | NoScript | NoMulti)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Removes the keys that this node holds of other shards' slots, after it has kept its files aside.",
                    Complexity = "O(N) where N is the number of keys of the node",
                },
                new("exportslots", -6, "9.0.0", Admin | NoScript | Stale | NoMulti)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Asks this master for hash slots, on behalf of another master of an AkkaKv cluster.",
                    Syntax = "task-id shard range{start-slot.int end-slot.int}+",
                    Complexity = "O(N)",
                },
                new("failover", -2, "3.0.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Makes this replica take over from its master.",
                    Syntax = "[options(force!FORCE|takeover!TAKEOVER)]",
                    Complexity = "O(1)",
                },
                new("flushslot", -3, "9.0.0", Write | Admin | NoAsyncLoading)
                {
                    Categories = AclCategories.Keyspace,
                    Routing = RoutingRules.OneServerOnly,
                    Summary = "Removes all keys of a hash slot.",
                    Syntax = "slot.int [flush-type(async!ASYNC|sync!SYNC)]",
                    Complexity = "O(N) where N is the number of keys of the node",
                },
                new("flushslots", 2, "3.0.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Takes all hash slots from this node.",
                    Complexity = "O(1)",
                },
                new("forget", 3, "3.0.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Removes a node from the table of nodes.",
                    Syntax = "node-id",
                    Complexity = "O(1)",
                },
                new("gather", 3, "9.0.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Tells this node of others, and asks it for those that it knows, while a cluster is put together.",
                    Syntax = "nodes",
                    Complexity = "O(N)",
                },
                new("getkeysinslot", 4, "3.0.0", Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Names keys of a hash slot.",
                    Tips = "nondeterministic_output",
                    Syntax = "slot.int count.int",
                    Complexity = "O(log(N))",
                },
                new("getslotmigrations", 2, "9.0.0", Admin | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Shows the moves of slots that this node has begun.",
                    Tips = "nondeterministic_output",
                    Complexity = "O(N)",
                },
                new("help", 2, "5.0.0", Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("importslots", -4, "9.0.0", Admin | NoScript | NoMulti)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Announces the keys of slots that another master of an AkkaKv cluster sends.",
                    Syntax = "stage(start!START|clock!CLOCK|end!END) move-id [generation-or-lead.int]",
                    Complexity = "O(1)",
                },
                new("info", 2, "3.0.0", Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Describes the state of the cluster.",
                    Tips = "nondeterministic_output",
                    Complexity = "O(1)",
                },
                new("keyslot", 3, "3.0.0", Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Computes the hash slot of a key.",
                    Syntax = "key",
                    Complexity = "O(N)",
                },
                new("leave", 3, "9.0.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Has this node's shard give all of its slots to the others, or take its share again.",
                    Syntax = "on_off(on!ON|off!OFF)",
                    Complexity = "O(1)",
                },
                new("links", 2, "7.0.0", Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Lists the links between this node and its peers.",
                    Tips = "nondeterministic_output",
                    Complexity = "O(N)",
                },
                new("meet", -4, "3.0.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Introduces another node to this one.",
                    Syntax = "ip port.int [cluster_bus_port.int^4.0.0]",
                    Complexity = "O(1)",
                },
                new("migrateslots", -7, "9.0.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Moves hash slots with their keys to other nodes.",
                    Syntax = "job{SLOTSRANGE=range{start-slot.int end-slot.int}+ NODE=node-id}+",
                    Complexity = "O(N)",
                },
                new("migration", -4, "8.4.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Begins, shows or cancels the import of hash slots with their keys.",
                    Syntax = "subcommand(IMPORT=import{start-slot.int end-slot.int}+|CANCEL=cancel(ID=task-id|all!ALL)|STATUS=status(ID=task-id|all!ALL))",
                    Complexity = "O(N)",
                },
                new("myid", 2, "3.0.0", Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Tells the id of this node.",
                    Complexity = "O(1)",
                },
                new("myshardid", 2, "7.2.0", Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Tells the id of this node's shard.",
                    Complexity = "O(1)",
                },
                new("nodes", 2, "3.0.0", Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Lists the nodes as this node sees them.",
                    Tips = "nondeterministic_output",
                    Complexity = "O(N)",
                },
                new("placement", -3, "9.0.0", Admin | NoScript | NoMulti)
                {
                    Routing = RoutingRules.AnyShard,
                    ChangesCatalog = true,
                    Summary = "Lists the prefixes that act as hash tags in an AkkaKv cluster, or begins to add or remove one.",
                    Syntax = "action(list!LIST|add!ADD|remove!REMOVE|cancel!CANCEL) [prefix]",
                    Complexity = "O(1)",
                },
                new("replicas", 3, "5.0.0", Admin | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Lists the replicas of a master.",
                    Tips = "nondeterministic_output",
                    Syntax = "node-id",
                    Complexity = "O(1)",
                },
                new("replicate", -3, "3.0.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Makes this node a replica of a master, or of none.",
                    Syntax = "args(node-id|no-one{no!NO one!ONE}^9.0.0)",
                    Complexity = "O(1)",
                },
                new("reset", -2, "3.0.0", Admin | NoScript | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Makes this node forget the cluster.",
                    Syntax = "[hard_soft(hard!HARD|soft!SOFT)]",
                    Complexity = "O(N)",
                },
                new("saveconfig", 2, "3.0.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Writes the cluster's state to disk.",
                    Complexity = "O(1)",
                },
                new("set-config-epoch", 3, "3.0.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Sets the configuration epoch of a new node.",
                    Syntax = "config-epoch.int",
                    Complexity = "O(1)",
                },
                new("setslot", -4, "3.0.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Assigns a hash slot or changes its migration state.",
                    Syntax = "slot.int subcommand(IMPORTING=node-id|MIGRATING=node-id|NODE=node-id|stable!STABLE) [TIMEOUT=timeout.int^8.0.0]",
                    Complexity = "O(1)",
                },
                new("shards", 2, "7.0.0", Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Lists the shards with their slots and nodes.",
                    Tips = "nondeterministic_output",
                    Complexity = "O(N)",
                },
                new("slaves", 3, "3.0.0", Admin | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Lists the replicas of a master.",
                    Tips = "nondeterministic_output",
                    Syntax = "node-id",
                    Complexity = "O(1)",
                    Deprecated = ("5.0.0", "CLUSTER REPLICAS"),
                },
                new("slot-stats", -4, "8.2.0", Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Shows the keys, memory, time and traffic of hash slots.",
                    Tips = "nondeterministic_output request_policy:all_shards",
                    Syntax = "filter(SLOTSRANGE=slotsrange{start-slot.int end-slot.int}|ORDERBY=orderby{metric [LIMIT=limit.int] [order(asc!ASC|desc!DESC)]})",
                    Complexity = "O(N)",
                },
                new("slots", 2, "3.0.0", Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Lists the ranges of hash slots with their nodes.",
                    Tips = "nondeterministic_output",
                    Complexity = "O(N)",
                    Deprecated = ("7.0.0", "CLUSTER SHARDS"),
                },
                new("syncslots", -3, "8.4.0", Admin | Stale | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Is ignored in the stream of a Redis or Valkey master, and refused otherwise.",
                    Tips = "nondeterministic_output",
                    Syntax = "argument+",
                    Complexity = "O(1)",
                },
            ],
        },
        new("clusterscan", -2, "9.1.0", ReadOnly)
        {
            Categories = AclCategories.Keyspace,
            Keys = [KeySpec.Range("not_key", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Iterates over the keys of all shards.",
            Tips = "nondeterministic_output request_policy:special response_policy:special",
            Syntax = "cursor [MATCH=pattern.pattern] [COUNT=count.int] [TYPE=type] [SLOT=slot.int]",
            Complexity = "O(1)",
        },
        new("readonly", 1, "3.0.0", Loading | Stale | Fast)
        {
            Categories = AclCategories.Connection,
            Routing = RoutingRules.AnyShard,
            Summary = "Allows reads on a cluster replica.",
            Complexity = "O(1)",
        },
        new("readwrite", 1, "3.0.0", Loading | Stale | Fast)
        {
            Categories = AclCategories.Connection,
            Routing = RoutingRules.AnyShard,
            Summary = "Takes back the permission to read on a cluster replica.",
            Complexity = "O(1)",
        },
        new("trimslots", -5, "8.4.0", Write)
        {
            Categories = AclCategories.Keyspace | AclCategories.Dangerous,
            Routing = RoutingRules.OneServerOnly,
            Summary = "Removes the keys that are left of hash slots which have moved away.",
            Syntax = "RANGES=ranges{numranges.int slots{startslot.int endslot.int}+}",
            Complexity = "O(N)",
        },
    ];
}
