using System.CommandLine;
using System.CommandLine.Parsing;
using AkkaKv.Backup;
using AkkaKv.Backup.Servers;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Server.Administration;
using AkkaKv.Server.CommandLine;

namespace AkkaKv.Server.Backups;

/// <summary>The option <c>--from</c> or <c>--to</c>, with the login and TLS options for that server.</summary>
internal sealed class SourceOrTargetServerOptions
{
    private const int PasswordLengthMax = 16 * 1024;

    private readonly Option<string?> _address;
    private readonly Option<string?> _user;
    private readonly Option<string?> _password;
    private readonly Option<string?> _passwordFile;
    private readonly Option<string?> _masterName;
    private readonly Option<string?> _sentinelPasswordFile;
    private readonly Option<string?> _dataDir;
    private readonly TlsOptions _tls;

    /// <summary>Adds the options of one side.</summary>
    /// <param name="command">The command that gets the options.</param>
    /// <param name="name">The option with the address, and the start of the others' names.</param>
    /// <param name="sharedDataDir">The option <c>--data-dir</c> of a command with two sides, where it stands for the side without an address.</param>
    public SourceOrTargetServerOptions(Command command, string name, Option<string?>? sharedDataDir = null)
    {
        _address = Add("", "address", $"Any machine, node, router or sentinel of the cluster: {ServerAddress.Forms}.");
        _user = Add("-user", "name", "The user to log in as.");
        _password = Add("-password", "text", $"The password, which shows in the list of processes. The default is ${ServerAddress.PasswordVariable}.");
        _passwordFile = Add("-password-file", "file", "A file with the password.");
        _masterName = Add("-master", "name", "The master's name, at a sentinel that watches several.");
        _sentinelPasswordFile = Add("-sentinel-password-file", "file", "A file with the sentinels' password, if they have their own.");
        _tls = new TlsOptions(command, $"{name}-");
        _dataDir = sharedDataDir ?? DirectoryEntrance.CreateOption($"{name} and its login");
        if (sharedDataDir is null)
        {
            command.Add(_dataDir);
            command.Validators.Add(RefuseBesideDataDir);
        }

        Option<string?> Add(string suffix, string helpName, string description)
        {
            var option = new Option<string?>(name + suffix) { Description = description, HelpName = helpName };
            command.Add(option);
            return option;
        }
    }

    public bool IsGiven(ParseResult parsed) => parsed.GetValue(_address) is not null;

    public async Task<ServerConnectionOptions> ReadAsync(ParseResult parsed)
    {
        if (!IsGiven(parsed) && parsed.GetValue(_dataDir) is { } path)
        {
            return (parsed.GetValue(_user) ?? parsed.GetValue(_password) ?? parsed.GetValue(_passwordFile)) is null
                ? ReadDirectory(path)
                : throw new BackupException(BackupFailureKind.Usage, $"{_dataDir.Name} gives the login. Leave {_user.Name} and the password out");
        }

        if (parsed.GetValue(_address) is not { } text || !ServerAddress.TryParse(text, out var address))
        {
            throw new BackupException(BackupFailureKind.Usage, $"{_address.Name} needs {ServerAddress.Forms}. On a machine, give {_dataDir.Name} instead");
        }

        if (address.Database > 0)
        {
            throw new BackupException(BackupFailureKind.Usage, $"{_address.Name} stands for all databases of a server. Leave /{address.Database} out");
        }

        if (_tls.Load(parsed, address, out var tls) is { } problem)
        {
            throw new BackupException(BackupFailureKind.Usage, problem);
        }

        if (tls is null && _tls.HasCertificate(parsed))
        {
            throw new BackupException(BackupFailureKind.Usage, $"TLS needs {_address.Name}-ca-file");
        }

        var fromFile = parsed.GetValue(_password) is null ? ReadSecret(parsed, _passwordFile) : null;
        var sentinelPassword = ReadSecret(parsed, _sentinelPasswordFile);
        return new ServerConnectionOptions
        {
            Address = await ClosedRouter.AvoidAsync(address.Endpoint, tls),
            User = parsed.GetValue(_user) ?? address.User ?? "",
            Password = address.ChoosePassword(parsed.GetValue(_password) ?? fromFile),
            Tls = tls,
            MasterName = parsed.GetValue(_masterName) ?? "",
            SentinelPassword = sentinelPassword ?? "",
            ReadPasswords = Follow(parsed.GetValue(_passwordFile), fromFile),
            ReadSentinelPasswords = Follow(parsed.GetValue(_sentinelPasswordFile), sentinelPassword),
        };
    }

    private static ServerConnectionOptions ReadDirectory(string path)
    {
        try
        {
            return DirectoryEntrance.Open(path).CreateJobAccess();
        }
        catch (AdminException failure)
        {
            throw new BackupException(BackupFailureKind.Usage, failure.Message);
        }
    }

    private void RefuseBesideDataDir(CommandResult result)
    {
        if (result.GetResult(_dataDir) is not null && result.GetResult(_address) is not null)
        {
            result.AddError($"Give either {_address.Name} or {_dataDir.Name}");
        }
    }

    private static Func<CurrentAndPreviousSecret>? Follow(string? path, string? first) =>
        path is null || first is null ? null : new PasswordFile(MachineServices.Real.Disk, path, first).Read;

    public static string? ReadSecret(ParseResult parsed, Option<string?> option)
    {
        if (parsed.GetValue(option) is not { } path)
        {
            return null;
        }

        try
        {
            using var file = File.OpenText(path);
            var text = new char[PasswordLengthMax + 1];
            var length = file.ReadBlock(text);

            // The server would only answer that the password is wrong.
            if (text.AsSpan(0, length).ContainsAny('\0', '\uFFFD'))
            {
                throw new IOException($"{path} is not UTF-8 text");
            }

            return length <= PasswordLengthMax ? new string(text, 0, length).TrimEnd('\r', '\n') : throw new IOException($"{path} is too long for a password");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new BackupException(BackupFailureKind.Usage, $"{option.Name}: {e.Message}");
        }
    }
}
