using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Access;

/// <summary>The ACL users and the permission checks for commands.</summary>
internal sealed class AccessControl
{
    /// <summary>The user of connections that have not logged in.</summary>
    public const string DefaultName = "default";

    private readonly Func<bool>? _beginsWithAllChannels;
    private readonly Action<AclUser>? _defaultChanged;
    private readonly RequiredPermissionFinder _needed = new();

    // The ACL users, sorted by the bytes of their names, as Redis lists them.
    private readonly SortedDictionary<string, AclUser> _users = new(StringComparer.Ordinal);

    /// <summary>Creates the access control with only the default user.</summary>
    /// <param name="table">The commands that ACL rules can name.</param>
    /// <param name="beginsWithAllChannels">Whether new or reset users may use all channels (acl-pubsub-default); null means no.</param>
    /// <param name="defaultChanged">Called when the rules of the default user have changed.</param>
    public AccessControl(CommandTable table, Func<bool>? beginsWithAllChannels = null, Action<AclUser>? defaultChanged = null)
    {
        Table = table;
        _beginsWithAllChannels = beginsWithAllChannels;
        _defaultChanged = defaultChanged;
        Default = NewDefault();
        _users.Add(DefaultName, Default);
    }

    /// <summary>Creates the access control for a new command engine, with the ACL users defined in the settings.</summary>
    /// <exception cref="ArgumentException">The configured ACL rules are invalid; <see cref="AclFile.Check"/> reports the same errors.</exception>
    public static AccessControl Of(ServerSettings settings, CommandTable table)
    {
        AccessControl access = new(table, () => settings.AclAllChannelsByDefault, user => settings.DefaultUserNeedsNoPassword = user.NeedsNoPassword)
        {
            RepliesAsRedis8 = settings.RepliesAsRedis8,
            DatabaseCount = settings.Databases,
        };
        if (settings.RequirePass.Length > 0)
        {
            access.SetDefaultPassword(settings.RequirePass);
        }

        List<AclUser> users = AclFile.Parse(access, "users", settings.UserLines, out string errors);
        foreach (AclUser user in users)
        {
            access.Put(user);
        }

        return errors.Length == 0 ? access : throw new ArgumentException(errors, nameof(settings));
    }

    /// <summary>The user of connections that have not logged in; it always exists.</summary>
    public AclUser Default { get; }

    /// <summary>The commands and categories that ACL rules can name.</summary>
    public CommandTable Table { get; }

    /// <summary>Whether ACL rules and denial messages use Redis 8's wording.</summary>
    public bool RepliesAsRedis8 { get; private init; }

    /// <summary>How many databases the server has.</summary>
    public int DatabaseCount { get; private init; } = 1;

    /// <summary>The log of denied commands and logins.</summary>
    public AclLog Log { get; } = new();

    /// <summary>The user passwords that are read from password files.</summary>
    public UsersWithPasswordFiles Files { get; } = new();

    /// <summary>All ACL users, sorted by name.</summary>
    public IEnumerable<AclUser> Users => _users.Values;

    /// <summary>Grows with each change of a user.</summary>
    public long Version { get; private set; } = 1;

    /// <summary>Finds an ACL user by name; null if there is none.</summary>
    public AclUser? Find(string name) => _users.GetValueOrDefault(name);

    /// <summary>Creates a user without permissions. Register it with <see cref="Put"/>.</summary>
    public AclUser Create(string name)
    {
        AclUser user = new(name, Table, _beginsWithAllChannels);
        user.Root.AllChannels = _beginsWithAllChannels?.Invoke() ?? false;
        return user;
    }

    /// <summary>The default user as it is without any configuration: it may do everything without a password.</summary>
    public AclUser NewDefault()
    {
        AclUser user = Create(DefaultName);
        AclUserRules.ApplyAll(user, ["on", "nopass", "~*", "&*", "+@all"], out _);
        return user;
    }

    /// <summary>Adds the user, or replaces the rules of the existing user with that name.</summary>
    public void Put(AclUser user)
    {
        Version++;
        Files.ApplyTo(user);
        if (_users.TryGetValue(user.Name, out AclUser? known))
        {
            known.TakeRulesOf(user);
        }
        else
        {
            user.RulesChanged();
            _users.Add(user.Name, user);
        }

        if (known == Default)
        {
            _defaultChanged?.Invoke(Default);
        }
    }

    /// <summary>Removes a user; false if there is none. The default user stays.</summary>
    public bool Remove(string name)
    {
        Version++;
        return name != DefaultName && _users.Remove(name);
    }

    /// <summary>Applies requirepass: gives the default user one password, or none if the text is empty.</summary>
    public void SetDefaultPassword(string password)
    {
        Version++;
        SetPassword(Default, password);
        _defaultChanged?.Invoke(Default);
    }

    /// <summary>Gives a user one password, or none if the text is empty.</summary>
    public static void SetPassword(AclUser user, string password) =>
        AclUserRules.ApplyAll(user, ["resetpass", password.Length == 0 ? "nopass" : "#" + AclUser.Hash(Encoding.UTF8.GetBytes(password))], out _);

    /// <summary>
    /// Sets an ACL user's passwords to those read from the user's password file, which from now on determines them. Returns whether any earlier password was
    /// removed.
    /// </summary>
    public bool SetFromFile(string name, CurrentAndPreviousSecret passwords)
    {
        Files.Set(name, passwords);
        if (Find(name) is not { } user)
        {
            return false;
        }

        string[] before = [.. user.PasswordHashes];
        Put(user.Clone());
        return before.Except(user.PasswordHashes).Any();
    }

    /// <summary>The user with this name and password; null if there is none or it is disabled.</summary>
    public AclUser? Authenticate(string name, ReadOnlySpan<byte> password) => Find(name) is { } user && user.Accepts(password) ? user : null;

    /// <summary>Checks whether a user may run a request in a database, and returns the reason if not.</summary>
    public AclDenial Check(AclUser user, CommandRow row, in RequestArguments request, int database)
    {
        if (user.HasAllPermissions)
        {
            return default;
        }

        AclDenial worst = Check(user.Root, row, request, database);
        foreach (AclSelector selector in user.Selectors)
        {
            if (worst.IsAllowed)
            {
                break;
            }

            AclDenial denial = Check(selector, row, request, database);
            worst = denial.IsAllowed ? denial : Worse(worst, denial);
        }

        return worst.IsAllowed ? worst : worst with { Message = MessageOf(worst.Reason, user, row) };
    }

    /// <summary>Whether a user may run the command and read every key. SORT checks this before it reads the keys named by its patterns.</summary>
    public bool MayReadAllKeys(AclUser user, CommandRow row, in RequestArguments request, int database)
    {
        foreach (AclSelector selector in user.Selectors.Prepend(user.Root))
        {
            bool allKeys = selector.AllKeys || selector.Keys.Any(keys => (keys.Permissions & KeyPermissions.Read) != 0 && keys.Pattern is [(byte)'*']);
            if (allKeys && Check(selector, row, request, database).IsAllowed)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a user may subscribe to a channel or pattern.</summary>
    public static bool MayUseChannel(AclUser user, ReadOnlySpan<byte> channel, bool isPattern)
    {
        foreach (AclSelector selector in user.Selectors.Prepend(user.Root))
        {
            if (selector.AllChannels || IsChannelAllowed(selector, channel, isPattern))
            {
                return true;
            }
        }

        return false;
    }

    private static AclDenial Worse(AclDenial left, AclDenial right) =>
        right.Reason > left.Reason || (right.Reason == left.Reason && right.Argument > left.Argument) ? right : left;

    private string? MessageOf(AclDenialReason reason, AclUser user, CommandRow row) => reason switch
    {
        AclDenialReason.Database => "No permissions to access database",
        _ when !RepliesAsRedis8 => null,
        AclDenialReason.Key => "No permissions to access a key",
        AclDenialReason.Channel => "No permissions to access a channel",
        _ => $"User {user.Name} has no permissions to run the '{row.FullName}' command",
    };

    private AclDenial Check(AclSelector selector, CommandRow row, in RequestArguments request, int database)
    {
        if (selector.Databases is { } databases && AclDatabaseRules.FindForbidden(databases, row, request, database, DatabaseCount) is >= 0 and var argument)
        {
            return new AclDenial(AclDenialReason.Database, argument);
        }

        if (!selector.Commands.IsAll && !row.Has(CommandFlags.NoAuth) && !selector.Commands.Contains(row) && !HasAllowedArgument(selector, row, request))
        {
            return new AclDenial(AclDenialReason.Command, 0);
        }

        if (!selector.AllKeys && row.Keys.Count > 0)
        {
            foreach ((int position, KeyPermissions permissions) in _needed.KeysOf(row, request))
            {
                if (!IsKeyAllowed(selector, request[position], permissions))
                {
                    return new AclDenial(AclDenialReason.Key, position);
                }
            }
        }

        if (!selector.AllChannels)
        {
            (int first, int count, bool arePatterns) = RequiredPermissionFinder.ChannelsOf(row, request);
            for (int i = first; i < first + count; i++)
            {
                if (!IsChannelAllowed(selector, request[i], arePatterns))
                {
                    return new AclDenial(AclDenialReason.Channel, i);
                }
            }
        }

        return default;
    }

    private static bool HasAllowedArgument(AclSelector selector, CommandRow row, in RequestArguments request)
    {
        if (request.Count < 2)
        {
            return false;
        }

        foreach (string argument in selector.Commands.FirstArguments(row))
        {
            if (Ascii.EqualsIgnoreCase(request[1], AclByteStringConverter.Bytes(argument)))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsKeyAllowed(AclSelector selector, ReadOnlySpan<byte> key, KeyPermissions permissions)
    {
        foreach (KeyPattern keys in selector.Keys)
        {
            if ((keys.Permissions & permissions) == permissions && GlobPattern.IsMatch(keys.Pattern, key))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>A subscription pattern must equal an allowed pattern literally, because the channels that it will match are unknown.</summary>
    private static bool IsChannelAllowed(AclSelector selector, ReadOnlySpan<byte> channel, bool isPattern)
    {
        foreach (byte[] allowed in selector.Channels)
        {
            if (isPattern ? channel.SequenceEqual(allowed) : GlobPattern.IsMatch(allowed, channel))
            {
                return true;
            }
        }

        return false;
    }
}
