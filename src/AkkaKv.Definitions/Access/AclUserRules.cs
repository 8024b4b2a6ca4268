using System.Text;

namespace AkkaKv.Definitions.Access;

/// <summary>Applies and formats the ACL rules of a user: user-wide rules and those of its root selector.</summary>
internal static class AclUserRules
{
    private const int HashLength = 64;
    private const string InvalidHash = "The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters";

    /// <summary>
    /// Applies rules in order. Returns null, or the error for the first invalid rule. An error leaves the user partly changed, so pass a copy.
    /// </summary>
    /// <param name="user">The user to apply the rules to.</param>
    /// <param name="words">The ACL rules; a selector in parentheses may be several words.</param>
    /// <param name="invalid">Receives the first invalid ACL rule.</param>
    public static string? ApplyAll(AclUser user, IEnumerable<string> words, out string invalid)
    {
        invalid = "";
        if (!TryJoinSelectors(words, out List<string> rules, out invalid))
        {
            return $"Unmatched parenthesis in acl selector starting at '{invalid}'.";
        }

        foreach (string rule in rules)
        {
            if (Apply(user, rule) is { } error)
            {
                invalid = rule;
                return error;
            }
        }

        user.RulesChanged();
        return null;
    }

    /// <summary>Formats a user as equivalent ACL rules, with passwords as hashes.</summary>
    public static string Describe(AclUser user, AclRuleFormat form = AclRuleFormat.Computed, bool asRedis8 = false)
    {
        var rules = new StringBuilder(capacity: 256);
        foreach (string flag in Flags(user, asRedis8))
        {
            rules.Append(flag).Append(' ');
        }

        foreach (string hash in user.PasswordHashes)
        {
            rules.Append('#').Append(hash).Append(' ');
        }

        rules.AppendRules(user.Root, form);
        foreach (AclSelector selector in user.Selectors)
        {
            rules.Append(" (").AppendRules(selector, form).Append(')');
        }

        return rules.ToString();
    }

    /// <summary>
    /// Lists the user's flags as ACL rules, such as "on" and "nopass". In Redis 8's format the list always includes sanitize-payload or skip-sanitize-payload.
    /// </summary>
    public static IEnumerable<string> Flags(AclUser user, bool asRedis8)
    {
        yield return user.IsEnabled ? "on" : "off";
        if (user.NeedsNoPassword)
        {
            yield return "nopass";
        }

        if ((user.SanitizesPayload ?? (asRedis8 ? true : null)) is { } sanitizes)
        {
            yield return sanitizes ? "sanitize-payload" : "skip-sanitize-payload";
        }
    }

    /// <summary>Whether a rule sets or removes passwords.</summary>
    public static bool ConcernsPasswords(string rule) => rule.ToLowerInvariant() is "nopass" or "resetpass" or "reset" or ['>' or '<' or '#' or '!', ..];

    private static string? Apply(AclUser user, string rule)
    {
        if (rule.Length == 0)
        {
            return null;
        }

        switch (rule.ToLowerInvariant())
        {
            case "on" or "off":
                user.IsEnabled = rule.Length == 2;
                return null;
            case "nopass" or "resetpass":
                user.NeedsNoPassword = rule[0] is 'n' or 'N';
                user.PasswordHashes.Clear();
                return null;
            case "sanitize-payload" or "skip-sanitize-payload":
                user.SanitizesPayload = rule.Length == "sanitize-payload".Length;
                return null;
            case "clearselectors":
                user.Selectors.Clear();
                return null;
            case "reset":
                foreach (string each in (string[])["resetpass", "resetkeys", "resetchannels", "alldbs", "off", "sanitize-payload", "clearselectors", "-@all"])
                {
                    Apply(user, each);
                }

                user.Root.AllChannels = user.BeginsWithAllChannels?.Invoke() ?? false;

                return null;
        }

        return rule[0] switch
        {
            '>' => AddPassword(user, AclUser.Hash(AclByteStringConverter.Bytes(rule[1..]))),
            '#' => IsHash(rule[1..]) ? AddPassword(user, rule[1..]) : InvalidHash,
            '<' => RemovePassword(user, AclUser.Hash(AclByteStringConverter.Bytes(rule[1..]))),
            '!' => IsHash(rule[1..]) ? RemovePassword(user, rule[1..]) : InvalidHash,
            '(' when rule[^1] == ')' => AddSelector(user, rule[1..^1]),
            _ => AclSelectorRuleParser.Apply(user.Root, rule),
        };
    }

    private static string? AddPassword(AclUser user, string hash)
    {
        if (!user.PasswordHashes.Contains(hash))
        {
            user.PasswordHashes.Add(hash);
        }

        user.NeedsNoPassword = false;
        return null;
    }

    private static string? RemovePassword(AclUser user, string hash) =>
        user.PasswordHashes.Remove(hash) ? null : "The password you are trying to remove from the user does not exist";

    private static bool IsHash(string text) => text.Length == HashLength && text.All(char.IsAsciiHexDigitLower);

    private static string? AddSelector(AclUser user, string rules)
    {
        AclSelector selector = new(user.Root.Table) { AllChannels = user.BeginsWithAllChannels?.Invoke() ?? false };
        foreach (string rule in rules.Split((char[])[' ', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries))
        {
            if (AclSelectorRuleParser.Apply(selector, rule) is { } error)
            {
                return error;
            }
        }

        user.Selectors.Add(selector);
        return null;
    }

    private static bool TryJoinSelectors(IEnumerable<string> words, out List<string> rules, out string opening)
    {
        rules = [];
        opening = "";
        string? open = null;
        foreach (string word in words)
        {
            // As in Redis, if an ACL selector is still unclosed when another one opens with "(", the unclosed selector is discarded.
            if (word.StartsWith('(') && !word.EndsWith(')'))
            {
                open = opening = word;
                continue;
            }

            if (open is not null)
            {
                open += " " + word;
            }

            if (open is null)
            {
                rules.Add(word);
            }
            else if (word.EndsWith(')'))
            {
                rules.Add(open);
                open = null;
            }
        }

        return open is null;
    }
}
