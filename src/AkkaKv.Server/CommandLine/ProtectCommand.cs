using System.CommandLine;
using System.CommandLine.Parsing;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;

namespace AkkaKv.Server.CommandLine;

/// <summary><c>akkakv protect …</c>: protects key prefixes and databases from eviction, in a cluster or at a single server.</summary>
internal sealed class ProtectCommand
{
    private readonly Command _command = new(
        "protect", $"Protect key prefixes and databases from eviction. A password is read from {ServerAddress.PasswordVariable}.");
    private readonly Option<string[]> _prefixes = new("--prefix") { Description = "The beginning of keys, as in queue:. Repeat it for several." };
    private readonly Option<string[]> _databases = new("--db") { Description = "The number of a database. Repeat it for several.", HelpName = "number" };
    private readonly ClusterEntryOptions _entry;

    private ProtectCommand()
    {
        _entry = new ClusterEntryOptions(_command, "The address of any running machine of akkakv start, or of a router, a master or a single server.");
        Add(new("list", "Show what is protected."), subcommand: null);
        Add(new("add", "Never evict these keys. They still expire.") { _prefixes, _databases }, "PROTECT");
        Add(new("remove", "Let these keys be evicted again.") { _prefixes, _databases }, "UNPROTECT");
    }

    /// <summary>Creates the <c>akkakv protect</c> command.</summary>
    public static Command Create() => new ProtectCommand()._command;

    private static async Task<HostPort> FindMasterAsync(AdminSession session, IMachineEntrance entrance)
    {
        HostPort node = await new MachineChoice(session, entrance.Machines).FindDataNodeAsync().ConfigureAwait(false);
        List<ClusterNodesEntry> nodes = await ClusterNodesEntry.AskAsync(session, node).ConfigureAwait(false);
        return nodes.Find(one => one is { SlotCount: > 0, IsDown: false })?.Address
            ?? throw new AdminException($"{node} knows no master that is up.") { IsTransient = true };
    }

    private static async Task ListAsync(AdminSession session, HostPort server)
    {
        RespValue rules = await session.CallAsync(server, "EVICTION", "LIST").ConfigureAwait(false);
        IEnumerable<string> lines = rules[1].Items.Select(prefix => $"Keys that begin with '{prefix.Text}' are protected from eviction.")
            .Concat(rules[3].Items.Select(database => $"Database {database.Integer} is protected from eviction."));
        foreach (string line in lines.DefaultIfEmpty("Nothing is protected from eviction."))
        {
            session.Say(line);
        }
    }

    private void Add(Command command, string? subcommand)
    {
        _command.Add(command);
        command.Validators.Add(result =>
        {
            if ((_entry.FindProblem(result) ?? FindProblem(result, needsRules: subcommand is not null)) is { } problem)
            {
                result.AddError(problem);
            }
        });
        command.SetAction(async (parsed, _) =>
        {
            try
            {
                return await RunAsync(parsed, subcommand).ConfigureAwait(false);
            }
            catch (AdminException failure)
            {
                await Console.Error.WriteLineAsync(failure.Message).ConfigureAwait(false);
                return ExitCodes.Failed;
            }
        });
    }

    private async Task<int> RunAsync(ParseResult parsed, string? subcommand)
    {
        using AdminSession? session = await _entry.OpenAsync(parsed, argument: null).ConfigureAwait(false);
        if (session is null)
        {
            return ExitCodes.WrongConfiguration;
        }

        await session.RepeatThroughFailoverAsync(async () =>
        {
            HostPort server = session.Entrance is { } entrance
                ? await FindMasterAsync(session, entrance).ConfigureAwait(false)
                : _entry.ReadAt(parsed)!.Endpoint;
            if (subcommand is not null && session.MayChange())
            {
                await session.CallAsync(server, ["EVICTION", subcommand, .. ReadRules(parsed.CommandResult)]).ConfigureAwait(false);
            }

            await ListAsync(session, server).ConfigureAwait(false);
        }).ConfigureAwait(false);
        return ExitCodes.Ok;
    }

    private string[] ReadRules(CommandResult result) =>
    [
        .. (result.GetResult(_prefixes)?.Tokens ?? []).SelectMany(IEnumerable<string> (token) => ["PREFIX", token.Value]),
        .. (result.GetResult(_databases)?.Tokens ?? []).SelectMany(IEnumerable<string> (token) => ["DB", token.Value]),
    ];

    private string? FindProblem(CommandResult result, bool needsRules) => !_entry.NamesEntry(result) ? "--at or --data-dir is required"
        : needsRules && ReadRules(result).Length == 0 ? $"{_prefixes.Name} or {_databases.Name} is required"
        : EvictionProtection.Parse(ReadRules(result), out _);
}
