using AkkaKv.Definitions.Table;
using static AkkaKv.EndToEnd.Tests.Manual.References.GeneratedPage;

namespace AkkaKv.EndToEnd.Tests.Manual.References;

/// <summary>Writes the reference of commands from the command table.</summary>
internal static class CommandReference
{
    public static string Write()
    {
        var page = new GeneratedPage("Commands", "the command table");
        page.Paragraph("""
            These are the commands of data nodes, routers and sentinels. [Compatibility](compatibility.md) has the differences from Redis.
            The last column says where [a router of several shards](router.md#a-router-of-several-shards) sends a command, if not to the shards of its keys.
            The ACL categories are the default ones; [`acl-categories`](redis-8.md#acl) changes some.
            """);
        var groups = CommandTable.Default.Rows.GroupBy(TitleOf).OrderBy(group => group.Key, StringComparer.OrdinalIgnoreCase).ToList();
        page.Paragraph(string.Join(", ", groups.Select(group => group.Key).Append("Sentinel").Select(title => $"[{title}](#{MarkdownPage.AnchorOf(title)})")));
        foreach (var group in groups)
        {
            page.Heading(group.Key);
            page.Table(["command", "does", "ACL categories", "router"], group.SelectMany(Documented).Select(Describe));
        }

        page.Heading("Sentinel");
        var shared = SentinelPortCommandTable.Value.Rows.Where(row => row.Name != "sentinel").SelectMany(Documented);
        page.Paragraph($"Of the commands above, a sentinel serves {string.Join(", ", shared.Select(row => Code(NameOf(row))))}.");
        var subcommands = SentinelSubcommand.All.ToLookup(row => row.Since == "AkkaKv");
        var known = subcommands[false].Select(row => Code(row.Name.ToUpperInvariant())).Order(StringComparer.Ordinal);
        page.Paragraph($"`SENTINEL` has these subcommands of Redis and Valkey: {string.Join(", ", known)}. AkkaKv adds:");
        page.Table(["subcommand", "does"], subcommands[true].Select(row => new[] { Code(row.Syntax ?? row.Name), HelpOf(row) }));
        return page.ToString();
    }

    /// <summary>Joins the lines of a subcommand's help. A line that begins with its name is the syntax of another form.</summary>
    private static string HelpOf(SentinelSubcommand row) =>
        string.Join(' ', row.Summary.Select(line => line.StartsWith(row.Name.ToUpperInvariant(), StringComparison.Ordinal) ? $"{Code(line)}:" : Plain(line)));

    private static IEnumerable<CommandRow> Documented(CommandRow command) =>
        command.Subcommands.OrderBy(row => row.Name, StringComparer.Ordinal).Prepend(command).Where(row => row.IsRunnable && !row.IsInternal);

    private static string NameOf(CommandRow row) => row.FullName.Replace('|', ' ').ToUpperInvariant();

    private static string[] Describe(CommandRow row) =>
    [
        $"**{Code(NameOf(row))}** {Code(string.Join(' ', row.Arguments.Select(argument => argument.Usage)))}".TrimEnd(),
        Plain(row.Summary) + (row.Deprecated is null ? "" : " Deprecated."),
        string.Join(' ', AclCategoryNames.All.Where(named => (row.AllCategories & named.Category) != 0).Select(named => named.Name)),
        Describe(row.Routing!),
    ];

    private static string Describe(RoutingRule rule) => rule.To switch
    {
        _ when rule.IsMadeByCatalog => "the [catalog](catalog.md)",
        RoutingTarget.Keys or RoutingTarget.SplitKeys => "",
        RoutingTarget.AnyShard => "one shard",
        RoutingTarget.AllShards or RoutingTarget.Owners or RoutingTarget.Query => "all shards",
        RoutingTarget.LiveShards => "the shards that are up",
        RoutingTarget.WrittenShards => "the shards written to",
        RoutingTarget.Cursor or RoutingTarget.QueryCursor => "the cursor's shard",
        RoutingTarget.IndexDefinitions => "the [catalog](catalog.md)",
        RoutingTarget.Router => "handled by the router",
        RoutingTarget.Refused => "refused",
        _ => throw new ArgumentOutOfRangeException(nameof(rule), rule.To, "The reference has no words for this target."),
    };

    private static string TitleOf(CommandRow row) => (row.Group, row.Module?.Name) switch
    {
        (_, "ReJSON") => "JSON",
        (_, "bf") => "Probabilistic types",
        (_, "vectorset") => "Vector sets",
        (_, "timeseries") => "Time series",
        (_, "search") => "Search",
        (CommandGroup.Generic, _) => "Keys",
        (CommandGroup.Hash, _) => "Hashes",
        (CommandGroup.SortedSet, _) => "Sorted sets",
        (CommandGroup.PubSub, _) => "Pub/sub",
        (CommandGroup.String or CommandGroup.List or CommandGroup.Set or CommandGroup.Stream or CommandGroup.Bitmap or CommandGroup.Array, _) =>
            $"{row.Group}s",
        _ => $"{row.Group}",
    };
}
