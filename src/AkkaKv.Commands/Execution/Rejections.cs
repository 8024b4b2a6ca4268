using System.Text;
using AkkaKv.Commands.Cluster;
using AkkaKv.Commands.Sessions;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Execution;

/// <summary>
/// The answers to requests that do not run, in Redis's words. Each breaks an open transaction, which EXEC then discards, and is counted as an error.
/// </summary>
internal sealed class Rejections(CommandEngine engine)
{
    /// <summary>There is no such command, or it is not served.</summary>
    public ExecutionResult Unknown(ClientSession session, in Arguments request)
    {
        if (WebRequest.Begins(request[0]))
        {
            session.IsClosing = true;
            return ExecutionResult.Close;
        }

        var arguments = new StringBuilder();
        for (int i = 1; i < request.Count && arguments.Length < ErrorText.ShownMax; i++)
        {
            string shown = ErrorText.Shown(request[i], ErrorText.ShownMax - arguments.Length);
            arguments.Append('\'').Append(shown).Append("' ");
        }

        string error = $"ERR unknown command '{ErrorText.Shown(request[0])}'";
        return Reject(session, null, request.Count == 1 && engine.Settings.RepliesAsRedis8 ? error : $"{error}, with args beginning with: {arguments}");
    }

    /// <summary>The command has no such subcommand.</summary>
    public ExecutionResult UnknownSubcommand(ClientSession session, in Arguments request)
    {
        return Reject(session, null, $"ERR unknown subcommand '{ErrorText.Shown(request[1])}'. Try {ErrorText.Container(request)} HELP.");
    }

    /// <summary>The arity does not allow so many arguments.</summary>
    public ExecutionResult WrongArgumentCount(ClientSession session, CommandRow row) =>
        Reject(session, row, $"ERR wrong number of arguments for '{row.FullName}' command");

    /// <summary>The command may not run now, for the reason that <paramref name="error"/> gives.</summary>
    public ExecutionResult Reject(ClientSession session, CommandRow? row, ReadOnlySpan<byte> error)
    {
        if (row is not null)
        {
            engine.Statistics.RecordRejected(row);
        }

        if (session.Transaction is { } transaction)
        {
            transaction.IsBroken = true;
        }

        if (row == engine.ExecRow)
        {
            // Whatever keeps EXEC from running ends its transaction; it says so even where there was none.
            session.Transaction = null;
            engine.WatchedKeys.Unwatch(session);
            if (engine.Cluster is null ? error.StartsWith("REDIRECT "u8) : SlotCheck.IsRedirection(error))
            {
                session.Reply.Error(error);
            }
            else
            {
                // Redis adds the general code only to errors that stand alone.
                ReadOnlySpan<byte> reason = error.StartsWith("ERR "u8) ? error["ERR ".Length..] : error;
                session.Reply.Error("EXECABORT Transaction discarded because of: " + Encoding.Latin1.GetString(reason));
            }
        }
        else
        {
            session.Reply.Error(error);
        }

        // CLIENT CACHING was meant for this command, and must not decide about the next.
        if (session is { Transaction: null, Tracking: { } tracking } && row?.Parent?.Name != "client")
        {
            tracking.IsCachingGiven = false;
        }

        engine.Statistics.RecordError(session.Reply.LastErrorCode);
        return ExecutionResult.Continue;
    }

    private ExecutionResult Reject(ClientSession session, CommandRow? row, string error) => Reject(session, row, Encoding.Latin1.GetBytes(error));
}
