namespace AkkaKv.DataNode.Gateway;

/// <summary>
/// The connections that routers keep for their next clients. They have no session, so they are in no list or count of clients. The keyspace adds them, and the
/// gateway closes one when it needs the socket.
/// </summary>
internal sealed class ReleasedConnections
{
    private readonly Lock _gate = new();
    private readonly HashSet<ReplyingConnection> _connections = [];

    public void Add(ReplyingConnection connection)
    {
        lock (_gate)
        {
            _connections.Add(connection);
        }
    }

    public void Remove(ReplyingConnection connection)
    {
        lock (_gate)
        {
            _connections.Remove(connection);
        }
    }

    public ReplyingConnection[] ToArray()
    {
        lock (_gate)
        {
            return [.. _connections];
        }
    }

    public ReplyingConnection? TakeAny()
    {
        lock (_gate)
        {
            return _connections.FirstOrDefault() is { } first && _connections.Remove(first) ? first : null;
        }
    }
}
