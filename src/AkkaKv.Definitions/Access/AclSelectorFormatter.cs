using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Access;

/// <summary>
/// Formats a selector as equivalent ACL rules. Command rules are computed as in Redis 7.0: start from all or no commands, apply the best-fitting categories,
/// then correct single commands.
/// </summary>
internal static class AclSelectorFormatter
{
    private static readonly Version FirstVersionAfter70 = new(7, 1);

    /// <summary>Formats all ACL rules of a selector.</summary>
    public static string Of(AclSelector selector, AclRuleFormat form) => new StringBuilder().AppendRules(selector, form).ToString();

    /// <summary>Appends all ACL rules of a selector.</summary>
    public static StringBuilder AppendRules(this StringBuilder rules, AclSelector selector, AclRuleFormat form)
    {
        using var patterns = new ReplyText();
        patterns.AppendKeys(selector);
        patterns.Append(patterns.Written.IsEmpty ? default : " "u8).Append(selector.AllChannels ? default : "resetchannels "u8).AppendChannels(selector);
        rules.Append(AclByteStringConverter.Of(patterns.Written)).Append(selector.AllChannels || selector.Channels.Count > 0 ? " " : "");
        if (selector.Databases is { } allowed)
        {
            rules.Append(AclDatabaseRules.Describe(allowed)).Append(' ');
        }

        return rules.Append(Commands(selector, form));
    }

    /// <summary>Appends a selector's key patterns as ACL rules.</summary>
    public static ReplyText AppendKeys(this ReplyText text, AclSelector selector)
    {
        if (selector.AllKeys)
        {
            return text.Append("~*"u8);
        }

        for (int i = 0; i < selector.Keys.Count; i++)
        {
            text.Append(i == 0 ? default : " "u8).Append(selector.Keys[i].RulePrefix).Append(selector.Keys[i].Pattern);
        }

        return text;
    }

    /// <summary>Appends a selector's channel patterns as ACL rules.</summary>
    public static ReplyText AppendChannels(this ReplyText text, AclSelector selector)
    {
        if (selector.AllChannels)
        {
            return text.Append("&*"u8);
        }

        for (int i = 0; i < selector.Channels.Count; i++)
        {
            text.Append(i == 0 ? "&"u8 : " &"u8).Append(selector.Channels[i]);
        }

        return text;
    }

    /// <summary>
    /// Formats an ACL selector's command rules. Rules that name unimplemented commands are output as the user gave them, because they cannot be recomputed and
    /// their order matters to a server that has those commands. The same goes for rules that name module commands, for which Redis 7.0 has no categories.
    /// </summary>
    public static string Commands(AclSelector selector, AclRuleFormat form)
    {
        if (form != AclRuleFormat.Given && !selector.CommandRules.NamesNonCoreCommands)
        {
            ComputedCommandRules computed = selector.Commands.Computed ??= Compute(selector);
            if (form == AclRuleFormat.Computed || !computed.NamesLater)
            {
                return computed.Text;
            }
        }

        return string.Join(' ', selector.CommandRules.All.Prepend(selector.Commands.IncludesFuture ? "+@all" : "-@all"));
    }

    private static ComputedCommandRules Compute(AclSelector selector)
    {
        bool namesLater = false;
        AllowedCommands wanted = selector.Commands;
        bool additive = !wanted.IncludesFuture;
        char sign = additive ? '+' : '-';
        StringBuilder rules = new(additive ? "-@all" : "+@all");
        AllowedCommands reached = new(selector.Table);
        reached.SetAll(!additive);
        AllowedCommands left = wanted.Clone();
        HashSet<AclCategories> used = [];
        bool hasExceptions = selector.Table.RowsAndSubcommands.Any(row => wanted.Contains(row) == additive);
        CommandRow[] known = hasExceptions ? [.. selector.Table.RowsAndSubcommands.Where(row => !IsNewerThanRedis70(row))] : [];
        while (hasExceptions && TryFindBest(known, left, additive, used, out (AclCategories Category, string Name) best))
        {
            used.Add(best.Category);
            rules.Append(' ').Append(sign).Append('@').Append(best.Name);
            reached.SetCategory(best.Category, additive);
            left.SetCategory(best.Category, !additive);
        }

        foreach (CommandRow row in selector.Table.RowsAndSubcommands)
        {
            // Write command names in lower case, as in stored ACL rules. Rules computed from a user's permissions are stored when they are parsed again, and
            // must then print as the same text.
            string name = row.FullName.ToLowerInvariant();
            bool isAllowed = wanted.Contains(row);
            if (isAllowed != reached.Contains(row))
            {
                rules.Append(' ').Append(isAllowed ? '+' : '-').Append(name);
                reached.Set(row, isAllowed);
                namesLater |= IsNewerThanRedis70(row);
            }

            foreach (string argument in isAllowed ? [] : wanted.FirstArguments(row))
            {
                rules.Append(" +").Append(name).Append('|').Append(argument);
            }
        }

        return new ComputedCommandRules(rules.ToString(), namesLater);
    }

    /// <summary>
    /// Whether a command is unknown to Redis 7.0, and so is ignored when choosing the ACL categories that describe a user. Module commands always count as
    /// unknown, because their version numbers are not Redis versions.
    /// </summary>
    private static bool IsNewerThanRedis70(CommandRow row) => row.Module is not null || Version.Parse(row.Since) >= FirstVersionAfter70;

    /// <summary>
    /// Finds the ACL category that best matches the commands that still need a rule. The best category contains the fewest other commands; on a tie, it is the
    /// one that covers the most of the needed commands.
    /// </summary>
    private static bool TryFindBest(
        CommandRow[] known, AllowedCommands left, bool additive, HashSet<AclCategories> used, out (AclCategories Category, string Name) best)
    {
        best = default;
        int fewest = int.MaxValue;
        int most = 0;
        foreach ((AclCategories category, string name) in AclCategoryNames.All)
        {
            if (used.Contains(category))
            {
                continue;
            }

            int same = 0;
            int different = 0;
            foreach (CommandRow row in known)
            {
                if ((row.AllCategories & category) != 0)
                {
                    _ = left.Contains(row) == additive ? same++ : different++;
                }
            }

            if (same > different && (different < fewest || (different == fewest && same > most)))
            {
                best = (category, name);
                fewest = different;
                most = same;
            }
        }

        return best.Category != AclCategories.None;
    }
}
