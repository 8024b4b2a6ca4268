using System.CommandLine;
using AkkaKv.Backup;
using AkkaKv.Server.Backups;
using AkkaKv.Server.CommandLine;

namespace AkkaKv.Server.Standby;

/// <summary>The address and login of the other cluster of a pair.</summary>
internal sealed class PeerOptions
{
    private readonly Argument<string> _address;
    private readonly Option<string?> _user = new("--user") { Description = "The other cluster's user, who needs ~* +@all.", HelpName = "name" };
    private readonly Option<string?> _passwordFile = new("--password-file")
    {
        Description = $"A file with the other cluster's password. The default is ${ServerAddress.PasswordVariable}.",
        HelpName = "file",
    };

    private readonly TlsOptions _tls;

    public PeerOptions(Command command, string name)
    {
        _address = new(name) { Description = $"Any machine of that cluster: {ServerAddress.Forms}." };
        command.Add(_address);
        command.Add(_user);
        command.Add(_passwordFile);
        _tls = new TlsOptions(command);
    }

    public StandbyPlan Read(ParseResult parsed)
    {
        if (!ServerAddress.TryParse(parsed.GetRequiredValue(_address), out var address) || address.Database > 0)
        {
            throw new BackupException(BackupFailureKind.Usage, $"{_address.Name} needs {ServerAddress.Forms}, without a database");
        }

        var files = _tls.ReadFiles(parsed);
        return new StandbyPlan
        {
            Addresses = [address.Endpoint.ToString()],
            User = parsed.GetValue(_user) ?? address.User,
            Password = address.ChoosePassword(SourceOrTargetServerOptions.ReadSecret(parsed, _passwordFile)),
            IsTls = address.IsTls,
            CaFile = FullPath(files.CaFile),
            CertFile = FullPath(files.CertFile),
            KeyFile = FullPath(files.KeyFile),
        };

        static string? FullPath(string path) => path.Length == 0 ? null : Path.GetFullPath(path);
    }
}
