using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Clients;

/// <summary>
/// Forwards requests that reach a former master after a planned handover to the new master. Each client gets its reply and is then disconnected, after which
/// its library finds the new master. Without forwarding these requests would fail, and job queues would lose jobs because client libraries do not retry them.
/// </summary>
internal sealed class NewMasterForwarder(IServerControl server, IReplicationControl replication, BlockedSessions waiting, ClientSessionCloser closer)
{
    private long _untilMs;

    /// <summary>Whether this former master is forwarding requests to the new master, which clients may not know about yet.</summary>
    public bool IsForwarding { get; private set; }

    /// <summary>The number of clients that wait for the new master's reply to a forwarded request.</summary>
    public int Waiting { get; private set; }

    /// <summary>Starts forwarding requests to the new master, after it has taken over.</summary>
    public void Begin(long untilMs) => (IsForwarding, _untilMs) = (server.CanForwardToSuccessor, untilMs);

    /// <summary>Stops forwarding requests to the new master when the forwarding period ends or this node becomes a master again.</summary>
    public void Cron(long nowMs) => IsForwarding &= nowMs < _untilMs && replication.IsReplica;

    /// <summary>
    /// Whether a client's command can be forwarded to the new master. Blocking commands cannot, because the result might arrive after the client has
    /// disconnected. EVALSHA cannot, because the new master may lack the script.
    /// </summary>
    public bool CanForward(ClientSession session, CommandRow row) =>
        !row.Has(CommandFlags.Blocking) && row.Name is not ("evalsha" or "evalsha_ro") && CanForward(session);

    /// <summary>
    /// Whether a client's requests can be forwarded to the new master. The client's connection must have no state that the new master would need. The client
    /// must have all ACL permissions, because the request runs on the new master as this node's user, and a script's commands are checked only there. Clients
    /// whose library retries by itself are excluded.
    /// </summary>
    public bool CanForward(ClientSession session) =>
        IsForwarding && (session.Account is null or { HasAllPermissions: true }) && !RetryingClientLibraries.Has(session.LibraryName)
        && session is
        {
            Kind: SessionKind.Normal, DetectsRoleChanges: false, Import: null, IsSubscribed: false, IsMonitor: false, Tracking: null,
            ReplyMode: ReplyMode.On, Watched.Count: 0
        };

    /// <summary>Disconnects a client whose request cannot be forwarded, which makes it look for the new master.</summary>
    public ExecutionResult Disconnect(ClientSession session)
    {
        closer.Close(session, "the server is a master no longer");
        return ExecutionResult.Close;
    }

    /// <summary>Forwards a request to the new master, and blocks its client until the reply arrives.</summary>
    public void Forward(ClientSession session, in RequestArguments request)
    {
        RequestRetrySafety effects = RetrySafeCommands.EffectsOf(session.LastCommand!, request, isInTransaction: false);
        foreach (QueuedCommand queued in session.Transaction?.Commands ?? [])
        {
            effects |= RetrySafeCommands.EffectsOf(queued.Row, queued.Arguments.View, isInTransaction: true);
        }

        var late = new ForwardedClientRequest(session, request) { Effects = effects };
        Waiting++;
        waiting.Block(session, new BlockedOnForwardedRequest(late) { DeadlineMs = long.MaxValue });
        server.ForwardToSuccessor(late);
    }

    /// <summary>Completes a forwarded request, with the new master's reply or without one.</summary>
    /// <param name="late">The request that was forwarded to the new master.</param>
    /// <param name="reply">The new master's reply; empty if there is none.</param>
    /// <param name="wasSent">Whether the request was sent, so that the new master may have executed it.</param>
    public void End(ForwardedClientRequest late, ReadOnlySpan<byte> reply, bool wasSent)
    {
        Waiting--;
        ClientSession session = late.Session;
        if (session.Blocked is not BlockedOnForwardedRequest wait || wait.Request != late)
        {
            return;
        }

        // Do not pass a NOPERM or NOAUTH from the new master on to the client. This node has already checked the client's permissions, so the error is about
        // this node's own login.
        if (!reply.IsEmpty && !reply.StartsWith("-NOPERM"u8) && !reply.StartsWith("-NOAUTH"u8))
        {
            session.Output.Write(reply);
            if (session.Host.HasMoreInput)
            {
                // Keep the connection open: the client has already sent more requests, which a disconnect would lose.
                (session.IsFromFormerTerm, session.Transaction) = (true, null);
                waiting.Finish(session);
                return;
            }
        }
        else if (reply.IsEmpty && wasSent && late.Effects == RequestRetrySafety.Unrepeatable)
        {
            session.Reply.Error(
                "UNKNOWNOUTCOME The master has changed and did not answer; the command may or may not have been executed"u8, ErrorKind.UnknownOutcome);
        }

        closer.Close(session, "the server is a master no longer");
    }
}
