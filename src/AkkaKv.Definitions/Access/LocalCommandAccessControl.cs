using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Access;

/// <summary>
/// ACL for a port that executes its own commands, such as a sentinel's. Rules, replies and errors are the same as on a data node. Names and passwords are UTF-8
/// text.
/// </summary>
public sealed class LocalCommandAccessControl
{
    private readonly CommandTable _table;
    private readonly AccessControl _access;
    private readonly ServerSettings _settings;
    private readonly IRandomSource _random;

    /// <summary>Creates the port's access control with the declared users.</summary>
    /// <param name="table">The commands available on this port, which ACL rules can name.</param>
    /// <param name="password">The default user's password; empty for none.</param>
    /// <param name="userLines">The other ACL users, as lines of the form "user NAME rules". Each character of the string stands for one byte.</param>
    /// <param name="random">The source of random bytes for ACL GENPASS.</param>
    /// <exception cref="ArgumentException">A rule is invalid; <see cref="AclFile.CheckUser"/> reports the same error.</exception>
    public LocalCommandAccessControl(CommandTable table, string password, string userLines, IRandomSource random)
    {
        _table = table;
        _random = random;
        _settings = new ServerSettings { RequirePass = password, UserLines = userLines };
        _access = AccessControl.Of(_settings, table);
    }

    /// <summary>
    /// The Redis version that HELLO reports after a login. It does not affect this class's ACL replies, which always have the format of Redis 7.0.
    /// </summary>
    public RedisVersion RedisVersion { get; init; }

    /// <summary>The zone that HELLO reports; empty: none.</summary>
    public string Zone { get; init; } = "";

    /// <summary>Whether the default user needs no password, in which case AUTH with only a password is an error.</summary>
    public bool NeedsNoPassword => _access.Default.NeedsNoPassword;

    /// <summary>Whether an ACL user with the given name exists.</summary>
    public bool Has(string user) => _access.Find(AclByteStringConverter.Of(Encoding.UTF8.GetBytes(user))) is not null;

    /// <summary>Applies the contents of a user's password file. Connections stay logged in.</summary>
    public void SetFromFile(string user, CurrentAndPreviousSecret passwords) => _access.SetFromFile(AclFile.AsBytes(user), passwords);

    /// <summary>The login state of a new connection: authenticated as the default user if that user needs no password.</summary>
    public ConnectionAuthenticationState Connect() => new(_access.Default, _access.Default.IsOpen);

    /// <summary>Logs the connection in. Returns false, and adds an ACL LOG entry, if the name or password is rejected.</summary>
    /// <param name="login">The connection's login state.</param>
    /// <param name="command">The login command, AUTH or HELLO, as the client spelled it.</param>
    /// <param name="user">The user's name.</param>
    /// <param name="password">The password that the client sent.</param>
    /// <param name="client">The client as CLIENT LIST shows it.</param>
    /// <param name="nowMs">The time in milliseconds, on the same clock as for <see cref="Execute"/>.</param>
    public bool TryLogIn(ConnectionAuthenticationState login, string command, string user, string password, string client, long nowMs)
    {
        string name = AclByteStringConverter.Of(Encoding.UTF8.GetBytes(user));
        if (_access.Authenticate(name, Encoding.UTF8.GetBytes(password)) is { } account)
        {
            login.AuthenticateAs(account);
            return true;
        }

        Note(new AclLogEntry(AclDenialReason.Login, AclRequestOrigin.TopLevel, command, name), client, nowMs);
        return false;
    }

    /// <summary>
    /// Authenticates a connection by the names in its TLS client certificate; see <c>CertificateLogin</c>. There must be at least one name.
    /// </summary>
    public void LogInByCertificate(ConnectionAuthenticationState login, IReadOnlyList<string> names, string client, long nowMs)
    {
        if (CertifiedUsers.Find(_access, names) is { } user)
        {
            login.AuthenticateAs(user);
        }
        else
        {
            Note(CertifiedUsers.Refusal(names), client, nowMs);
        }
    }

    /// <summary>
    /// Checks a request against the user's ACL rules. If it is denied, adds an ACL LOG entry and returns the error reply; otherwise returns null. Use
    /// <see cref="LocalCommandLookup.Find"/> to look up the request's command.
    /// </summary>
    public string? Refusal(ConnectionAuthenticationState login, CommandRow row, in RequestArguments request, string client, long nowMs)
    {
        if (login.User.HasAllPermissions)
        {
            return null;
        }

        AclDenial denial = _access.Check(login.User, row, request, database: 0);
        if (denial.IsAllowed)
        {
            return null;
        }

        string subject = denial.Argument == 0 ? row.FullName : AclByteStringConverter.Of(request[denial.Argument]);
        Note(new AclLogEntry(denial.Reason, AclRequestOrigin.TopLevel, subject, login.User.Name), client, nowMs);
        return denial.Error(row);
    }

    /// <summary>Whether a connection may stay open after an ACL change: its user still exists and may use all its subscriptions.</summary>
    public bool MayStayConnected(ConnectionAuthenticationState login, IEnumerable<string> channels, IEnumerable<string> patterns) =>
        _access.Find(login.User.Name) == login.User
        && channels.All(channel => AccessControl.MayUseChannel(login.User, Encoding.UTF8.GetBytes(channel), isPattern: false))
        && patterns.All(pattern => AccessControl.MayUseChannel(login.User, Encoding.UTF8.GetBytes(pattern), isPattern: true));

    /// <summary>Runs an ACL subcommand. Afterwards the caller must close every connection for which <see cref="MayStayConnected"/> returns false.</summary>
    public void Execute(ConnectionAuthenticationState login, CommandRow row, in RequestArguments request, long nowMs, ReplyWriter reply)
    {
        switch (row.Name)
        {
            case "whoami":
                reply.Bulk(AclByteStringConverter.Bytes(login.User.Name));
                break;
            case "users":
                AclReplies.Names(_access, reply);
                break;
            case "list":
                AclReplies.List(_access, reply);
                break;
            case "getuser":
                AclReplies.User(_access, request, reply);
                break;
            case "setuser":
                AclReplies.SetUser(_access, request, reply);
                break;
            case "deluser":
                AclReplies.DeleteUsers(_access, request, reply);
                break;
            case "cat":
                AclReplies.Categories(_access, _table, request, reply);
                break;
            case "genpass":
                AclReplies.NewPassword(request, reply, bytes => _random.Fill(bytes));
                break;
            case "dryrun":
                AclReplies.DryRun(_access, _table, request, database: 0, reply);
                break;
            case "log":
                AclLogCommand.Run(_access, request, nowMs, reply);
                break;
            case "load" or "save":
                reply.Error(AclReplies.NoFile);
                break;
            case "help":
                LocalCommandLookup.Help(row, reply);
                break;
            default:
                throw new InvalidOperationException($"ACL {row.Name} has no handler at this port.");
        }
    }

    private void Note(AclLogEntry entry, string client, long nowMs) => _access.Log.Add(entry, client, nowMs, _settings.AclLogMaxLength);
}
