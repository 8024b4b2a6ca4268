using System.CommandLine;
using AkkaKv.Node.Health;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;
using AkkaKv.Server.Backups;
using AkkaKv.Server.CommandLine;

namespace AkkaKv.Server.Health;

/// <summary>
/// Implements <c>akkakv status ADDRESS</c>, which prints a one-screen summary of the cluster. The exit code is the cluster's <see cref="HealthLevel"/>, or
/// <see cref="Unknown"/>.
/// </summary>
internal sealed class StatusCommand
{
    /// <summary>The name of the <c>akkakv status</c> command.</summary>
    public const string Name = "status";

    /// <summary>The exit code of <c>akkakv status</c> when it cannot get the cluster's status for any reason.</summary>
    public const int Unknown = 3;

    private const int DefaultWidth = 120;
    private const int WidthMin = 60;

    private readonly Argument<string> _address = new("ADDRESS")
    {
        Description = $"Any router, data node, sentinel or HTTP port: {ServerAddress.Forms}, or an HTTP URL.",
        DefaultValueFactory = _ => $"{ServerAddress.Default}",
    };
    private readonly Option<bool> _json = new("--json") { Description = "Print the document of GET /status." };
    private readonly Option<bool> _all = new("--all") { Description = "List every shard, node and command." };
    private readonly Option<string?> _user = new("--user") { Description = "The user to log in as.", HelpName = "name" };
    private readonly Option<string?> _passwordFile = new("--password-file")
    {
        Description = "A file with the password. The default is $REDISCLI_AUTH.",
        HelpName = "file",
    };
    private readonly Option<string?> _dataDir = DirectoryEntrance.CreateOption("an address and a login");
    private readonly Command _command;
    private readonly TlsOptions _tls;

    private StatusCommand()
    {
        _command = new(Name, "Show the cluster and its problems. Exit code: 0 healthy, 1 degraded, 2 down, 3 unknown.")
        {
            _address,
            _json,
            _all,
            _user,
            _passwordFile,
            _dataDir,
        };
        _tls = new TlsOptions(_command);
        _command.SetAction(async (parsed, _) =>
        {
            try
            {
                return await RunAsync(parsed).ConfigureAwait(false);
            }
            catch (Exception failure)
            {
                // Catch every exception, because the command-line parser would turn it into exit code 1, which means that the cluster is degraded.
                await Console.Error.WriteLineAsync(failure.Message).ConfigureAwait(false);
                return Unknown;
            }
        });
    }

    /// <summary>Creates the <c>akkakv status</c> command.</summary>
    public static Command Create() => new StatusCommand()._command;

    private async Task<int> RunAsync(ParseResult parsed)
    {
        var json = await (parsed.GetValue(_dataDir) is { } path ? FetchAsMemberAsync(parsed, path) : FetchAsync(parsed)).ConfigureAwait(false);
        var status = StatusJson.TryRead(json) ?? throw new AdminException("The answer is not the status of an AkkaKv process. Check the address");
        var width = Console.IsOutputRedirected || Console.WindowWidth < WidthMin ? DefaultWidth : Console.WindowWidth;
        Console.WriteLine(parsed.GetValue(_json) ? json : new ClusterStatusFormatter(status, parsed.GetValue(_all), width).Write());
        return (int)status.Health;
    }

    private async Task<string> FetchAsMemberAsync(ParseResult parsed, string path)
    {
        if (parsed.GetResult(_address) is { Tokens.Count: > 0 } || (parsed.GetValue(_user) ?? parsed.GetValue(_passwordFile)) is not null)
        {
            throw new AdminException($"{_dataDir.Name} gives the address and the login. Leave ADDRESS, {_user.Name} and {_passwordFile.Name} out");
        }

        var directory = DirectoryEntrance.Open(path);
        using var session = new AdminSession(tls: null, login: [], isDryRun: false, TextWriter.Null) { Entrance = directory };
        return await new MachineChoice(session, directory.Machines).FetchStatusAsync().ConfigureAwait(false);
    }

    private async Task<string> FetchAsync(ParseResult parsed)
    {
        var text = parsed.GetValue(_address)!;
        if (parsed.GetResult(_address) is not { Tokens.Count: > 0 } && OwnServerAddress.FindForStatus(ServerAddress.Default.Endpoint.Port) is { } own)
        {
            text = own.ToString();
        }

        var url = Uri.TryCreate(text, UriKind.Absolute, out var uri) && uri is { Scheme: "http" or "https", UserInfo: "" } ? uri : null;
        var address = url is not null ? new ServerAddress(new HostPort(url.IdnHost, url.Port))
            : ServerAddress.TryParse(text, out var given) ? given
            : throw new AdminException($"ADDRESS: expected {ServerAddress.Forms}, or an HTTP URL without a login");
        if (_tls.Load(parsed, address, out var tls) is { } problem)
        {
            throw new AdminException(problem);
        }

        if (tls is null && _tls.HasCertificate(parsed))
        {
            throw new AdminException("TLS needs --ca-file");
        }

        var login = address.CreateLogin(parsed.GetValue(_user), SourceOrTargetServerOptions.ReadSecret(parsed, _passwordFile));
        var endpoint = url is null ? await ClosedRouter.AvoidAsync(address.Endpoint, tls).ConfigureAwait(false) : address.Endpoint;
        return await new StatusClient(tls, login).FetchAsync(endpoint, url).ConfigureAwait(false);
    }
}
