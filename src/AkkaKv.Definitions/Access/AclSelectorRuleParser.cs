using AkkaKv.Definitions.Table;

namespace AkkaKv.Definitions.Access;

/// <summary>
/// Applies ACL rules for commands, categories, keys, channels and databases to a selector. Each method returns null, or Redis's error text for an invalid rule.
/// </summary>
internal static class AclSelectorRuleParser
{
    public const string Syntax = "Syntax error";

    public const string Unknown = "Unknown command or category name in ACL";
    private const string AllKeysAlready =
        "Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and does not have any effect. "
            + "Try 'resetkeys' to start with an empty list of patterns";

    private const string AllChannelsAlready =
        "Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid and does not have any effect. "
            + "Try 'resetchannels' to start with an empty list of channels";

    /// <summary>Applies one ACL rule to a selector. Returns the error text, or null.</summary>
    public static string? Apply(AclSelector selector, string rule)
    {
        switch (rule.ToLowerInvariant())
        {
            case "allkeys" or "~*":
                SetAllKeys(selector, true);
                return null;
            case "resetkeys":
                SetAllKeys(selector, false);
                return null;
            case "allchannels" or "&*":
                SetAllChannels(selector, true);
                return null;
            case "resetchannels":
                SetAllChannels(selector, false);
                return null;
            case "allcommands" or "+@all":
                selector.Commands.SetAll(true);
                selector.CommandRules.Clear();
                return null;
            case "nocommands" or "-@all":
                selector.Commands.SetAll(false);
                selector.CommandRules.Clear();
                return null;
            case "alldbs":
                selector.Databases = null;
                return null;
            case "resetdbs":
                selector.Databases = [];
                return null;
            case var lowered when lowered.StartsWith(AclDatabaseRules.Prefix, StringComparison.Ordinal):
                return AclDatabaseRules.Set(selector, lowered[AclDatabaseRules.Prefix.Length..]);
        }

        return rule[0] switch
        {
            '~' or '%' => AddKeys(selector, rule),
            '&' => AddChannels(selector, rule[1..]),
            '+' or '-' => SetCommands(selector, rule),
            _ => Syntax,
        };
    }

    /// <summary>The command table row of a command or subcommand (<c>config|get</c>), implemented or not; null if Redis has no such command.</summary>
    public static CommandRow? FindRow(CommandTable table, string name)
    {
        string[] parts = name.Split('|');
        CommandRow? row = parts.Length > 2 ? null : table.Find(AclByteStringConverter.Bytes(parts[0]));
        return parts.Length < 2 ? row : row?.Subcommands.FirstOrDefault(subcommand => subcommand.Name.Equals(parts[1], StringComparison.OrdinalIgnoreCase));
    }

    private static void SetAllKeys(AclSelector selector, bool allowed)
    {
        selector.AllKeys = allowed;
        selector.Keys.Clear();
    }

    private static void SetAllChannels(AclSelector selector, bool allowed)
    {
        selector.AllChannels = allowed;
        selector.Channels.Clear();
    }

    private static string? AddKeys(AclSelector selector, string rule)
    {
        if (selector.AllKeys)
        {
            return AllKeysAlready;
        }

        KeyPermissions permissions = KeyPermissions.All;
        int at = 1;
        if (rule[0] == '%')
        {
            permissions = KeyPermissions.None;
            for (; at < rule.Length && rule[at] != '~'; at++)
            {
                KeyPermissions added = rule[at] is 'R' or 'r' ? KeyPermissions.Read : rule[at] is 'W' or 'w' ? KeyPermissions.Write : KeyPermissions.None;
                if (added == KeyPermissions.None || (permissions & added) != 0)
                {
                    return Syntax;
                }

                permissions |= added;
            }

            at = Math.Min(at + 1, rule.Length);
        }

        if (permissions == KeyPermissions.None || AclByteStringConverter.HasSpaces(rule.AsSpan(at)))
        {
            return Syntax;
        }

        byte[] pattern = AclByteStringConverter.Bytes(rule[at..]);
        int known = selector.Keys.FindIndex(keys => keys.Pattern.AsSpan().SequenceEqual(pattern));
        if (known < 0)
        {
            selector.Keys.Add(new KeyPattern(pattern, permissions));
        }
        else
        {
            selector.Keys[known] = new KeyPattern(pattern, permissions | selector.Keys[known].Permissions);
        }

        return null;
    }

    private static string? AddChannels(AclSelector selector, string pattern)
    {
        if (selector.AllChannels)
        {
            return AllChannelsAlready;
        }

        if (AclByteStringConverter.HasSpaces(pattern))
        {
            return Syntax;
        }

        byte[] bytes = AclByteStringConverter.Bytes(pattern);
        if (!selector.Channels.Any(channel => channel.AsSpan().SequenceEqual(bytes)))
        {
            selector.Channels.Add(bytes);
        }

        return null;
    }

    private static string? SetCommands(AclSelector selector, string rule)
    {
        bool isCategory = rule is [_, '@', ..];
        string name = rule[(isCategory ? 2 : 1)..];
        string? error = isCategory ? SetCategory(selector, name, rule[0] == '+') : rule[0] == '+' ? AddCommand(selector, name) : RemoveCommand(selector, name);
        bool isAbsent = error == Unknown && !isCategory && UnimplementedCommands.Has(name);
        if (error is not null && !isAbsent)
        {
            return error;
        }

        bool isOfModule = isCategory
            ? AclCategoryNames.IsOfModule(AclCategoryNames.Find(name))
            : FindRow(selector.Table, name.Split('|')[0])?.Module is not null || UnimplementedCommands.IsOfArrays(name);
        selector.CommandRules.Add(rule, isAbsent || isOfModule);
        return null;
    }

    private static string? SetCategory(AclSelector selector, string name, bool allowed)
    {
        AclCategories category = AclCategoryNames.Find(name);
        if (category == AclCategories.None)
        {
            return Unknown;
        }

        selector.Commands.SetCategory(category, allowed);
        return null;
    }

    private static string? AddCommand(AclSelector selector, string name)
    {
        int bar = name.LastIndexOf('|');
        CommandRow? row = FindRow(selector.Table, bar < 0 ? name : name[..bar]);
        if (row is null)
        {
            return Unknown;
        }

        if (bar < 0)
        {
            selector.Commands.Set(row, true);
            return null;
        }

        string behind = name[(bar + 1)..];
        if (row.Parent is not null)
        {
            return "Allowing first-arg of a subcommand is not supported";
        }

        if (behind.Length == 0)
        {
            return Syntax;
        }

        if (row.Subcommands.Count == 0)
        {
            selector.Commands.AddFirstArgument(row, behind);
            return null;
        }

        if (FindRow(selector.Table, name) is not { } subcommand)
        {
            return Unknown;
        }

        selector.Commands.Set(subcommand, true);
        return null;
    }

    private static string? RemoveCommand(AclSelector selector, string name)
    {
        if (FindRow(selector.Table, name) is not { } row)
        {
            return Unknown;
        }

        selector.Commands.Set(row, false);
        return null;
    }
}
