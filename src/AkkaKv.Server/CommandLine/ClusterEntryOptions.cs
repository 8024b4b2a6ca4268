using System.CommandLine;
using System.CommandLine.Parsing;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;

namespace AkkaKv.Server.CommandLine;

/// <summary>The options that say where <c>akkakv cluster</c>, <c>protect</c> or <c>feed</c> enters the cluster, and as whom.</summary>
internal sealed class ClusterEntryOptions
{
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Say what would happen, and change nothing.", Recursive = true };
    private readonly Option<string?> _user = new("--user") { Description = "The user to log in as.", Recursive = true };
    private readonly Option<string?> _dataDir = DirectoryEntrance.CreateOption("an address and a login");
    private readonly Option<string?> _at = new("--at")
    {
        Description = "The address of any running machine of akkakv start, through which the others are reached.",
        HelpName = "host",
        Recursive = true,
    };

    private readonly TlsOptions _tls;

    /// <summary>Adds the options to a command and its subcommands.</summary>
    /// <param name="command">The command.</param>
    /// <param name="atDescription">The help of <c>--at</c>, if the command takes more than machines.</param>
    public ClusterEntryOptions(Command command, string? atDescription = null)
    {
        _at.Description = atDescription ?? _at.Description;
        Array.ForEach<Option>([_dryRun, _user, _dataDir, _at], command.Add);
        _tls = new TlsOptions(command);
    }

    /// <summary>Whether the session has entered at another machine than the given one, which then is not the subject of the command.</summary>
    public bool HasAvoidedRouter { get; private set; }

    /// <summary>Whether <c>--at</c> or <c>--data-dir</c> is given, so that no argument has to be an address.</summary>
    public bool NamesEntry(CommandResult result) => result.GetResult(_at) is not null || result.GetResult(_dataDir) is not null;

    /// <summary>What is wrong with the options; null if nothing is.</summary>
    public string? FindProblem(CommandResult result) =>
        result.GetResult(_dataDir) is not null && (result.GetResult(_at) ?? result.GetResult(_user)) is not null
            ? $"{_dataDir.Name} gives the address and the login. Leave {_at.Name} and {_user.Name} out"
            : result.GetResult(_at) is { Tokens: [var token] } && !ServerAddress.TryParse(token.Value, out _) ? $"{_at.Name}: expected {ServerAddress.Forms}"
            : null;

    /// <summary>The address of <c>--at</c>; null if it is not given.</summary>
    public ServerAddress? ReadAt(ParseResult parsed) => parsed.GetValue(_at) is { } text && ServerAddress.TryParse(text, out var address) ? address : null;

    /// <summary>Opens the command's session. Returns null if a file is unusable, after printing why.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="argument">The address among the command's arguments; null only if <see cref="NamesEntry"/> holds.</param>
    /// <exception cref="AdminException">A machine's router refuses the user.</exception>
    public async Task<AdminSession?> OpenAsync(ParseResult parsed, ServerAddress? argument)
    {
        bool isDryRun = parsed.GetValue(_dryRun);
        if (parsed.GetValue(_dataDir) is { } path)
        {
            return TryOpenDirectory(path) is { } directory ? new AdminSession(tls: null, login: [], isDryRun, Console.Out) { Entrance = directory } : null;
        }

        ServerAddress address = ReadAt(parsed) ?? argument!;
        if (!_tls.TryLoad(parsed, address, out TlsContext? tls))
        {
            return null;
        }

        string[] login = address.CreateLogin(parsed.GetValue(_user));
        HostPort router = await ClosedRouter.AvoidAsync(address.Endpoint, tls).ConfigureAwait(false);
        HasAvoidedRouter = router != address.Endpoint;
        RouterEntrance? entrance = await RouterEntrance.TryOpenAsync(router, tls, login).ConfigureAwait(false);
        return new AdminSession(tls, login, isDryRun, Console.Out) { Entrance = entrance };
    }

    private static DirectoryEntrance? TryOpenDirectory(string path)
    {
        try
        {
            return DirectoryEntrance.Open(path);
        }
        catch (AdminException failure)
        {
            Console.Error.WriteLine(failure.Message);
            return null;
        }
    }
}
