using System.Text;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Catalog;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Access;

/// <summary>The passwords in a data node's configuration. They take precedence over passwords received from other nodes.</summary>
/// <remarks>
/// Settings made through a router are passed from node to node as long as any node is running, so a rolling restart with a new password would bring the old
/// password back. Each forwarded password is therefore preceded by a label that holds the fingerprint of the sender's configured password. A node with a
/// different configured password keeps its own. A password that an operator sets directly has no label. The label is an ACL DELUSER of an impossible user name,
/// which Redis and earlier releases ignore.
/// </remarks>
public sealed class ConfiguredPasswords(CommandEngine engine)
{
    private const string LabelWord = "configured-password";
    private const string FileMark = "file";
    private const int NoticeLevel = 2;

    private static readonly string DefaultUser = SubjectOf(AccessControl.DefaultName);

    private readonly Dictionary<string, string> _marks = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _ruleMarks = new(StringComparer.Ordinal);
    private readonly HashSet<string> _logged = new(StringComparer.Ordinal);
    private (string Subject, string Mark)? _label;

    /// <summary>The fingerprint of the default user's passwords as CONFIG REWRITE or ACL SAVE would write them.</summary>
    public string SavedDefaultMark => PasswordFingerprint.Of(engine.Access.Files.ForSaving(engine.Access.Default));

    /// <summary>Whether the default user has the password of <c>requirepass</c>, or is turned off.</summary>
    public bool IsRequirePassInForce =>
        engine.Access.Default is var user && (!user.IsEnabled || (!user.NeedsNoPassword && user.Accepts(Encoding.UTF8.GetBytes(engine.Settings.RequirePass))));

    /// <summary>
    /// Whether this node would reject a login with its own <c>masterauth</c>. A shard's nodes are normally configured alike, so replicas then could not log in
    /// to a new master.
    /// </summary>
    internal bool RefusesOwnLogin
    {
        get
        {
            string user = engine.Settings.Get(Setting.MasterUser) is { Length: > 0 } named ? AclFile.AsBytes(named) : AccessControl.DefaultName;
            return engine.Settings.Get(Setting.TlsAuthClientsUser) == "off"
                && engine.Access.Authenticate(user, Encoding.UTF8.GetBytes(engine.Settings.Get(Setting.MasterPassword))) is null;
        }
    }

    /// <summary>Records the configured passwords, ignoring values saved by CONFIG REWRITE.</summary>
    /// <param name="passwordMark">The fingerprint of <c>requirepass</c>; empty if it is not set.</param>
    /// <param name="masterPasswordMark">The fingerprint of <c>masterauth</c>; empty if it is not set.</param>
    /// <param name="userLines">The ACL users declared in the configuration, one per line.</param>
    public void Declare(string passwordMark, string masterPasswordMark, string userLines)
    {
        _marks[DefaultUser] = passwordMark;
        _marks[Setting.MasterPassword.Name] = masterPasswordMark;
        foreach (AclUser user in AclFile.Parse(engine.Access, "users", userLines, out _))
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
    public void ResetDefaultUser() => engine.Access.SetDefaultPassword(engine.Settings.RequirePass);

    /// <summary>Applies the contents of a user's password file. Clients stay logged in. Returns whether a password was removed.</summary>
    public bool SetFromFile(string user, CurrentAndPreviousSecret passwords)
    {
        string name = AclFile.AsBytes(user);
        _marks[SubjectOf(name)] = FileMark;
        if (name == AccessControl.DefaultName)
        {
            engine.Settings.RequirePass = passwords.Current;
        }

        return engine.Access.SetFromFile(name, passwords);
    }

    /// <summary>Applies the contents of the password file for <c>masterauth</c>.</summary>
    public void SetMasterPasswordFromFile(CurrentAndPreviousSecret passwords)
    {
        _marks[Setting.MasterPassword.Name] = FileMark;
        engine.Settings.Set(Setting.MasterPassword, passwords.Current);
        engine.Server.ApplySetting(Setting.MasterPassword);
    }

    /// <summary>Returns the name by which nodes identify an ACL user's passwords when they exchange password fingerprints.</summary>
    internal static string SubjectOf(string user) => $"user:{user}";

    /// <summary>
    /// Returns the name by which nodes identify a CONFIG password parameter when they exchange password fingerprints; null if the parameter is not a password.
    /// </summary>
    internal static string? SubjectOf(ConfigParameter? parameter) =>
        parameter == Setting.RequirePass ? DefaultUser : parameter == Setting.MasterPassword ? parameter.Name : null;

    internal static bool IsLabel(byte[][] request) =>
        request is [_, _, var name] && AclByteStringConverter.Of(name).StartsWith(LabelWord + " ", StringComparison.Ordinal);

    internal bool IsFromFile(ConfigParameter? parameter) => SubjectOf(parameter) is { } subject && _marks.GetValueOrDefault(subject) == FileMark;

    /// <summary>
    /// Returns the requests that forward a change to another node. A password change is preceded by a request that carries the fingerprint of this node's
    /// configured password, unless no configured passwords have been recorded.
    /// </summary>
    internal byte[][][] Label(string? subject, byte[][] request) => subject is null || _marks.Count == 0
        ? [request]
        : [[[.. "ACL"u8], [.. "DELUSER"u8], AclByteStringConverter.Bytes($"{LabelWord} {subject} {_marks.GetValueOrDefault(subject)}")], request];

    /// <summary>
    /// Parses and stores the fingerprint of another node's configured password. That node sends the fingerprint as the user name of an ACL DELUSER, just before
    /// it forwards a password change.
    /// </summary>
    internal void ReadLabel(string name) => _label = name.Split(' ') is [LabelWord, var subject, var mark] ? (subject, mark) : null;

    /// <summary>
    /// Whether this node ignores a password sent by another node and keeps its own configured password. Also clears the fingerprint of the sender's configured
    /// password, which arrived just before and is used for this decision.
    /// </summary>
    internal bool Overrules(string subject)
    {
        string own = _marks.GetValueOrDefault(subject, "");
        bool differs = _label is { } label && label.Subject == subject && own.Length > 0 && label.Mark != own;
        _label = null;
        if (differs && _logged.Add(subject))
        {
            engine.Server.Log(NoticeLevel, $"Ignoring the password for {subject} sent by another node, because the two nodes are configured with different "
                + $"passwords. Unless a password change is under way, configure the same one on both");
        }

        return differs || own == FileMark;
    }
}
