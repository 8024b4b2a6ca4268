using System.Text;
using AkkaKv.Commands.Handlers.Server;
using AkkaKv.Commands.Parameters;
using AkkaKv.Commands.Table;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Access;

/// <summary>
/// The users of a port that runs its commands itself, as a sentinel's does: the same rules, replies and messages as on a data node. Names and passwords are text in UTF-8.
/// </summary>
public sealed class PortAccess
{
    private readonly CommandTable _table;
    private readonly AccessControl _access;
    private readonly ServerSettings _settings;
    private readonly IRandomSource _random;

    /// <summary>The users as they are declared.</summary>
    /// <param name="table">The commands of the port, which rules can name.</param>
    /// <param name="password">The default user's; empty: it needs none.</param>
    /// <param name="userLines">Further users, lines of "user NAME rules"; each character is one byte.</param>
    /// <param name="random">For ACL GENPASS.</param>
    /// <exception cref="ArgumentException">A rule is none; <see cref="AclFile.CheckUser"/> would have told.</exception>
    public PortAccess(CommandTable table, string password, string userLines, IRandomSource random)
    {
        _table = table;
        _random = random;
        _settings = new ServerSettings { RequirePass = password, UserLines = userLines };
        _access = AccessControl.Of(_settings, table);
    }

    /// <summary>The version that HELLO reports after a login. The replies of ACL keep the forms of 7.0 at such a port.</summary>
    public RedisVersion RedisVersion { get; init; }

    /// <summary>The zone that HELLO reports; empty: none.</summary>
    public string Zone { get; init; } = "";

    /// <summary>Whether the default user may log in with any password, so that AUTH with nothing but one is a mistake.</summary>
    public bool NeedsNoPassword => _access.Default.NeedsNoPassword;

    /// <summary>Whether there is a user of that name.</summary>
    public bool Has(string user) => _access.Find(AclText.Of(Encoding.UTF8.GetBytes(user))) is not null;

    /// <summary>A user's password file was read. Connections that are logged in stay.</summary>
    public void SetFromFile(string user, SecretPair passwords) => _access.SetFromFile(AclFile.AsBytes(user), passwords);

    /// <summary>A new connection acts for the default user, if that one needs no password.</summary>
    public PortLogin Connect() => new(_access.Default, _access.Default.IsOpen);

    /// <summary>The connection acts for the user whose password this is. False if there is none, which ACL LOG shows.</summary>
    /// <param name="login">The connection's.</param>
    /// <param name="command">AUTH or HELLO, as it was written.</param>
    /// <param name="user">The user's name.</param>
    /// <param name="password">The password.</param>
    /// <param name="client">The client as CLIENT LIST shows it.</param>
    /// <param name="nowMs">Milliseconds of the clock that <see cref="Execute"/> is given, too.</param>
    public bool TryLogIn(PortLogin login, string command, string user, string password, string client, long nowMs)
    {
        string name = AclText.Of(Encoding.UTF8.GetBytes(user));
        if (_access.Authenticate(name, Encoding.UTF8.GetBytes(password)) is { } account)
        {
            login.Become(account);
            return true;
        }

        Note(new AclLogEntry(AclReason.Login, AclOrigin.TopLevel, command, name), client, nowMs);
        return false;
    }

    /// <summary>Logs a connection in by the names in its certificate, of which there is at least one; see <see cref="CertificateLogin"/>.</summary>
    public void LogInByCertificate(PortLogin login, IReadOnlyList<string> names, string client, long nowMs)
    {
        if (CertificateLogin.FindUser(_access, names) is { } user)
        {
            login.Become(user);
        }
        else
        {
            Note(CertificateLogin.Refusal(names), client, nowMs);
        }
    }

    /// <summary>Why the connection may not send a request, as the error that it gets, which ACL LOG shows; null if it may. <see cref="PortCommands.Find"/> gives the row.</summary>
    public string? Refusal(PortLogin login, CommandRow row, in Arguments request, string client, long nowMs)
    {
        if (login.User.MayEverything)
        {
            return null;
        }

        AclDenial denial = _access.Check(login.User, row, request, database: 0);
        if (denial.IsAllowed)
        {
            return null;
        }

        string subject = denial.Argument == 0 ? row.FullName : AclText.Of(request[denial.Argument]);
        Note(new AclLogEntry(denial.Reason, AclOrigin.TopLevel, subject, login.User.Name), client, nowMs);
        return denial.Error(row);
    }

    /// <summary>Whether a connection may live on after users were changed: its user is still there, and may hear everything that it listens to.</summary>
    public bool MayStay(PortLogin login, IEnumerable<string> channels, IEnumerable<string> patterns) =>
        _access.Find(login.User.Name) == login.User
        && channels.All(channel => AccessControl.MayUseChannel(login.User, Encoding.UTF8.GetBytes(channel), isPattern: false))
        && patterns.All(pattern => AccessControl.MayUseChannel(login.User, Encoding.UTF8.GetBytes(pattern), isPattern: true));

    /// <summary>Runs a subcommand of ACL. Connections for which <see cref="MayStay"/> is false afterwards are to be closed.</summary>
    public void Execute(PortLogin login, CommandRow row, in Arguments request, long nowMs, ReplyWriter reply)
    {
        switch (row.Name)
        {
            case "whoami":
                reply.Bulk(AclText.Bytes(login.User.Name));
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
                reply.Error(AclFileCommands.NoFile);
                break;
            case "help":
                PortCommands.Help(row, reply);
                break;
            default:
                throw new InvalidOperationException($"ACL {row.Name} has no handler at this port.");
        }
    }

    private void Note(AclLogEntry entry, string client, long nowMs) => _access.Log.Add(entry, client, nowMs, _settings.AclLogMaxLength);
}
