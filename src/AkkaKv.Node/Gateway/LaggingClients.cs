using AkkaKv.Node.DataNode;

namespace AkkaKv.Node.Gateway;

/// <summary>
/// The clients that have more unread output than their soft limit allows for long. They are looked at by the clock, because to who reads nothing little more may ever be sent. It belongs to the
/// keyspace's turn.
/// </summary>
internal sealed class LaggingClients
{
    private readonly HashSet<ClientConnection> _clients = [];
    private readonly List<ClientConnection> _looked = [];

    /// <summary>The client is beyond its soft limit, or may be.</summary>
    public void Add(ClientConnection client) => _clients.Add(client);

    /// <summary>The limits have changed: anybody may be beyond them now.</summary>
    public void AddAll(KeyspaceTurn turn)
    {
        foreach (var session in turn.Engine.Sessions.All)
        {
            if (session.Host is ClientConnection client)
                _clients.Add(client);
        }
    }

    /// <summary>To be called several times a second: disconnects those whose time is over, and forgets those who have caught up.</summary>
    public void Cron(KeyspaceTurn turn)
    {
        if (_clients.Count == 0)
            return;
        _looked.AddRange(_clients);
        foreach (var client in _looked)
        {
            if (!client.IsStillLagging(turn))
                _clients.Remove(client);
        }

        _looked.Clear();
    }
}
