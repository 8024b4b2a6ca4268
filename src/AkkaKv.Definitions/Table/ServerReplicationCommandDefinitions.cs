using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the replication commands.</summary>
internal static class ServerReplicationCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("checkpoint", -2, "7.4.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Finds one moment in all shards for a backup.",
            Subcommands =
            [
                new("commit", 2, "7.4.0", Admin | NoScript | Stale | NoMulti)
                {
                    Routing = RoutingRules.OneServerOnly,
                    Summary = "Ends the hold, waits until the marked offset is committed, and tells whether the hold has lasted.",
                    Complexity = "O(1)",
                },
                new("help", 2, "7.4.0", Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("mark", 3, "7.4.0", Admin | NoScript | Stale | NoMulti)
                {
                    Routing = RoutingRules.OneServerOnly,
                    Summary = "Tells the replication offset, slots, settings and users, and holds replies about later writes.",
                    Syntax = "hold-milliseconds.int",
                    Complexity = "O(1)",
                },
                new("nodes", 2, "7.4.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.LiveShards(ReplyMergeMode.First),
                    Summary = "Lists the masters and data nodes, also through a router.",
                    Complexity = "O(N)",
                },
                new("settings", 2, "7.4.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Lists the settings in the cluster's catalog, without passwords.",
                    Complexity = "O(N)",
                },
                new("settle", 2, "7.4.0", Admin | NoScript | Stale | NoMulti)
                {
                    Routing = RoutingRules.OneServerOnly,
                    Summary = "Waits until no transaction across shards is half done here, and admits none until MARK.",
                    Complexity = "O(N)",
                },
            ],
        },
        new("standby", -2, "9.0.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Reads and changes whether the cluster is a primary or a standby, for akkakv standby.",
            Subcommands =
            [
                new("follow", 3, "9.0.0", Admin | NoScript | Stale | NoMulti)
                {
                    Routing = RoutingRules.OneServerOnly,
                    Summary = "Lets this connection write to a standby of the given generation, and to nothing else.",
                    Syntax = "generation.int",
                    Complexity = "O(1)",
                },
                new("help", 2, "9.0.0", Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("indexes", 2, "9.0.0", Admin | NoScript | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Lists the requests that define the search indexes.",
                    Complexity = "O(N)",
                },
                new("role", 2, "9.0.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Tells the cluster's role, its generation and the id of the other cluster.",
                    Complexity = "O(1)",
                },
                new("set", 4, "9.0.0", Admin | NoScript | NoMulti)
                {
                    Routing = RoutingRules.AnyShard,
                    ChangesCatalog = true,
                    Summary = "Replaces the cluster's role if it is the expected one, and tells the result.",
                    Syntax = "expected role",
                    Complexity = "O(1)",
                },
            ],
        },
        new("failover", -1, "6.2.0", Admin | NoScript | Stale)
        {
            Routing = RoutingRules.OneServerOnly,
            Summary = "Hands the master's role over to a replica without losing writes.",
            Syntax = "[TO=target{host port.int [force!FORCE]}] [abort!ABORT] [TIMEOUT=milliseconds.int]",
            Complexity = "O(1)",
        },
        new("psync", -3, "2.8.0", Admin | NoScript | NoAsyncLoading | NoMulti)
        {
            Routing = RoutingRules.OneServerOnly.And(RouterAction.Replication),
            Summary = "Begins replication where an earlier link ended, or from a full copy.",
            Syntax = "replicationid offset.int",
        },
        new("replconf", -1, "3.0.0", Admin | NoScript | Loading | Stale | AllowBusy)
        {
            Routing = RoutingRules.OneServerOnly.And(RouterAction.Replication),
            Summary = "Carries settings and acknowledgements of a replication link.",
            Complexity = "O(1)",
            IsInternal = true,
        },
        new("replicaof", 3, "5.0.0", Admin | NoScript | Stale | NoAsyncLoading)
        {
            Routing = RoutingRules.OneServerOnly,
            Summary = "Makes this server a replica of another, or a master.",
            Syntax = "args(host-port{host port.int}|no-one{no!NO one!ONE})",
            Complexity = "O(1)",
        },
        new("restore-asking", -4, "3.0.0", Write | DenyOom | Asking)
        {
            Categories = AclCategories.Keyspace | AclCategories.Dangerous,
            Keys = [KeySpec.Range("OW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Creates a key from a serialized value while its slot is imported.",
            Syntax = "key.key ttl.int serialized-value [replace!REPLACE^3.0.0] [absttl!ABSTTL^5.0.0] [IDLETIME=seconds.int^5.0.0] [FREQ=frequency.int^5.0.0]",
            Complexity = "O(1)",
            IsInternal = true,
        },
        new("role", 1, "2.8.12", NoScript | Loading | Stale | Fast)
        {
            Categories = AclCategories.Admin | AclCategories.Dangerous,
            Routing = RoutingRules.AnyShard,
            Summary = "Tells the role of this server in replication.",
            Complexity = "O(1)",
        },
        new("slaveof", 3, "1.0.0", Admin | NoScript | Stale | NoAsyncLoading)
        {
            Routing = RoutingRules.OneServerOnly,
            Summary = "Makes this server a replica of another, or a master.",
            Syntax = "args(host-port{host port.int}|no-one{no!NO one!ONE})",
            Complexity = "O(1)",
            Deprecated = ("5.0.0", "REPLICAOF"),
        },
        new("sync", 1, "1.0.0", Admin | NoScript | NoAsyncLoading | NoMulti)
        {
            Routing = RoutingRules.OneServerOnly.And(RouterAction.Replication),
            Summary = "Begins replication from a full copy.",
        },
    ];
}
