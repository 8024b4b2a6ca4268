using AkkaKv.Node.DataNode;

namespace AkkaKv.Node.Gateway;

/// <summary>A client has connected.</summary>
internal sealed record ConnectionOpened(ClientConnection Connection) : IKeyspaceWork
{
    public void Execute(KeyspaceTurn turn) => Connection.BeginIfAnnounced(turn);
}

/// <summary>A client will send no more, and is noticed although nothing is received from it.</summary>
internal sealed record ClientHungUp(ClientConnection Connection) : IKeyspaceWork
{
    public void Execute(KeyspaceTurn turn) => turn.Engine.Closing.HangUp(Connection.Session);
}

/// <summary>A client has gone.</summary>
internal sealed record ConnectionClosed(ClientConnection Connection) : IKeyspaceWork
{
    public void Execute(KeyspaceTurn turn) => Connection.End(turn);
}
