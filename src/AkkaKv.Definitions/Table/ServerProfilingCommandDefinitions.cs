using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table entries for the profiling commands, which help operators find expensive commands and keys.</summary>
internal static class ServerProfilingCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("commandlog", -2, "8.1.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Inspects the logs of slow commands, large requests and large replies.",
            Subcommands =
            [
                new("get", 4, "8.1.0", Admin | Loading | Stale)
                {
                    Routing = RoutingRules.AllShards(ReplyMergeMode.SlowLog),
                    Summary = "Shows the latest entries of a log.",
                    Tips = "request_policy:all_nodes nondeterministic_output",
                    Syntax = "count.int type(slow!SLOW|large-request!LARGE-REQUEST|large-reply!LARGE-REPLY)",
                    Complexity = "O(N)",
                },
                new("help", 2, "8.1.0", Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("len", 3, "8.1.0", Admin | Loading | Stale)
                {
                    Routing = RoutingRules.AllShards(ReplyMergeMode.Sum),
                    Summary = "Counts the entries of a log.",
                    Tips = "request_policy:all_nodes response_policy:agg_sum nondeterministic_output",
                    Syntax = "type(slow!SLOW|large-request!LARGE-REQUEST|large-reply!LARGE-REPLY)",
                    Complexity = "O(1)",
                },
                new("reset", 3, "8.1.0", Admin | Loading | Stale)
                {
                    Routing = RoutingRules.ChangeAll,
                    Summary = "Removes all entries of a log.",
                    Tips = "request_policy:all_nodes response_policy:all_succeeded",
                    Syntax = "type(slow!SLOW|large-request!LARGE-REQUEST|large-reply!LARGE-REPLY)",
                    Complexity = "O(N)",
                },
            ],
        },
        new("hotkeys", -2, "8.6.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Finds the keys that take the most time or traffic.",
            Subcommands =
            [
                new("get", 2, "8.6.0", Admin | NoScript)
                {
                    Routing = RoutingRules.AllShards(ReplyMergeMode.Elements),
                    Summary = "Shows what was collected.",
                    Tips = "nondeterministic_output request_policy:special response_policy:special",
                    Complexity = "O(1)",
                },
                new("help", 2, "8.6.1", Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("reset", 2, "8.6.0", Admin | NoScript)
                {
                    Routing = RoutingRules.ChangeAll,
                    Summary = "Discards a collection that has stopped.",
                    Tips = "request_policy:special",
                    Complexity = "O(1)",
                },
                new("start", -2, "8.6.0", Admin | NoScript)
                {
                    Routing = RoutingRules.ChangeAll,
                    Summary = "Begins a new collection.",
                    Tips = "request_policy:special",
                    Syntax = "METRICS=metrics{count.int [cpu!CPU] [net!NET]} [COUNT=k.int] [DURATION=seconds.int] [SAMPLE=ratio.int] [SLOTS=slots{count.int "
                        + "slot.int+}]",
                    Complexity = "O(1)",
                },
                new("stop", 2, "8.6.0", Admin | NoScript)
                {
                    Routing = RoutingRules.ChangeAll,
                    Summary = "Stops the collection and keeps its results.",
                    Tips = "request_policy:special",
                    Complexity = "O(1)",
                },
            ],
        },
        new("slowlog", -2, "2.2.12", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Inspects the log of slow commands.",
            Subcommands =
            [
                new("get", -2, "2.2.12", Admin | Loading | Stale)
                {
                    Routing = RoutingRules.AllShards(ReplyMergeMode.SlowLog),
                    Summary = "Shows the latest entries.",
                    Tips = "request_policy:all_nodes nondeterministic_output",
                    Syntax = "[count.int]",
                    Complexity = "O(N)",
                },
                new("help", 2, "6.2.0", Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("len", 2, "2.2.12", Admin | Loading | Stale)
                {
                    Routing = RoutingRules.AllShards(ReplyMergeMode.Sum),
                    Summary = "Counts the entries.",
                    Tips = "request_policy:all_nodes response_policy:agg_sum nondeterministic_output",
                    Complexity = "O(1)",
                },
                new("reset", 2, "2.2.12", Admin | Loading | Stale)
                {
                    Routing = RoutingRules.ChangeAll,
                    Summary = "Removes all entries.",
                    Tips = "request_policy:all_nodes response_policy:all_succeeded",
                    Complexity = "O(N)",
                },
            ],
        },
    ];
}
