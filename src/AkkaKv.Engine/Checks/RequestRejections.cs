using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.Statistics;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Checks;

/// <summary>
/// Redis's error replies for rejected requests. Each rejection counts as an error and marks an open transaction as failed, so that EXEC discards it.
/// </summary>
internal sealed class RequestRejections(ServerSettings settings, ShardScope scope, ServerStatistics statistics, WatchedKeys watchedKeys)
{
    /// <summary>Rejects a request whose command is unknown or not served.</summary>
    public ExecutionResult Unknown(ClientSession session, in RequestArguments request)
    {
        if (HttpRequestDetector.IsHttpLine(request[0]))
        {
            session.IsClosing = true;
            return ExecutionResult.Close;
        }

        var arguments = new StringBuilder();
        for (int i = 1; i < request.Count && arguments.Length < CommonErrorReplies.ShownMax; i++)
        {
            string shown = CommonErrorReplies.Shown(request[i], CommonErrorReplies.ShownMax - arguments.Length);
            arguments.Append('\'').Append(shown).Append("' ");
        }

        string error = $"ERR unknown command '{CommonErrorReplies.Shown(request[0])}'";
        return Reject(session, null, request.Count == 1 && settings.RepliesAsRedis8 ? error : $"{error}, with args beginning with: {arguments}");
    }

    /// <summary>Rejects a request whose subcommand is unknown.</summary>
    public ExecutionResult UnknownSubcommand(ClientSession session, in RequestArguments request)
    {
        return Reject(session, null, $"ERR unknown subcommand '{CommonErrorReplies.Shown(request[1])}'. Try {CommonErrorReplies.Container(request)} HELP.");
    }

    /// <summary>Rejects a request with the wrong number of arguments.</summary>
    public ExecutionResult WrongArgumentCount(ClientSession session, CommandRow row) =>
        Reject(session, row, $"ERR wrong number of arguments for '{row.FullName}' command");

    /// <summary>Rejects a request with the given <paramref name="error"/>.</summary>
    public ExecutionResult Reject(ClientSession session, CommandRow? row, ReadOnlySpan<byte> error) => Reject(session, row, error, RefusalKinds.Of(error));

    /// <summary>Rejects a request with an error that is not one of the <see cref="RefusalKinds"/>.</summary>
    public ExecutionResult Reject(ClientSession session, CommandRow? row, ReadOnlySpan<byte> error, ErrorKind kind)
    {
        if (row is not null)
        {
            statistics.RecordRejected(row);
        }

        if (session.Link is { KeepsOrder: true } link)
        {
            link.IsHalted |= kind.HaltsLink();
        }

        if (session.Transaction is { } transaction)
        {
            transaction.IsBroken = true;
        }

        if (row == KnownCommands.Exec)
        {
            // A rejected EXEC discards its transaction, and replies EXECABORT even if none was open.
            session.Transaction = null;
            watchedKeys.Unwatch(session);
            if (scope.Cluster is null ? error.StartsWith("REDIRECT "u8) : SlotOwnershipCheck.IsRedirection(error))
            {
                session.Reply.Error(error, kind);
            }
            else
            {
                // Like Redis, drop the generic ERR prefix from an error that is quoted inside an EXECABORT error.
                ReadOnlySpan<byte> reason = error.StartsWith("ERR "u8) ? error["ERR ".Length..] : error;
                session.Reply.Error(
                    "EXECABORT Transaction discarded because of: " + Encoding.Latin1.GetString(reason),
                    kind == ErrorKind.NotExecuted ? ErrorKind.Aborted : kind);
            }
        }
        else
        {
            session.Reply.Error(error, kind);
        }

        // A preceding CLIENT CACHING applies to one command only. Reset it even though this command was rejected, so that it does not carry over to the next
        // command.
        if (session is { Transaction: null, Tracking: { } tracking } && row?.Parent?.Name != "client")
        {
            tracking.IsCachingGiven = false;
        }

        statistics.RecordError(session.Reply.LastErrorCode);
        return ExecutionResult.Continue;
    }

    private ExecutionResult Reject(ClientSession session, CommandRow? row, string error) => Reject(session, row, Encoding.Latin1.GetBytes(error));
}
