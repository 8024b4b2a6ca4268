using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.Statistics;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Clients;

/// <summary>
/// Closes client connections when the command engine decides to. The code that owns the socket then calls <see cref="CommandEngine.Disconnect"/>.
/// </summary>
/// <remarks>A client that closes its sending side before it has read a long reply still gets all of it. Redis drops what it has not sent.</remarks>
public sealed class ClientSessionCloser
{
    private readonly ServerSettings _settings;
    private readonly SessionRegistry _sessions;
    private readonly RouterReconnectHistory _routers;
    private readonly ServerStatistics _statistics;
    private readonly BlockedSessions _waiting;

    internal ClientSessionCloser(
        ServerSettings settings, SessionRegistry sessions, RouterReconnectHistory routers, ServerStatistics statistics, BlockedSessions waiting)
    {
        _settings = settings;
        _sessions = sessions;
        _routers = routers;
        _statistics = statistics;
        _waiting = waiting;
    }

    /// <summary>
    /// Handles a client that has closed its sending side of the connection. If it is blocked waiting for other clients, the connection is aborted, as in Redis;
    /// otherwise the client may still read its replies.
    /// </summary>
    public void HandleHalfClose(ClientSession session)
    {
        if (session.Blocked is BlockedOnBackgroundJob job)
        {
            job.HandleHalfClose();
        }
        else if (session.Blocked is BlockedOnRound or not (null or BlockedOnDisk or QueuedForResume))
        {
            Abort(session, "its client has hung up");
        }
    }

    /// <summary>
    /// Lets no client get another reply, because the node stops and discards the running request's writes. The connections stay until then, since that request
    /// still uses its buffers.
    /// </summary>
    public void SilenceAll()
    {
        foreach (ClientSession session in _sessions.InAnyOrder)
        {
            if (session.Kind == SessionKind.Normal)
            {
                session.IsClosing = session.Reply.Muted = true;
                _waiting.Remove(session);
                session.Output.Clear();
            }
        }
    }

    /// <summary>Closes a connection after its output is sent. Further requests are not executed.</summary>
    internal void Close(ClientSession session, string reason)
    {
        if (session.IsClosing)
        {
            return;
        }

        session.IsClosing = true;
        _waiting.Remove(session);
        session.Host.Close(reason);
    }

    /// <summary>Closes a connection at once and drops its unsent output.</summary>
    internal void Abort(ClientSession session, string reason)
    {
        if (session.IsClosing)
        {
            return;
        }

        session.IsClosing = session.IsDisconnected = true;
        _waiting.Remove(session);
        session.Output.Clear();
        session.Host.Abort(reason);
    }

    /// <summary>
    /// Closes a connection like <see cref="Abort"/>. If the client came through a router, the router is told that the close is deliberate, so that it does not
    /// reconnect on the client's behalf.
    /// </summary>
    internal void AbortWithoutReconnect(ClientSession session, string reason)
    {
        _routers.RecordDeliberateClose(session);
        Abort(session, reason);
    }

    /// <summary>Closes the connections of clients that have been idle for longer than <c>timeout</c>. A router does that for its own clients.</summary>
    internal void CloseIdleClients(long nowMs)
    {
        if (_settings.IdleTimeoutSeconds == 0)
        {
            return;
        }

        List<ClientSession>? idle = null;
        foreach (ClientSession session in _sessions.InAnyOrder)
        {
            if (session.Kind == SessionKind.Normal && session.Blocked is null && session.Router is null && !session.IsSubscribed && !session.IsMember
                && nowMs - session.LastInteractionMs > _settings.IdleTimeoutSeconds * 1000L)
            {
                (idle ??= []).Add(session);
            }
        }

        idle?.ForEach(session => Abort(session, "idle for longer than 'timeout'"));
    }

    /// <summary>Gives an error to the clients that wait to pop or claim something. Each would otherwise write as soon as its key is filled.</summary>
    internal void RefuseBlockedWriters(ReadOnlySpan<byte> error)
    {
        for (LinkedListNode<ClientSession>? node = _waiting.First, next; node is not null; node = next)
        {
            next = node.Next;
            if (node.Value is { Blocked: BlockedOnKeys wait } session && wait.Row.Has(CommandFlags.Write))
            {
                session.Reply.Error(error);
                _statistics.RecordError(session.Reply.LastErrorCode);
                _waiting.Finish(session);
            }
        }
    }

    /// <summary>
    /// Disconnects blocked clients after a demotion, so that they look for the new master. Redis sends an error first, but that terminates workers that would
    /// survive a lost connection. A router gets the error, which shows that nothing was executed, and retries on the new master.
    /// </summary>
    internal void DisconnectBlocked()
    {
        for (LinkedListNode<ClientSession>? node = _waiting.First, next; node is not null; node = next)
        {
            next = node.Next;
            ClientSession session = node.Value;
            if (session.Blocked is HeldBackRequest or BlockedOnForwardedRequest or BlockedOnDisk { IsAboutData: false })
            {
                continue;
            }

            if (!session.IsRouted || session.Blocked is BlockedOnDisk)
            {
                Close(session, "its command was blocked when the server became a replica");
                continue;
            }

            session.Reply.Error("UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)"u8, ErrorKind.NotMaster);
            _statistics.RecordError(session.Reply.LastErrorCode);
            _waiting.Finish(session);
        }
    }
}
