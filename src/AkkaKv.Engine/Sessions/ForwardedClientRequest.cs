using AkkaKv.Protocol;

namespace AkkaKv.Engine.Sessions;

/// <summary>
/// A request forwarded to the new master for a client that still treats this server as the master. The reply comes back through
/// <c>EngineHostEventHandler.CompleteForwardedRequest</c>.
/// </summary>
public sealed class ForwardedClientRequest
{
    private readonly CancellationTokenSource _cancellation = new();
    private readonly List<string[]> _setupCommands = [];

    internal ForwardedClientRequest(ClientSession session, in RequestArguments request)
    {
        Session = session;
        if (session.Reply.RespVersion == 3)
        {
            _setupCommands.Add(["HELLO", "3"]);
        }

        if (session.DatabaseIndex > 0)
        {
            _setupCommands.Add(["SELECT", $"{session.DatabaseIndex}"]);
        }

        if (session.Transaction is { } transaction)
        {
            RequestWriter.Write(Request, "MULTI");
            foreach (QueuedCommand queued in transaction.Commands)
            {
                RequestWriter.Write(Request, queued.Arguments.View);
            }

            PrecedingReplyCount = 1 + transaction.Commands.Count;
        }

        RequestWriter.Write(Request, request);
    }

    /// <summary>The commands that give the forwarding connection the client's protocol and database. All must succeed before the request is sent.</summary>
    public IReadOnlyList<string[]> SetupCommands => _setupCommands;

    /// <summary>The client's request, encoded in RESP. An EXEC is preceded by the commands of its transaction.</summary>
    public OutputBuffer Request { get; } = new();

    /// <summary>The number of replies on the forwarding connection that come before the reply to the client's request.</summary>
    public int PrecedingReplyCount { get; }

    /// <summary>Cancelled when the client disconnects. The request must not be started after that.</summary>
    public CancellationToken Cancelled => _cancellation.Token;

    internal ClientSession Session { get; }

    /// <summary>How the forwarded request, including its transaction if any, affects data, which determines whether it is safe to retry.</summary>
    internal RequestRetrySafety Effects { get; init; }

    internal void GiveUp() => _cancellation.Cancel();
}
