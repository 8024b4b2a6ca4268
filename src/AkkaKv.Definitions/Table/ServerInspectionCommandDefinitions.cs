using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The commands that inspect and configure the server.</summary>
internal static class ServerInspectionCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("command", -1, "2.8.13", Loading | Stale)
        {
            Categories = AclCategories.Connection,
            Routing = RoutingRules.AnyShard,
            Summary = "Describes all commands.",
            Tips = "nondeterministic_output_order",
            Complexity = "O(N)",
            Subcommands =
            [
                new("count", 2, "2.8.13", Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Counts the commands.",
                    Complexity = "O(1)",
                },
                new("docs", -2, "7.0.0", Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Documents commands.",
                    Tips = "nondeterministic_output_order",
                    Syntax = "[command-name+]",
                    Complexity = "O(N)",
                },
                new("getkeys", -3, "2.8.13", Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Finds the keys in a complete command.",
                    Complexity = "O(N)",
                },
                new("getkeysandflags", -3, "7.0.0", Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Finds the keys in a complete command and how each is used.",
                    Complexity = "O(N)",
                },
                new("help", 2, "5.0.0", Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("info", -2, "2.8.13", Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Describes commands.",
                    Tips = "nondeterministic_output_order",
                    Syntax = "[command-name+]",
                    Complexity = "O(N)",
                },
                new("list", -2, "7.0.0", Loading | Stale)
                {
                    Categories = AclCategories.Connection,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Names the commands, optionally filtered.",
                    Tips = "nondeterministic_output_order",
                    Syntax = "[FILTERBY=filterby(MODULE=module-name|ACLCAT=category|PATTERN=pattern.pattern)]",
                    Complexity = "O(N)",
                },
            ],
        },
        new("config", -2, "2.0.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Reads and changes settings at run time.",
            Subcommands =
            [
                new("get", -3, "2.0.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Shows the settings whose names match.",
                    Syntax = "parameter{parameter}+",
                    Complexity = "O(N)",
                },
                new("help", 2, "5.0.0", Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("resetstat", 2, "2.0.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.ChangeAll,
                    Summary = "Sets the statistics back to zero.",
                    Complexity = "O(1)",
                },
                new("rewrite", 2, "2.8.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.ChangeAll,
                    Summary = "Writes the current settings to the configuration file.",
                    Complexity = "O(1)",
                },
                new("set", -4, "2.0.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.ChangeCatalog.And(RouterAction.Configure),
                    ChangesCatalog = true,
                    Summary = "Changes settings; all of them or none.",
                    Tips = "request_policy:all_nodes response_policy:all_succeeded",
                    Syntax = "parameter_value{parameter value}+",
                    Complexity = "O(N)",
                },
            ],
        },
        new("dbsize", 1, "1.0.0", ReadOnly | Fast)
        {
            Categories = AclCategories.Keyspace,
            Routing = RoutingRules.AllShards(ReplyMergeMode.Sum),
            Summary = "Counts the keys of the selected database.",
            Tips = "request_policy:all_shards response_policy:agg_sum",
            Complexity = "O(1)",
        },
        new("debug", -2, "1.0.0", Admin | NoScript | Loading | Stale)
        {
            Routing = RoutingRules.ChangeAll.And(RouterAction.Debug),
            Summary = "Inspects and steers the server's inside, for tests.",
            IsInternal = true,
        },
        new("eviction", -2, "9.0.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Protects key prefixes and databases from eviction.",
            Subcommands =
            [
                new("help", 2, "9.0.0", Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("list", 2, "9.0.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Lists the prefixes and databases that are protected from eviction.",
                    Complexity = "O(N)",
                },
                new("protect", -4, "9.0.0", Admin | NoScript | NoMulti)
                {
                    Routing = RoutingRules.AnyShard,
                    ChangesCatalog = true,
                    Summary = "Protects prefixes and databases from eviction, at all nodes and across restarts.",
                    Syntax = "rule(PREFIX=prefix|DB=index.int)+",
                    Complexity = "O(N)",
                },
                new("unprotect", -4, "9.0.0", Admin | NoScript | NoMulti)
                {
                    Routing = RoutingRules.AnyShard,
                    ChangesCatalog = true,
                    Summary = "Lets the keys of prefixes and databases be evicted again.",
                    Syntax = "rule(PREFIX=prefix|DB=index.int)+",
                    Complexity = "O(N)",
                },
            ],
        },
        new("feed", -2, "9.0.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Manages the change feeds, which write the changes of keys into streams.",
            Subcommands =
            [
                new("add", -3, "9.0.0", Admin | NoScript | NoMulti)
                {
                    Routing = RoutingRules.AnyShard,
                    ChangesCatalog = true,
                    Summary = "Makes a change feed, or replaces its options, at all nodes and across restarts.",
                    Syntax = "stream [PREFIX=prefix++] [DB=index.int] [EVENTS=names] [MAXLEN=length.int] [VALUES=bytes.int]",
                    Complexity = "O(N)",
                },
                new("help", 2, "9.0.0", Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("list", 2, "9.0.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Lists the change feeds.",
                    Complexity = "O(N)",
                },
                new("remove", 3, "9.0.0", Admin | NoScript | NoMulti)
                {
                    Routing = RoutingRules.AnyShard,
                    ChangesCatalog = true,
                    Summary = "Ends a change feed. Its stream stays.",
                    Syntax = "stream",
                    Complexity = "O(N)",
                },
            ],
        },
        new("info", -1, "1.0.0", Loading | Stale)
        {
            Categories = AclCategories.Dangerous,
            Routing = RoutingRules.LiveShards(ReplyMergeMode.Info),
            Summary = "Reports state and statistics of the server.",
            Tips = "nondeterministic_output request_policy:all_shards response_policy:special",
            Syntax = "[section+]",
            Complexity = "O(1)",
        },
        new("latency", -2, "2.8.13", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Reports latency events.",
            Subcommands =
            [
                new("doctor", 2, "2.8.13", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the observed latency in words.",
                    Tips = "nondeterministic_output request_policy:all_nodes response_policy:special",
                    Complexity = "O(1)",
                },
                new("graph", 3, "2.8.13", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Draws the latency of an event.",
                    Tips = "nondeterministic_output request_policy:all_nodes response_policy:special",
                    Syntax = "event",
                    Complexity = "O(1)",
                },
                new("help", 2, "2.8.13", Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("histogram", -2, "7.0.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Shows how the run times of commands are distributed.",
                    Tips = "nondeterministic_output request_policy:all_nodes response_policy:special",
                    Syntax = "[command+]",
                    Complexity = "O(N)",
                },
                new("history", 3, "2.8.13", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.AllShards(ReplyMergeMode.Elements),
                    Summary = "Shows the latest samples of an event.",
                    Tips = "nondeterministic_output request_policy:all_nodes response_policy:special",
                    Syntax = "event",
                    Complexity = "O(1)",
                },
                new("latest", 2, "2.8.13", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.AllShards(ReplyMergeMode.Elements),
                    Summary = "Shows the latest sample of every event.",
                    Tips = "nondeterministic_output request_policy:all_nodes response_policy:special",
                    Complexity = "O(1)",
                },
                new("reset", -2, "2.8.13", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.ChangeAll with { Merge = ReplyMergeMode.Sum },
                    Summary = "Forgets the samples of events.",
                    Tips = "request_policy:all_nodes response_policy:all_succeeded",
                    Syntax = "[event+]",
                    Complexity = "O(1)",
                },
            ],
        },
        new("lolwut", -1, "5.0.0", ReadOnly | Fast)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Draws a picture and tells the version.",
            Syntax = "[VERSION=version.int]",
        },
        new("memory", -2, "4.0.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Reports the use of memory.",
            Subcommands =
            [
                new("doctor", 2, "4.0.0", None)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains memory problems in words.",
                    Tips = "nondeterministic_output request_policy:all_shards response_policy:special",
                    Complexity = "O(1)",
                },
                new("help", 2, "4.0.0", Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("malloc-stats", 2, "4.0.0", None)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Shows the allocator's own statistics.",
                    Tips = "nondeterministic_output request_policy:all_shards response_policy:special",
                },
                new("purge", 2, "4.0.0", None)
                {
                    Routing = RoutingRules.ChangeAll,
                    Summary = "Asks the allocator to give memory back.",
                    Tips = "request_policy:all_shards response_policy:all_succeeded",
                },
                new("stats", 2, "4.0.0", None)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Shows where memory goes.",
                    Tips = "nondeterministic_output request_policy:all_shards response_policy:special",
                    Complexity = "O(1)",
                },
                new("usage", -3, "4.0.0", ReadOnly)
                {
                    Keys = [KeySpec.Range("RO", 2)],
                    Routing = RoutingRules.ByKeys,
                    Summary = "Tells how many bytes a key and its value take.",
                    Syntax = "key.key [SAMPLES=count.int]",
                    Complexity = "O(N)",
                },
            ],
        },
        new("monitor", 1, "1.0.0", Admin | NoScript | Loading | Stale)
        {
            Routing = RoutingRules.Router(RouterAction.Remember),
            Summary = "Shows every command that the server executes.",
        },
        new("time", 1, "2.6.0", Loading | Stale | Fast)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Tells the server's time.",
            Tips = "nondeterministic_output",
            Complexity = "O(1)",
        },
    ];
}
