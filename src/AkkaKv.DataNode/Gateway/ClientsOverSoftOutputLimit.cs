namespace AkkaKv.DataNode.Gateway;

/// <summary>
/// The clients whose unread output exceeds their soft limit. A timer checks them, because a client that does not read may never get more output to trigger a
/// check. Used only inside the keyspace actor.
/// </summary>
internal sealed class ClientsOverSoftOutputLimit
{
    private readonly HashSet<ReplyingConnection> _clients = [];
    private readonly List<ReplyingConnection> _clientsToCheck = [];

    /// <summary>Tracks a client that exceeds, or may exceed, its soft output buffer limit.</summary>
    public void Add(ReplyingConnection client) => _clients.Add(client);

    /// <summary>
    /// Adds every client to the periodic check of output buffer limits. Called when the limits have changed, because any client may now exceed its limit.
    /// </summary>
    public void AddAll(KeyspaceWorkContext turn)
    {
        foreach (var session in turn.Engine.Sessions.All)
        {
            if (session.Host is ReplyingConnection client)
            {
                _clients.Add(client);
            }
        }
    }

    /// <summary>
    /// Disconnects clients that have exceeded the soft limit for too long, and stops tracking those that have caught up. Called several times a second.
    /// </summary>
    public void Cron(KeyspaceWorkContext turn)
    {
        if (_clients.Count == 0)
        {
            return;
        }

        _clientsToCheck.AddRange(_clients);
        foreach (var client in _clientsToCheck)
        {
            if (!client.IsStillLagging(turn))
            {
                _clients.Remove(client);
            }
        }

        _clientsToCheck.Clear();
    }
}
