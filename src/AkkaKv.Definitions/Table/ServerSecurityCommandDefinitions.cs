using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the ACL and module commands.</summary>
internal static class ServerSecurityCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("acl", -2, "6.0.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Manages the users and what they may do.",
            Subcommands =
            [
                new("cat", -2, "6.0.0", NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Names the categories of commands, or the commands of one category.",
                    Syntax = "[categoryname]",
                    Complexity = "O(1)",
                },
                new("deluser", -3, "6.0.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.ChangeCatalog,
                    ChangesCatalog = true,
                    Summary = "Removes users and closes their connections.",
                    Syntax = "username+",
                    Complexity = "O(1)",
                },
                new("dryrun", -4, "7.0.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Says whether a user may run a command, without running it.",
                    Syntax = "username command [arg+]",
                    Complexity = "O(1)",
                },
                new("genpass", -2, "6.0.0", NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Makes a random password.",
                    Syntax = "[bits.int]",
                    Complexity = "O(1)",
                },
                new("getuser", 3, "6.0.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Shows the rules of one user.",
                    Syntax = "username",
                    Complexity = "O(N)",
                },
                new("help", 2, "6.0.0", Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("list", 2, "6.0.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Shows all users as lines of rules.",
                    Complexity = "O(N)",
                },
                new("load", 2, "6.0.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.ChangeAll.And(RouterAction.Configure),
                    Summary = "Reads the users from the configured file again.",
                    Complexity = "O(N)",
                },
                new("log", -2, "6.0.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.AllShards(ReplyMergeMode.Elements),
                    Summary = "Shows the latest refused commands and logins, or clears them.",
                    Syntax = "[operation(count.int|reset!RESET)]",
                    Complexity = "O(N)",
                },
                new("save", 2, "6.0.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.ChangeAll,
                    Summary = "Writes the users to the configured file.",
                    Complexity = "O(N)",
                },
                new("setuser", -3, "6.0.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.ChangeCatalog.And(RouterAction.Configure),
                    ChangesCatalog = true,
                    Summary = "Creates a user or changes its rules.",
                    Syntax = "username [rule+]",
                    Complexity = "O(N)",
                },
                new("users", 2, "6.0.0", Admin | NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Names all users.",
                    Complexity = "O(N)",
                },
                new("whoami", 2, "6.0.0", NoScript | Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Names the user of this connection.",
                    Complexity = "O(1)",
                },
            ],
        },
        new("module", -2, "4.0.0", None)
        {
            Routing = RoutingRules.AnyShard,
            Summary = "Manages modules.",
            Subcommands =
            [
                new("help", 2, "5.0.0", Loading | Stale)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Explains the subcommands.",
                    Complexity = "O(1)",
                },
                new("list", 2, "4.0.0", Admin | NoScript)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Lists the loaded modules.",
                    Tips = "nondeterministic_output_order",
                    Complexity = "O(N)",
                },
                new("load", -3, "4.0.0", Admin | NoScript | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Loads a module.",
                    Syntax = "path [arg+]",
                    Complexity = "O(1)",
                },
                new("loadex", -3, "7.0.0", Admin | NoScript | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Loads a module with settings and arguments.",
                    Syntax = "path [CONFIG=configs{name value}++] [ARGS=args{arg}+]",
                    Complexity = "O(1)",
                },
                new("unload", 3, "4.0.0", Admin | NoScript | NoAsyncLoading)
                {
                    Routing = RoutingRules.AnyShard,
                    Summary = "Unloads a module.",
                    Syntax = "name",
                    Complexity = "O(1)",
                },
            ],
        },
    ];
}
