using AkkaKv.Commands.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Execution;

/// <summary>A request for the successor of this server, from a client that took this one for the master still. Its answer comes back through <see cref="Host.HostEvents.EndLateRequest"/>.</summary>
public sealed class LateRequest
{
    private readonly CancellationTokenSource _unwanted = new();
    private readonly List<string[]> _introduction = [];

    internal LateRequest(ClientSession session, in Arguments request)
    {
        Session = session;
        if (session.Reply.RespVersion == 3)
        {
            _introduction.Add(["HELLO", "3"]);
        }

        if (session.DatabaseIndex > 0)
        {
            _introduction.Add(["SELECT", $"{session.DatabaseIndex}"]);
        }

        if (session.Transaction is { } transaction)
        {
            RequestWriter.Write(Request, "MULTI");
            foreach (QueuedCommand queued in transaction.Commands)
            {
                RequestWriter.Write(Request, queued.Arguments.View);
            }

            Preliminaries = 1 + transaction.Commands.Count;
        }

        RequestWriter.Write(Request, request);
    }

    /// <summary>Makes a connection what the client's own one is. All of it must be accepted before the request is sent.</summary>
    public IReadOnlyList<string[]> Introduction => _introduction;

    /// <summary>The request, behind the transaction that it ends.</summary>
    public OutputBuffer Request { get; } = new();

    /// <summary>How many replies come before the one that the client waits for.</summary>
    public int Preliminaries { get; }

    /// <summary>The client has gone: what the successor has not executed yet is not to be executed.</summary>
    public CancellationToken Unwanted => _unwanted.Token;

    internal ClientSession Session { get; }

    /// <summary>What the request does to data, with its transaction.</summary>
    internal RequestEffects Effects { get; init; }

    internal void GiveUp() => _unwanted.Cancel();
}
