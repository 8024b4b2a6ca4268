using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Execution;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Catalog;

/// <summary>Reads and sets a server's users and settings in the form that the catalog has.</summary>
public sealed class CatalogValues(CommandEngine engine)
{
    private const string NoPassword = "nopass";

    internal EarlyAccess Early { get; } = new(engine);

    private AccessControl Access => engine.Access;

    /// <summary>The present values of all settings that the catalog can have.</summary>
    public Dictionary<CatalogKey, string> ReadSettings() =>
        ConfigTable.All.Where(parameter => parameter.IsClusterWide).ToDictionary(KeyOf, parameter => parameter.Show(engine.Settings));

    /// <summary>The present rules and passwords of all users.</summary>
    public Dictionary<CatalogKey, string> ReadUsers() => Describe(Access.Users);

    /// <summary>The present value of a setting or user; null if there is none.</summary>
    public string? Read(CatalogKey key) => key.Kind == CatalogKind.Setting ? ConfigTable.Find(key.Name)?.Show(engine.Settings)
        : Access.Find(key.Name) is not { } user ? null
        : key.Kind == CatalogKind.User ? RulesOf(user)
        : PasswordsOf(Access.Files.ForSaving(user));

    /// <summary>What a value is read as after it was saved and loaded. A user's rules are saved in another form than they were given in.</summary>
    public string AfterSaving(CatalogKey key, string value) => key.Kind != CatalogKind.User || Parse(key.Name, value, out _) is not { } user
        ? value
        : RulesOf(Parse(key.Name, AclFile.RulesOf(Access, user), out _) ?? user);

    /// <summary>Whether a value is that of a user who may do nothing. CONFIG REWRITE saves a deleted user with a password file that way.</summary>
    public bool IsBlankUser(CatalogKey key, string value) => key.Kind == CatalogKind.User && value == RulesOf(Access.Create(key.Name));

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
                : engine.Definitions.Passwords.IsFromFile(parameter) ? null
                : new AtomicConfigSetApplier(engine).ApplyOne(parameter, value);
        }

        AclUser? known = Access.Find(key.Name);
        AclUser? changed = Change(known, key, value, out string? error);
        if (known is not null && error is null)
        {
            Early.BeforeChange(key, known, changed);
        }

        if (changed is not null)
        {
            Access.Put(changed);
            engine.Routers.UsersChanged();
            engine.Logins.CloseRefusedListeners(Access.Find(key.Name)!);
        }
        else if (error is null && known is not null && Access.Remove(key.Name))
        {
            engine.Logins.CloseSessionsOf(known, current: null);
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
        AclUser? own = Access.Find(name), user = own;
        if (engine.CatalogGate.Host?.FindShared(new CatalogKey(CatalogKind.User, name)) is { } rules)
        {
            user = Change(own, rules.Key, rules.Value, out string? error) is var shared && error is null ? shared : own;
        }

        // A request that leaves the passwords alone leaves each node its own.
        return (own is null || ConcernsPasswords(setUser)) && !Access.Files.Has(name)
            && engine.CatalogGate.Host?.FindShared(new CatalogKey(CatalogKind.Passwords, name)) is { } passwords
            ? Change(user, passwords.Key, passwords.Value, out _)
            : user;
    }

    /// <summary>
    /// Whether an ACL SETUSER through a router would bring back the passwords and rights of a user that a command has deleted at this node. Its sender may
    /// mean that user or a new one, so the request must say <c>reset</c>.
    /// </summary>
    internal bool WouldRevive(in RequestArguments setUser) =>
        AclByteStringConverter.Of(setUser[2]) is var name && Access.Find(name) is null
        && engine.CatalogGate.Host?.FindShared(new CatalogKey(CatalogKind.User, name)) is { Value: not null }
        && !setUser.ToList().Skip(3).Any(rule => System.Text.Ascii.EqualsIgnoreCase(rule, "reset"u8));

    internal static bool ConcernsPasswords(in RequestArguments setUser) =>
        setUser.ToList().Skip(3).Any(rule => AclUserRules.ConcernsPasswords(AclByteStringConverter.Of(rule)));

    /// <summary>Changes the users of an ACL file by the entries that take precedence over it.</summary>
    /// <param name="users">The users, including the default user.</param>
    /// <param name="namesDefault">Whether the default user comes from the file.</param>
    internal void Override(List<AclUser> users, bool namesDefault)
    {
        Dictionary<CatalogKey, string> loaded = Describe(users.Where(user => namesDefault || user.Name != AccessControl.DefaultName));
        foreach (CatalogWrite write in engine.CatalogGate.Host?.OverrideUsers(loaded) ?? [])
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
            values[new CatalogKey(CatalogKind.Passwords, user.Name)] = PasswordsOf(Access.Files.ForSaving(user));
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
        AclUser user = Access.Create(name);
        string[] lines = rules.Split('\n');
        error = AclUserRules.ApplyAll(user, [.. AclFile.Words(lines[0]), .. lines.Skip(1)], out _);
        return error is null ? user : null;
    }
}
