using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Access;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Catalog;

/// <summary>Reads and sets a server's users and settings in the form that the catalog has.</summary>
public sealed class CatalogValues
{
    private const string NoPassword = "nopass";

    private readonly ServerSettings _settings;
    private readonly AccessControl _access;
    private readonly RouterReconnectHistory _routers;
    private readonly SessionAccessControl _logins;
    private readonly CatalogStatus _catalogStatus;
    private readonly ConfiguredPasswords _configuredPasswords;
    private readonly EarlyAccess _earlyAccess;
    private readonly AtomicConfigSetApplier _configApplier;

    internal CatalogValues(
        ServerSettings settings, AccessControl access, RouterReconnectHistory routers, SessionAccessControl logins, CatalogStatus catalogStatus,
        ConfiguredPasswords configuredPasswords, EarlyAccess earlyAccess, AtomicConfigSetApplier configApplier)
    {
        _settings = settings;
        _access = access;
        _routers = routers;
        _logins = logins;
        _catalogStatus = catalogStatus;
        _configuredPasswords = configuredPasswords;
        _earlyAccess = earlyAccess;
        _configApplier = configApplier;
    }

    /// <summary>The present values of all settings that the catalog can have.</summary>
    public Dictionary<CatalogKey, string> ReadSettings() =>
        ConfigTable.All.Where(parameter => parameter.IsClusterWide).ToDictionary(KeyOf, parameter => parameter.Show(_settings));

    /// <summary>The present rules and passwords of all users.</summary>
    public Dictionary<CatalogKey, string> ReadUsers() => Describe(_access.Users);

    /// <summary>The present value of a setting or user; null if there is none.</summary>
    public string? Read(CatalogKey key) => key.Kind == CatalogKind.Setting ? ConfigTable.Find(key.Name)?.Show(_settings)
        : _access.Find(key.Name) is not { } user ? null
        : key.Kind == CatalogKind.User ? RulesOf(user)
        : PasswordsOf(_access.Files.ForSaving(user));

    /// <summary>What a value is read as after it was saved and loaded. A user's rules are saved in another form than they were given in.</summary>
    public string AfterSaving(CatalogKey key, string value) => key.Kind != CatalogKind.User || Parse(key.Name, value, out _) is not { } user
        ? value
        : RulesOf(Parse(key.Name, AclFile.RulesOf(_access, user), out _) ?? user);

    /// <summary>Whether a value is that of a user who may do nothing. CONFIG REWRITE saves a deleted user with a password file that way.</summary>
    public bool IsBlankUser(CatalogKey key, string value) => key.Kind == CatalogKind.User && value == RulesOf(_access.Create(key.Name));

    /// <summary>Whether other nodes would read a value as it is meant.</summary>
    public bool IsPortable(CatalogWrite write) => write is not { Key.Kind: CatalogKind.User, Value: { } rules }
        || (Parse(write.Key.Name, rules, out _) is { } user && RulesOf(user) == rules);

    /// <summary>Sets a value. Returns why it cannot be set, or null. Call <see cref="Host.IServerControl.EndSettings"/> after the last one.</summary>
    public string? Apply(CatalogKey key, string? value)
    {
        if (Read(key) == value)
        {
            return null;
        }

        if (key.Kind == CatalogKind.Setting)
        {
            return ConfigTable.Find(key.Name) is not { IsClusterWide: true } parameter || value is null ? "this program has no such setting"
                : _configuredPasswords.IsFromFile(parameter) ? null
                : _configApplier.ApplyOne(parameter, value);
        }

        AclUser? known = _access.Find(key.Name);
        AclUser? changed = Change(known, key, value, out string? error);
        if (known is not null && error is null)
        {
            _earlyAccess.BeforeChange(key, known, changed);
        }

        if (changed is not null)
        {
            _access.Put(changed);
            _routers.UsersChanged();
            _logins.CloseRefusedListeners(_access.Find(key.Name)!);
        }
        else if (error is null && known is not null && _access.Remove(key.Name))
        {
            _logins.CloseSessionsOf(known, current: null);
        }

        return error;
    }

    internal static CatalogKey KeyOf(ConfigParameter parameter) => new(CatalogKind.Setting, parameter.Name);

    /// <summary>The entries that setting a parameter changes.</summary>
    internal static CatalogKey[] KeysOf(ConfigParameter parameter) =>
        parameter == Setting.RequirePass ? [KeyOf(parameter), new(CatalogKind.Passwords, AccessControl.DefaultName)] : [KeyOf(parameter)];

    internal static string RulesOf(AclUser user)
    {
        AclUser rules = user.Clone();
        rules.SetPasswords([], needsNone: false);
        rules.Selectors.Clear();

        // Each selector has a line of its own, because a pattern in it may end in a parenthesis.
        return string.Join('\n', user.Selectors.Select(selector => $"({AclSelectorFormatter.Of(selector, AclRuleFormat.Given)})")
            .Prepend(AclUserRules.Describe(rules, AclRuleFormat.Given)));
    }

    internal static string PasswordsOf(AclUser user) => user.NeedsNoPassword ? NoPassword : string.Join(' ', user.PasswordHashes);

    /// <summary>
    /// The user on which an ACL SETUSER through a router builds: this node's, without what commands at this node have made of it. Null for a new user.
    /// </summary>
    internal AclUser? FindBase(in RequestArguments setUser)
    {
        string name = AclByteStringConverter.Of(setUser[2]);
        AclUser? own = _access.Find(name), user = own;
        if (_catalogStatus.Host?.FindShared(new CatalogKey(CatalogKind.User, name)) is { } rules)
        {
            user = Change(own, rules.Key, rules.Value, out string? error) is var shared && error is null ? shared : own;
        }

        // A request that leaves the passwords alone leaves each node its own.
        return (own is null || ConcernsPasswords(setUser)) && !_access.Files.Has(name)
            && _catalogStatus.Host?.FindShared(new CatalogKey(CatalogKind.Passwords, name)) is { } passwords
            ? Change(user, passwords.Key, passwords.Value, out _)
            : user;
    }

    /// <summary>
    /// Whether an ACL SETUSER through a router would bring back the passwords and rights of a user that a command has deleted at this node. Its sender may
    /// mean that user or a new one, so the request must say <c>reset</c>.
    /// </summary>
    internal bool WouldRevive(in RequestArguments setUser) =>
        AclByteStringConverter.Of(setUser[2]) is var name && _access.Find(name) is null
        && _catalogStatus.Host?.FindShared(new CatalogKey(CatalogKind.User, name)) is { Value: not null }
        && !setUser.ToList().Skip(3).Any(rule => System.Text.Ascii.EqualsIgnoreCase(rule, "reset"u8));

    internal static bool ConcernsPasswords(in RequestArguments setUser) =>
        setUser.ToList().Skip(3).Any(rule => AclUserRules.ConcernsPasswords(AclByteStringConverter.Of(rule)));

    /// <summary>Replaces all users with those of an ACL file. Returns null, or the file's errors, in which case nothing changes.</summary>
    internal string? ReplaceUsers(string path, string text, ClientSession current)
    {
        List<AclUser> users = AclFile.Parse(_access, path, text, out string errors);
        if (errors.Length > 0)
        {
            return errors;
        }

        bool namesDefault = users.Exists(user => user.Name == AccessControl.DefaultName);
        if (!namesDefault)
        {
            users.Add(_access.NewDefault());
        }

        Override(users, namesDefault);
        _routers.UsersChanged();
        AclUser[] gone = [.. _access.Users.Where(user => users.All(kept => kept.Name != user.Name))];
        foreach (AclUser user in gone)
        {
            _access.Remove(user.Name);
            _logins.CloseSessionsOf(user, current);
        }

        foreach (AclUser user in users)
        {
            _access.Put(user);
            _logins.CloseRefusedListeners(_access.Find(user.Name)!);
        }

        return null;
    }

    /// <summary>Changes the users of an ACL file by the entries that take precedence over it.</summary>
    /// <param name="users">The users, including the default user.</param>
    /// <param name="namesDefault">Whether the default user comes from the file.</param>
    private void Override(List<AclUser> users, bool namesDefault)
    {
        Dictionary<CatalogKey, string> loaded = Describe(users.Where(user => namesDefault || user.Name != AccessControl.DefaultName));
        foreach (CatalogWrite write in _catalogStatus.Host?.OverrideUsers(loaded) ?? [])
        {
            AclUser? known = users.Find(user => user.Name == write.Key.Name);
            AclUser? changed = Change(known, write.Key, write.Value, out string? error);
            if (error is null)
            {
                users.Remove(known!);
                users.AddRange(changed is null ? [] : [changed]);
            }
        }
    }

    private Dictionary<CatalogKey, string> Describe(IEnumerable<AclUser> users)
    {
        Dictionary<CatalogKey, string> values = [];
        foreach (AclUser user in users)
        {
            values[new CatalogKey(CatalogKind.User, user.Name)] = RulesOf(user);
            values[new CatalogKey(CatalogKind.Passwords, user.Name)] = PasswordsOf(_access.Files.ForSaving(user));
        }

        return values;
    }

    /// <summary>Returns a copy of a user with an entry applied; null if there is no such user afterwards, or the entry is invalid.</summary>
    private AclUser? Change(AclUser? known, CatalogKey key, string? value, out string? error)
    {
        error = null;
        if (key.Kind == CatalogKind.Passwords)
        {
            AclUser? copy = known?.Clone();
            copy?.SetPasswords(value is null or NoPassword ? [] : AclFile.Words(value), value == NoPassword);
            return copy;
        }

        AclUser? user = value is null ? null : Parse(key.Name, value, out error);
        user?.SetPasswords(known?.PasswordHashes ?? [], known?.NeedsNoPassword ?? false);
        return user;
    }

    private AclUser? Parse(string name, string rules, out string? error)
    {
        AclUser user = _access.Create(name);
        string[] lines = rules.Split('\n');
        error = AclUserRules.ApplyAll(user, [.. AclFile.Words(lines[0]), .. lines.Skip(1)], out _);
        return error is null ? user : null;
    }
}
