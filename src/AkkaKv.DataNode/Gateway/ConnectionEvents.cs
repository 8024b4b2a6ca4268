namespace AkkaKv.DataNode.Gateway;

/// <summary>Notifies the keyspace that a client has connected.</summary>
internal sealed record ConnectionOpened(ClientConnection Connection) : IKeyspaceWorkItem
{
    public void Execute(KeyspaceWorkContext turn) => Connection.BeginIfAnnounced(turn);
}

/// <summary>A client has closed its side of the connection. Detected even while the server is not reading from it.</summary>
internal sealed record ClientHungUp(ClientConnection Connection) : IKeyspaceWorkItem
{
    public void Execute(KeyspaceWorkContext turn) => turn.Engine.Closing.HandleHalfClose(Connection.Session);
}

/// <summary>A client has sent its last request, and may still read the replies that wait.</summary>
internal sealed record ClientInputEnded(ReplyingConnection Connection) : IKeyspaceWorkItem
{
    public void Execute(KeyspaceWorkContext turn) => Connection.CloseAfterReplies();
}

/// <summary>Notifies the keyspace that a client's connection has closed.</summary>
internal sealed record ConnectionClosed(ClientConnection Connection) : IKeyspaceWorkItem
{
    public void Execute(KeyspaceWorkContext turn) => Connection.End(turn);
}

/// <summary>A client that has not logged in has let too many replies pile up.</summary>
internal sealed record OutputUnreadBeforeLogin(ClientConnection Connection) : IKeyspaceWorkItem
{
    public void Execute(KeyspaceWorkContext turn) => Connection.CloseForOutput(turn, "is allowed before the login");
}
