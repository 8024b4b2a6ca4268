using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Sessions;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Search;

/// <summary>
/// Handles search commands in a replication stream or AOF that are not in the command table. Redis 8 writes all of them with a leading underscore. An
/// unsupported one is skipped as a lost write, because an unknown command would discard the other writes of its transaction.
/// </summary>
public sealed class ReplicatedSearchCommands
{
    internal const string NotServed = "The command is not served";

    private readonly CommandEngine _engine;

    internal ReplicatedSearchCommands(CommandEngine engine) => _engine = engine;

    /// <summary>Whether a command name belongs to a search module.</summary>
    public static bool IsCommand(ReadOnlySpan<byte> name) => name is [(byte)'_', .. var rest] ? HasPrefix(rest) : HasPrefix(name);

    /// <summary>Whether a search command changes keys, as FT.SUGADD does, and not definitions.</summary>
    public static bool HasKeys(ReadOnlySpan<byte> name) => CommandTable.Default.Find(name) is { Keys.Count: > 0 };

    /// <summary>
    /// Builds the log message for a replicated search command that this server has skipped. The message names the index, alias, dictionary or key that the
    /// command refers to.
    /// </summary>
    internal static string DescribeSkippedCommand(in RequestArguments command, string reason) =>
        $"The search command {IncompatibleKey.Quote(command[0])} for {IncompatibleKey.Quote(command.Count > 1 ? command[1] : [])} is left out: "
            + $"{reason.ReplaceLineEndings(" ")}";

    internal ExecutionResult Dispatch(ClientSession session, in RequestArguments request, long nowMs)
    {
        if (request[0] is [(byte)'_', .. var name] && session.Commands.Find(name) is not null)
        {
            byte[][] words = [name.ToArray(), .. request.From(1).ToList()];
            return _engine.Dispatcher.Dispatch(session, new OwnedRequestArguments(words).View, nowMs);
        }

        _engine.LostWrites.Report(DescribeSkippedCommand(request, NotServed));
        return ExecutionResult.Continue;
    }

    private static bool HasPrefix(ReadOnlySpan<byte> name) => name.Length > 3 && Ascii.EqualsIgnoreCase(name[..3], "FT."u8);
}
