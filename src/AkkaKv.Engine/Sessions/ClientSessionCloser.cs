namespace AkkaKv.Engine.Sessions;

/// <summary>
/// Closes client connections when the command engine decides to. The code that owns the socket then calls <see cref="CommandEngine.Disconnect"/>.
/// </summary>
/// <remarks>A client that closes its sending side before it has read a long reply still gets all of it. Redis drops what it has not sent.</remarks>
public sealed class ClientSessionCloser(CommandEngine engine)
{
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
        else if (session.Blocked is CrossShard.BlockedOnShards or not (null or BlockedOnDisk or QueuedForResume))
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
        foreach (ClientSession session in engine.Sessions.InAnyOrder)
        {
            if (session.Kind == SessionKind.Normal)
            {
                session.IsClosing = session.Reply.Muted = true;
                engine.Waiting.Remove(session);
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
        engine.Waiting.Remove(session);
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
        engine.Waiting.Remove(session);
        session.Output.Clear();
        session.Host.Abort(reason);
    }

    /// <summary>
    /// Closes a connection like <see cref="Abort"/>. If the client came through a router, the router is told that the close is deliberate, so that it does not
    /// reconnect on the client's behalf.
    /// </summary>
    internal void AbortWithoutReconnect(ClientSession session, string reason)
    {
        engine.Routers.RecordDeliberateClose(session);
        Abort(session, reason);
    }

    /// <summary>Closes the connections of clients that have been idle for longer than <c>timeout</c>. A router does that for its own clients.</summary>
    internal void CloseIdleClients(long nowMs)
    {
        if (engine.Settings.IdleTimeoutSeconds == 0)
        {
            return;
        }

        List<ClientSession>? idle = null;
        foreach (ClientSession session in engine.Sessions.InAnyOrder)
        {
            if (session.Kind == SessionKind.Normal && session.Blocked is null && session.Router is null && !session.IsSubscribed && !session.IsMember
                && nowMs - session.LastInteractionMs > engine.Settings.IdleTimeoutSeconds * 1000L)
            {
                (idle ??= []).Add(session);
            }
        }

        idle?.ForEach(session => Abort(session, "idle for longer than 'timeout'"));
    }
}
