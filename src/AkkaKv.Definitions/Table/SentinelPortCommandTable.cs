using System.Collections.Frozen;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table of a sentinel's port, to which ACL rules refer: some of a data node's commands, and SENTINEL.</summary>
public static class SentinelPortCommandTable
{
    private static readonly FrozenSet<string> Shared = FrozenSet.Create(
        StringComparer.Ordinal,
        "acl|cat", "acl|deluser", "acl|dryrun", "acl|genpass", "acl|getuser", "acl|help", "acl|list", "acl|load", "acl|log", "acl|save", "acl|setuser",
        "acl|users", "acl|whoami",
        "auth",
        "client|getname", "client|getredir", "client|help", "client|id", "client|info", "client|kill", "client|list", "client|no-evict", "client|setinfo",
        "client|setname",
        "client|trackinginfo",
        "command", "command|count", "command|docs", "command|getkeys", "command|getkeysandflags", "command|help", "command|info", "command|list",
        "hello", "info", "ping", "psubscribe", "publish", "punsubscribe", "role", "shutdown", "subscribe", "unsubscribe");

    /// <summary>The command table of a sentinel's port.</summary>
    public static CommandTable Value { get; } = CommandTable.ForPort(
        Shared,
        CommandGroup.Sentinel,
        new CommandRow("sentinel", -2, "2.8.4", CommandFlags.Admin)
        {
            Summary = "A container for Sentinel commands",
            Subcommands = [.. SentinelSubcommand.All.Select(Row)],
        });

    private static CommandRow Row(SentinelSubcommand subcommand)
    {
        // A subcommand with an optional last argument has a minimum arity, which Redis writes as a negative number.
        var arity = subcommand.LastWord is null ? subcommand.Arity : -subcommand.Arity;
        // For subcommands that exist only in AkkaKv, report a "since" version later than any Redis release.
        var since = subcommand.Since == "AkkaKv" ? "99.0.0" : subcommand.Since;
        var flags = subcommand.Name == "help" ? CommandFlags.Loading | CommandFlags.Stale : CommandFlags.Admin;
        return new CommandRow(subcommand.Name, arity, since, flags) { Summary = string.Join(' ', subcommand.Summary) };
    }
}
