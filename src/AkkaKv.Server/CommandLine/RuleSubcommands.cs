using System.CommandLine;
using System.CommandLine.Parsing;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;

namespace AkkaKv.Server.CommandLine;

/// <summary>The subcommands of a command that changes rules of a cluster or a single server. Each sends at most one change, and then shows the rules.</summary>
/// <param name="parent">The command.</param>
/// <param name="list">Shows the rules of a server.</param>
internal sealed class RuleSubcommands(Command parent, Func<AdminSession, HostPort, Task> list)
{
    private readonly ClusterEntryOptions _entry =
        new(parent, "The address of any running machine of akkakv start, or of a router, a master or a single server.");

    /// <summary>Adds a subcommand.</summary>
    /// <param name="command">The subcommand.</param>
    /// <param name="readRequest">Makes the request, which may be sent again after a failover; null if the subcommand changes nothing.</param>
    /// <param name="findProblem">Says what is wrong with the subcommand's own options.</param>
    /// <param name="check">Throws if the request makes no sense at a server. It is not asked again once the request may have had its effect.</param>
    public void Add(
        Command command, Func<CommandResult, string[]>? readRequest = null, Func<CommandResult, string?>? findProblem = null,
        Func<CommandResult, AdminSession, HostPort, Task>? check = null)
    {
        parent.Add(command);
        command.Validators.Add(result =>
        {
            if ((_entry.FindProblem(result) ?? (_entry.NamesEntry(result) ? findProblem?.Invoke(result) : "--at or --data-dir is required")) is { } problem)
            {
                result.AddError(problem);
            }
        });
        command.SetAction(async (parsed, _) =>
        {
            try
            {
                return await RunAsync(parsed, readRequest?.Invoke(parsed.CommandResult), check).ConfigureAwait(false);
            }
            catch (AdminException failure)
            {
                await Console.Error.WriteLineAsync(failure.Message).ConfigureAwait(false);
                return ExitCodes.Failed;
            }
        });
    }

    /// <summary>A keyword and a value for each use of an option.</summary>
    public static IEnumerable<string> WordsOf(CommandResult result, Option option, string keyword) =>
        (result.GetResult(option)?.Tokens ?? []).SelectMany(IEnumerable<string> (token) => [keyword, token.Value]);

    private static async Task<HostPort> FindMasterAsync(AdminSession session, IMachineEntrance entrance)
    {
        HostPort node = await new MachineChoice(session, entrance.Machines).FindDataNodeAsync().ConfigureAwait(false);
        List<ClusterNodesEntry> nodes = await ClusterNodesEntry.AskAsync(session, node).ConfigureAwait(false);
        return nodes.Find(one => one is { SlotCount: > 0, IsDown: false })?.Address
            ?? throw new AdminException($"{node} knows no master that is up.") { IsTransient = true };
    }

    private async Task<int> RunAsync(ParseResult parsed, string[]? request, Func<CommandResult, AdminSession, HostPort, Task>? check)
    {
        using AdminSession? session = await _entry.OpenAsync(parsed, argument: null).ConfigureAwait(false);
        if (session is null)
        {
            return ExitCodes.WrongConfiguration;
        }

        bool isChecked = false;
        await session.RepeatThroughFailoverAsync(async () =>
        {
            HostPort server = session.Entrance is { } entrance
                ? await FindMasterAsync(session, entrance).ConfigureAwait(false)
                : _entry.ReadAt(parsed)!.Endpoint;
            if (check is not null && !isChecked)
            {
                await check(parsed.CommandResult, session, server).ConfigureAwait(false);
                isChecked = true;
            }

            if (request is not null && session.MayChange())
            {
                await session.CallAsync(server, request).ConfigureAwait(false);
            }

            await list(session, server).ConfigureAwait(false);
        }).ConfigureAwait(false);
        return ExitCodes.Ok;
    }
}
