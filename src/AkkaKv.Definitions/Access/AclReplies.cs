using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Access;

/// <summary>The ACL subcommands, shared by data nodes and by ports with their own command table (<see cref="LocalCommandAccessControl"/>).</summary>
internal static class AclReplies
{
    /// <summary>The error when no ACL file is configured.</summary>
    public const string NoFile =
        "ERR This Redis instance is not configured to use an ACL file. You may want to specify users via the ACL SETUSER command and then issue a CONFIG "
            + "REWRITE (assuming you have a Redis configuration file set) in order to store users in the Redis configuration.";

    private const long DefaultPasswordBits = 256;
    private const long MaxPasswordBits = 4096;

    /// <summary>Replies to ACL USERS with all user names.</summary>
    public static void Names(AccessControl access, ReplyWriter reply)
    {
        AclUser[] users = [.. access.Users];
        reply.Array(users.Length);
        foreach (AclUser user in users)
        {
            reply.Bulk(AclByteStringConverter.Bytes(user.Name));
        }
    }

    /// <summary>Replies to ACL LIST with the rules of all users.</summary>
    public static void List(AccessControl access, ReplyWriter reply)
    {
        AclUser[] users = [.. access.Users];
        reply.Array(users.Length);
        foreach (AclUser user in users)
        {
            user.ListedLine ??= AclByteStringConverter.Bytes($"user {user.Name} {AclUserRules.Describe(user, FormOf(access), access.RepliesAsRedis8)}");
            reply.Bulk(user.ListedLine);
        }
    }

    /// <summary>Replies to ACL GETUSER with the user's rules, or with null if the user does not exist.</summary>
    public static void User(AccessControl access, in RequestArguments request, ReplyWriter reply)
    {
        if (access.Find(AclByteStringConverter.Of(request[2])) is not { } user)
        {
            reply.NullBulk();
            return;
        }

        string[] flags = [.. AclUserRules.Flags(user, access.RepliesAsRedis8)];
        reply.Map(3 + FieldCount(user.Root));
        reply.Bulk("flags"u8);
        reply.Set(flags.Length);
        foreach (string flag in flags)
        {
            reply.Bulk(flag);
        }

        reply.Bulk("passwords"u8);
        reply.Array(user.PasswordHashes.Count);
        foreach (string hash in user.PasswordHashes)
        {
            reply.Bulk(hash);
        }

        WriteSelector(reply, user.Root, FormOf(access));
        reply.Bulk("selectors"u8);
        reply.Array(user.Selectors.Count);
        foreach (AclSelector selector in user.Selectors)
        {
            reply.Map(FieldCount(selector));
            WriteSelector(reply, selector, FormOf(access));
        }
    }

    /// <summary>Runs ACL SETUSER, which applies all rules or none. Returns the user, or null after an error.</summary>
    public static AclUser? SetUser(AccessControl access, in RequestArguments request, ReplyWriter reply) =>
        SetUser(access, access.Find(AclByteStringConverter.Of(request[2])), request, reply, keepsPasswords: false);

    /// <summary>Runs ACL SETUSER on top of the given user, or of a new one if that is null.</summary>
    public static AclUser? SetUser(AccessControl access, AclUser? known, in RequestArguments request, ReplyWriter reply, bool keepsPasswords)
    {
        if (ChangeUser(access, known, request, out string error) is not { } user)
        {
            reply.Error(error);
            return null;
        }

        if (keepsPasswords && known is not null)
        {
            user.SetPasswords(known.PasswordHashes, known.NeedsNoPassword);
        }

        access.Put(user);
        reply.Ok();
        return access.Find(user.Name);
    }

    /// <summary>
    /// Returns a copy of a user, or a new user, with the rules of an ACL SETUSER applied; null with the error reply if the request is invalid.
    /// </summary>
    public static AclUser? ChangeUser(AccessControl access, AclUser? known, in RequestArguments request, out string error)
    {
        string name = AclByteStringConverter.Of(request[2]);
        if (AclByteStringConverter.HasSpaces(name))
        {
            error = "ERR Usernames can't contain spaces or null characters";
            return null;
        }

        AclUser user = known?.Clone() ?? access.Create(name);

        // If a deleted user that has a password file is created again, start with the passwords from that file. Otherwise any ACL SETUSER rule would look like
        // a forbidden password change.
        access.Files.ApplyTo(user);
        List<string> rules = [];
        for (int i = 3; i < request.Count; i++)
        {
            rules.Add(AclByteStringConverter.Of(request[i]));
        }

        error = AclUserRules.ApplyAll(user, rules, out string invalid) is { } wrong
            ? wrong.StartsWith("Unmatched", StringComparison.Ordinal) ? $"ERR {wrong}" : $"ERR Error in ACL SETUSER modifier '{invalid}': {wrong}"
            : !access.Files.Forbids(user, rules) ? ""
            : $"ERR The password of the user '{name}' comes from a password file; change that file"
                + (name == "default" ? ", or with akkakv start run akkakv rotate password" : "");
        return error.Length == 0 ? user : null;
    }

    /// <summary>Implements ACL DELUSER. The client gets the number of deleted users, and the caller gets the users themselves.</summary>
    public static List<AclUser> DeleteUsers(AccessControl access, in RequestArguments request, ReplyWriter reply)
    {
        List<AclUser> removed = [];
        for (int i = 2; i < request.Count; i++)
        {
            if (request[i].SequenceEqual("default"u8))
            {
                reply.Error("ERR The 'default' user cannot be removed"u8);
                return removed;
            }
        }

        for (int i = 2; i < request.Count; i++)
        {
            if (access.Find(AclByteStringConverter.Of(request[i])) is { } user && access.Remove(user.Name))
            {
                removed.Add(user);
            }
        }

        reply.Integer(removed.Count);
        return removed;
    }

    /// <summary>Replies to ACL CAT with all categories, or with the commands of one category.</summary>
    public static void Categories(AccessControl access, CommandTable table, in RequestArguments request, ReplyWriter reply)
    {
        if (request.Count > 3)
        {
            RefuseCount(request, reply);
            return;
        }

        if (request.Count == 2)
        {
            // List the ACL categories of modules only if the command table has module commands; a sentinel's table has none.
            bool hasModules = table.Rows.Any(row => row.Module is not null);
            var categories = AclCategoryNames.All
                .Where(pair => pair.Category != AclCategories.Array && (hasModules || !AclCategoryNames.IsOfModule(pair.Category))).ToArray();
            reply.Array(categories.Length + (access.RepliesAsRedis8 ? 1 : 0));
            foreach ((AclCategories listed, string name) in categories)
            {
                reply.Bulk(name);
                if (listed == AclCategories.String && access.RepliesAsRedis8)
                {
                    reply.Bulk("array"u8);
                }
            }

            return;
        }

        string asked = AclByteStringConverter.Of(request[2]);
        AclCategories category = AclCategoryNames.Find(asked);
        if (category == AclCategories.None)
        {
            reply.Error($"ERR Unknown category '{asked}'");
            return;
        }

        CommandRow[] rows = [.. table.RowsAndSubcommands.Where(row => (table.CategoriesOf(row) & category) != 0)];
        reply.Array(rows.Length);
        foreach (CommandRow row in rows)
        {
            reply.Bulk(row.FullName);
        }
    }

    /// <summary>ACL GENPASS [bits]: a random password in hexadecimal digits.</summary>
    public static void NewPassword(in RequestArguments request, ReplyWriter reply, Action<byte[]> fillRandom)
    {
        long bits = DefaultPasswordBits;
        if (request.Count > 3)
        {
            RefuseCount(request, reply);
            return;
        }

        if (request.Count == 3 && !DecimalNumber.TryParse(request[2], out bits))
        {
            reply.Error(CommonErrorReplies.NotAnInteger);
            return;
        }

        if (bits is < 1 or > MaxPasswordBits)
        {
            reply.Error(
                $"ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to {MaxPasswordBits}");
            return;
        }

        byte[] random = new byte[(bits + 7) / 8];
        fillRandom(random);
        reply.Bulk(Convert.ToHexStringLower(random)[..(int)((bits + 3) / 4)]);
    }

    /// <summary>ACL DRYRUN user command [argument…]: replies OK, or the reason for the denial.</summary>
    public static void DryRun(AccessControl access, CommandTable table, in RequestArguments request, int database, ReplyWriter reply)
    {
        string name = AclByteStringConverter.Of(request[2]);
        if (access.Find(name) is not { } user)
        {
            reply.Error($"ERR User '{name}' not found");
            return;
        }

        RequestArguments tried = request.From(3);
        if (table.FindForCall(tried) is not { } row)
        {
            reply.Error($"ERR Command '{AclByteStringConverter.Of(tried[0])}' not found");
            return;
        }

        if (!row.AcceptsCount(tried.Count))
        {
            reply.Error($"ERR wrong number of arguments for '{row.FullName}' command");
            return;
        }

        AclDenial denial = access.Check(user, row, tried, database);
        string subject = access.RepliesAsRedis8 ? $"User {name}" : "This user";
        switch (denial.Reason)
        {
            case AclDenialReason.None:
                reply.Ok();
                break;
            case AclDenialReason.Command:
                reply.Bulk(AclByteStringConverter.Bytes($"{subject} has no permissions to run the '{row.FullName}' command"));
                break;
            case AclDenialReason.Database:
                reply.Bulk(
                    AclByteStringConverter.Bytes($"User {name} has no permissions to access database {AclByteStringConverter.Of(tried[denial.Argument])}"));
                break;
            default:
                string what = denial.Reason == AclDenialReason.Key ? "key" : "channel";
                reply.Bulk(
                    AclByteStringConverter.Bytes($"{subject} has no permissions to access the '{AclByteStringConverter.Of(tried[denial.Argument])}' {what}"));
                break;
        }
    }

    /// <summary>Writes the error for an ACL subcommand with too many arguments.</summary>
    public static void RefuseCount(in RequestArguments request, ReplyWriter reply) =>
        reply.Error($"ERR unknown subcommand or wrong number of arguments for '{CommonErrorReplies.Shown(request[1])}'. "
            + $"Try {CommonErrorReplies.Container(request)} HELP.");

    private static AclRuleFormat FormOf(AccessControl access) => access.RepliesAsRedis8 ? AclRuleFormat.Given : AclRuleFormat.Computed;

    /// <summary>Valkey's "databases" field is shown only if databases are restricted, because Redis has no such field.</summary>
    private static int FieldCount(AclSelector selector) => selector.Databases is null ? 3 : 4;

    private static void WriteSelector(ReplyWriter reply, AclSelector selector, AclRuleFormat form)
    {
        reply.Field("commands"u8, AclByteStringConverter.Bytes(AclSelectorFormatter.Commands(selector, form)));
        using ReplyText keys = new(), channels = new();
        reply.Field("keys"u8, keys.AppendKeys(selector).Written);
        reply.Field("channels"u8, channels.AppendChannels(selector).Written);
        if (selector.Databases is { } databases)
        {
            reply.Field("databases"u8, databases.Length == 0 ? "" : AclDatabaseRules.Describe(databases));
        }
    }
}
