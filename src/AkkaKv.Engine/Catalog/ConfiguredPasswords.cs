using System.Security.Cryptography;
using System.Text;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Catalog;

/// <summary>The passwords in a data node's configuration. Their fingerprints show when an operator has edited one.</summary>
public sealed class ConfiguredPasswords
{
    /// <summary>Stands for the fingerprint of a password that comes from a file.</summary>
    internal const string FileMark = "file";

    private static readonly string DefaultUser = SubjectOf(AccessControl.DefaultName);

    private readonly ServerSettings _settings;
    private readonly IServerControl _server;
    private readonly AccessControl _access;
    private readonly Dictionary<string, string> _marks = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _ruleMarks = new(StringComparer.Ordinal);

    internal ConfiguredPasswords(ServerSettings settings, IServerControl server, AccessControl access)
    {
        _settings = settings;
        _server = server;
        _access = access;
    }

    /// <summary>The fingerprint of the default user's passwords as CONFIG REWRITE or ACL SAVE would write them.</summary>
    public string SavedDefaultMark => PasswordFingerprint.Of(_access.Files.ForSaving(_access.Default));

    /// <summary>Whether the default user has the password of <c>requirepass</c>, or is turned off.</summary>
    public bool IsRequirePassInForce =>
        _access.Default is var user && (!user.IsEnabled || (!user.NeedsNoPassword && user.Accepts(Encoding.UTF8.GetBytes(_settings.RequirePass))));

    /// <summary>
    /// Whether this node would reject a login with its own <c>masterauth</c>. A shard's nodes are normally configured alike, so replicas then could not log in
    /// to a new master.
    /// </summary>
    internal bool RefusesOwnLogin
    {
        get
        {
            string user = _settings.Get(Setting.MasterUser) is { Length: > 0 } named ? AclFile.AsBytes(named) : AccessControl.DefaultName;
            return _settings.Get(Setting.TlsAuthClientsUser) == "off"
                && _access.Authenticate(user, Encoding.UTF8.GetBytes(_settings.Get(Setting.MasterPassword))) is null;
        }
    }

    /// <summary>
    /// Fingerprints of the passwords that the catalog may not keep equal on all nodes: the default user's, and those from files. They are keyed, once with
    /// each accepted cluster secret, so that their reader cannot try out passwords.
    /// </summary>
    internal string ComputeSharedMarks()
    {
        const int markBytes = 4;
        byte[] passwords = Encoding.UTF8.GetBytes(string.Concat(
            from user in _access.Users
            where user is { IsEnabled: true, NeedsNoPassword: false } && (user == _access.Default || _access.Files.Has(user.Name))
            select $"{user.Name} {user.PasswordSummary}\n"));
        return passwords.Length == 0 ? "none" : string.Join(',', _settings.ClusterSecret.Value.Accepted.Select(
            secret => Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(secret), passwords), 0, markBytes)));
    }

    /// <summary>Records the configured passwords, ignoring values saved by CONFIG REWRITE.</summary>
    /// <param name="passwordMark">The fingerprint of <c>requirepass</c>; empty if it is not set.</param>
    /// <param name="masterPasswordMark">The fingerprint of <c>masterauth</c>; empty if it is not set.</param>
    /// <param name="userLines">The ACL users declared in the configuration, one per line.</param>
    public void Declare(string passwordMark, string masterPasswordMark, string userLines)
    {
        _marks[DefaultUser] = passwordMark;
        _marks[Setting.MasterPassword.Name] = masterPasswordMark;
        foreach (AclUser user in AclFile.Parse(_access, "users", userLines, out _))
        {
            _marks[SubjectOf(user.Name)] = user.NeedsNoPassword ? "" : PasswordFingerprint.Of(user);
            _ruleMarks[user.Name] = PasswordFingerprint.Of(CatalogValues.RulesOf(user));
        }
    }

    /// <summary>The fingerprint of a configured password or of a declared user's rules; empty if there is none, and null for any other key.</summary>
    public string? MarkOf(CatalogKey key) => key.Kind switch
    {
        CatalogKind.User => _ruleMarks.GetValueOrDefault(key.Name, ""),
        CatalogKind.Passwords => _marks.GetValueOrDefault(SubjectOf(key.Name), ""),
        CatalogKind.Setting when SubjectOf(ConfigTable.Find(key.Name)) is { } subject => _marks.GetValueOrDefault(subject, ""),
        _ => null,
    };

    /// <summary>Makes <c>requirepass</c> the default user's only password.</summary>
    public void ResetDefaultUser() => _access.SetDefaultPassword(_settings.RequirePass);

    /// <summary>Applies the contents of a user's password file. Clients stay logged in. Returns whether a password was removed.</summary>
    public bool SetFromFile(string user, CurrentAndPreviousSecret passwords)
    {
        string name = AclFile.AsBytes(user);
        _marks[SubjectOf(name)] = FileMark;
        if (name == AccessControl.DefaultName)
        {
            _settings.RequirePass = passwords.Current;
        }

        return _access.SetFromFile(name, passwords);
    }

    /// <summary>Applies the contents of the password file for <c>masterauth</c>.</summary>
    public void SetMasterPasswordFromFile(CurrentAndPreviousSecret passwords)
    {
        _marks[Setting.MasterPassword.Name] = FileMark;
        _settings.Set(Setting.MasterPassword, passwords.Current);
        _server.ApplySetting(Setting.MasterPassword);
    }

    /// <summary>The name under which an ACL user's passwords have their fingerprint.</summary>
    internal static string SubjectOf(string user) => $"user:{user}";

    /// <summary>The name under which a parameter has its fingerprint; null if the parameter is not a password.</summary>
    internal static string? SubjectOf(ConfigParameter? parameter) =>
        parameter == Setting.RequirePass ? DefaultUser : parameter == Setting.MasterPassword ? parameter.Name : null;

    internal bool IsFromFile(ConfigParameter? parameter) => SubjectOf(parameter) is { } subject && _marks.GetValueOrDefault(subject) == FileMark;

    /// <summary>The fingerprint of a configured password; empty if there is none, and null if nothing was declared.</summary>
    internal string? MarkOf(string subject) => _marks.Count == 0 ? null : _marks.GetValueOrDefault(subject, "");
}
