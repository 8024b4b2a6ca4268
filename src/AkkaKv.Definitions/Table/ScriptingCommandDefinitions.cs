using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the script and function commands.</summary>
internal static class ScriptingCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("eval", -3, "2.6.0", NoScript | Stale | SkipMonitor | NoMandatoryKeys | MovableKeys | MayReplicate | RunsScript)
        {
            Categories = AclCategories.Scripting,
            Keys = [new KeySpec { Flags = "RW access update", Begin = new KeyStartAtPosition(2), Find = new NumKeysKeyFinder(0, 1, 1) }],
            Routing = RoutingRules.ByKeys.And(RouterAction.DefineScript),
            Summary = "Runs a script.",
            Syntax = "script numkeys.int [key.key+] [arg+]",
        },
        new("eval_ro", -3, "7.0.0", ReadOnly | NoScript | Stale | SkipMonitor | NoMandatoryKeys | MovableKeys | RunsScript)
        {
            Categories = AclCategories.Scripting,
            Keys = [new KeySpec { Flags = "RO access", Begin = new KeyStartAtPosition(2), Find = new NumKeysKeyFinder(0, 1, 1) }],
            Routing = RoutingRules.ByKeys.And(RouterAction.DefineScript),
            Summary = "Runs a script that only reads.",
            Syntax = "script numkeys.int [key.key+] [arg+]",
        },
        new("evalsha", -3, "2.6.0", NoScript | Stale | SkipMonitor | NoMandatoryKeys | MovableKeys | MayReplicate | RunsScript)
        {
            Categories = AclCategories.Scripting,
            Keys = [KeySpec.Counted("RW access update", 2, 0, 1, 1)],
            Routing = RoutingRules.ByKeys.And(RouterAction.NameScript),
            Summary = "Runs a script known by its digest.",
            Syntax = "sha1 numkeys.int [key.key+] [arg+]",
        },
        new("evalsha_ro", -3, "7.0.0", ReadOnly | NoScript | Stale | SkipMonitor | NoMandatoryKeys | MovableKeys | RunsScript)
        {
            Categories = AclCategories.Scripting,
            Keys = [KeySpec.Counted("RO access", 2, 0, 1, 1)],
            Routing = RoutingRules.ByKeys.And(RouterAction.NameScript),
            Summary = "Runs a script known by its digest that only reads.",
            Syntax = "sha1 numkeys.int [key.key+] [arg+]",
        },
        new("fcall", -3, "7.0.0", NoScript | Stale | SkipMonitor | NoMandatoryKeys | MovableKeys | MayReplicate | RunsScript)
        {
            Categories = AclCategories.Scripting,
            Keys = [new KeySpec { Flags = "RW access update", Begin = new KeyStartAtPosition(2), Find = new NumKeysKeyFinder(0, 1, 1) }],
            Routing = RoutingRules.ByKeys,
            Summary = "Calls a function.",
            Syntax = "function numkeys.int [key.key+] [arg+]",
        },
        new("fcall_ro", -3, "7.0.0", ReadOnly | NoScript | Stale | SkipMonitor | NoMandatoryKeys | MovableKeys | RunsScript)
        {
            Categories = AclCategories.Scripting,
            Keys = [new KeySpec { Flags = "RO access", Begin = new KeyStartAtPosition(2), Find = new NumKeysKeyFinder(0, 1, 1) }],
            Routing = RoutingRules.ByKeys,
            Summary = "Calls a function that only reads.",
            Syntax = "function numkeys.int [key.key+] [arg+]",
        },
        new("function", -2, "7.0.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Manages libraries of functions.",
            Subcommands =
            [
                new("delete", 3, "7.0.0", Write | NoScript)
                {
                    Categories = AclCategories.Scripting,
                    Routing = RoutingRules.ChangeAll with { IgnoresNotFound = true },
                    ChangesCatalog = true,
                    Summary = "Removes a library.",
                    Tips = "request_policy:all_shards response_policy:all_succeeded",
                    Syntax = "library-name",
                    Complexity = "O(1)",
                },
                new("dump", 2, "7.0.0", NoScript)
                {
                    Categories = AclCategories.Scripting,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Serializes all libraries.",
                    Complexity = "O(N)",
                },
                new("flush", -2, "7.0.0", Write | NoScript)
                {
                    Categories = AclCategories.Scripting,
                    Routing = RoutingRules.ChangeAll,
                    ChangesCatalog = true,
                    Summary = "Removes all libraries.",
                    Tips = "request_policy:all_shards response_policy:all_succeeded",
                    Syntax = "[async(async!ASYNC|sync!SYNC)]",
                    Complexity = "O(N)",
                },
                new("help", 2, "7.0.0", Loading | Stale)
                {
                    Categories = AclCategories.Scripting,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("kill", 2, "7.0.0", NoScript | AllowBusy)
                {
                    Categories = AclCategories.Scripting,
                    Routing = RoutingRules.LiveShards(ReplyMergeMode.OneSucceeds),
                    Summary = "Stops the function that is running.",
                    Tips = "request_policy:all_shards response_policy:one_succeeded",
                    Complexity = "O(1)",
                },
                new("list", -2, "7.0.0", NoScript)
                {
                    Categories = AclCategories.Scripting,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Describes the libraries.",
                    Tips = "nondeterministic_output_order",
                    Syntax = "[LIBRARYNAME=library-name-pattern] [withcode!WITHCODE]",
                    Complexity = "O(N)",
                },
                new("load", -3, "7.0.0", Write | DenyOom | NoScript | MayReplicate)
                {
                    Categories = AclCategories.Scripting,
                    Routing = RoutingRules.ChangeCatalog,
                    ChangesCatalog = true,
                    Summary = "Adds a library.",
                    Tips = "request_policy:all_shards response_policy:all_succeeded",
                    Syntax = "[replace!REPLACE] function-code",
                    Complexity = "O(1)",
                },
                new("restore", -3, "7.0.0", Write | DenyOom | NoScript)
                {
                    Categories = AclCategories.Scripting,
                    Routing = RoutingRules.ChangeCatalog,
                    ChangesCatalog = true,
                    Summary = "Adds serialized libraries.",
                    Tips = "request_policy:all_shards response_policy:all_succeeded",
                    Syntax = "serialized-value [policy(flush!FLUSH|append!APPEND|replace!REPLACE)]",
                    Complexity = "O(N)",
                },
                new("stats", 2, "7.0.0", NoScript | AllowBusy)
                {
                    Categories = AclCategories.Scripting,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Describes the running function and the engines.",
                    Tips = "nondeterministic_output request_policy:all_shards response_policy:special",
                    Complexity = "O(1)",
                },
            ],
        },
        new("script", -2, "2.6.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Manages cached scripts.",
            Subcommands =
            [
                new("debug", -3, "3.2.0", NoScript)
                {
                    Categories = AclCategories.Scripting,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Chooses how scripts are debugged.",
                    Syntax = "mode(yes!YES|sync!SYNC|no!NO) [engine-name^9.1.0]",
                    Complexity = "O(1)",
                },
                new("exists", -3, "2.6.0", NoScript)
                {
                    Categories = AclCategories.Scripting,
                    Routing = RoutingRules.LiveShards(ReplyMergeMode.Minimum).And(RouterAction.NameScript),
                    Summary = "Says which digests are cached.",
                    Tips = "request_policy:all_shards response_policy:agg_logical_and",
                    Syntax = "sha1+",
                    Complexity = "O(N)",
                },
                new("flush", -2, "2.6.0", NoScript)
                {
                    Categories = AclCategories.Scripting,
                    Routing = RoutingRules.ChangeAll.And(RouterAction.FlushScripts),
                    Summary = "Forgets all cached scripts.",
                    Tips = "request_policy:all_nodes response_policy:all_succeeded",
                    Syntax = "[async(async!ASYNC|sync!SYNC)^6.2.0]",
                    Complexity = "O(N)",
                },
                new("help", 2, "5.0.0", Loading | Stale)
                {
                    Categories = AclCategories.Scripting,
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("kill", 2, "2.6.0", NoScript | AllowBusy)
                {
                    Categories = AclCategories.Scripting,
                    Routing = RoutingRules.LiveShards(ReplyMergeMode.OneSucceeds),
                    Summary = "Stops the script that is running.",
                    Tips = "request_policy:all_shards response_policy:one_succeeded",
                    Complexity = "O(1)",
                },
                new("load", 3, "2.6.0", NoScript | Stale)
                {
                    Categories = AclCategories.Scripting,
                    Routing = RoutingRules.LiveShards(ReplyMergeMode.First).And(RouterAction.DefineScript),
                    Summary = "Caches a script.",
                    Tips = "request_policy:all_nodes response_policy:all_succeeded",
                    Syntax = "script",
                    Complexity = "O(N)",
                },
                new("show", 3, "8.0.0", NoScript | Stale)
                {
                    Categories = AclCategories.Scripting,
                    Routing = RoutingRules.LiveShards(ReplyMergeMode.OneSucceeds).And(RouterAction.NameScript),
                    Summary = "Shows the text of a cached script.",
                    Syntax = "sha1",
                    Complexity = "O(1)",
                },
            ],
        },
    ];
}
