using AkkaKv.Definitions.Table;

namespace AkkaKv.Definitions.Access;

/// <summary>
/// The categories of <c>acl-categories redis</c>. Redis derives none from the flags of a module's command, so they are narrower than AkkaKv's own. They are not
/// the default, because existing users would both lose and gain commands.
/// </summary>
public static class RedisAclCategories
{
    /// <summary>Lists the users who may run more commands with one choice of categories than with the other, each with those commands.</summary>
    /// <param name="users">Lines of the form "user NAME rules". Invalid ones are skipped.</param>
    /// <param name="withRedisCategories">Whether to list what Redis's categories add, or what AkkaKv's add.</param>
    public static IEnumerable<(string User, string Commands)> FindGains(IEnumerable<string> users, bool withRedisCategories)
    {
        foreach (string line in users)
        {
            if (AclFile.Words(line.Trim()) is ["user", var name, .. var rules]
                && Allowed(rules, withRedisCategories).Except(Allowed(rules, !withRedisCategories)).ToList() is [_, ..] gained)
            {
                yield return (name, string.Join(", ", gained.Select(right => right.Row.FullName.ToUpperInvariant()).Distinct()));
            }
        }
    }

    /// <summary>A command's categories in Redis 8; null if they are those of its row.</summary>
    internal static AclCategories? Of(CommandRow row) =>
        row.Module == BuiltInModule.VectorSets ? AclCategories.None
        : row.Module != BuiltInModule.Search || (row.AllCategories & AclCategories.Dangerous) != 0 || row.Keys.Count > 0 ? null
        : (row.Parent ?? row).Name switch
        {
            "ft.search" or "ft.aggregate" or "ft.cursor" or "ft.hybrid" or "ft.profile" or "ft.tagvals" => AclCategories.Search | AclCategories.Read,
            "ft._list" => AclCategories.Search | AclCategories.Admin | AclCategories.Slow,
            _ => AclCategories.Search,
        };

    /// <summary>The commands of each selector. They are compared by selector, because each has keys of its own.</summary>
    private static IEnumerable<(int Selector, CommandRow Row)> Allowed(string[] rules, bool withRedisCategories)
    {
        CommandTable table = CommandTable.Default.WithCategories(withRedisCategories);
        AclUser user = new("", table);
        return AclUserRules.ApplyAll(user, rules, out _) is not null ? [] : user.Selectors.Prepend(user.Root).SelectMany((selector, index) => table
            .RowsAndSubcommands.Where(row => row is { IsInternal: false, HasSubcommands: false, Name: not "help" } && selector.Commands.Contains(row))
            .Select(row => (index, row)));
    }
}
