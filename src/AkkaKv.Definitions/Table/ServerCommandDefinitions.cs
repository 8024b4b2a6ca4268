using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the server management commands.</summary>
internal static class ServerCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("bgrewriteaof", 1, "1.0.0", Admin | NoScript | NoAsyncLoading)
        {
            Routing = RoutingRules.ChangeAll,
            Summary = "Rewrites the append-only file in the background.",
            Complexity = "O(1)",
        },
        new("bgsave", -1, "1.0.0", Admin | NoScript | NoAsyncLoading)
        {
            Routing = RoutingRules.ChangeAll,
            Summary = "Saves the data set in the background.",
            Syntax = "[operation(schedule!SCHEDULE^3.2.2|cancel!CANCEL^8.1.0)]",
            Complexity = "O(1)",
        },
        new("flushall", -1, "1.0.0", Write)
        {
            Categories = AclCategories.Keyspace | AclCategories.Dangerous,
            Routing = RoutingRules.ChangeAll,
            ChangesCatalog = true,
            Summary = "Removes all keys of all databases.",
            Tips = "request_policy:all_shards response_policy:all_succeeded",
            Syntax = "[async(async!ASYNC^4.0.0|sync!SYNC^6.2.0)]",
            Complexity = "O(N)",
        },
        new("flushdb", -1, "1.0.0", Write)
        {
            Categories = AclCategories.Keyspace | AclCategories.Dangerous,
            Routing = RoutingRules.ChangeAll,
            ChangesCatalog = true,
            Summary = "Removes all keys of the selected database.",
            Tips = "request_policy:all_shards response_policy:all_succeeded",
            Syntax = "[async(async!ASYNC^4.0.0|sync!SYNC^6.2.0)]",
            Complexity = "O(N)",
        },
        new("lastsave", 1, "1.0.0", Loading | Stale | Fast)
        {
            Categories = AclCategories.Admin | AclCategories.Dangerous,
            Routing = RoutingRules.AllShards(ReplyMergeMode.Minimum),
            Summary = "Tells when the data set was last saved.",
            Tips = "nondeterministic_output",
            Complexity = "O(1)",
        },
        new("save", 1, "1.0.0", Admin | NoScript | NoAsyncLoading | NoMulti)
        {
            Routing = RoutingRules.ChangeAll,
            Summary = "Saves the data set while nothing else runs.",
            Complexity = "O(N)",
        },
        new("shutdown", -1, "1.0.0", Admin | NoScript | Loading | Stale | NoMulti | AllowBusy)
        {
            Routing = RoutingRules.OneServerOnly,
            Summary = "Ends the server.",
            Syntax =
                "[nosave_save(nosave!NOSAVE|save!SAVE)] [now!NOW^7.0.0] [force!FORCE^7.0.0] [abort!ABORT^7.0.0] [safe!SAFE^9.0.0] [failover!FAILOVER^9.0.0]",
            Complexity = "O(N)",
        },
        new("swapdb", 3, "4.0.0", Write | Fast)
        {
            Categories = AclCategories.Keyspace | AclCategories.Dangerous,
            Routing = RoutingRules.ChangeAll,
            Summary = "Exchanges two databases.",
            Syntax = "index1.int index2.int",
            Complexity = "O(N)",
        },
    ];
}
