namespace AkkaKv.Node.Router;

/// <summary>The connections of a draining loop that are finished, and whose replies have not reached their clients yet. Used inside the loop only.</summary>
/// <remarks>
/// Such a client does not know that its connection ends, and may go on sending. A closed socket would answer that with a reset, and drop the replies that the system still holds.
/// </remarks>
internal sealed class LingeringSockets
{
    /// <summary>This much leaves at once on a connection that has nothing else under way: it is less than TCP's initial window.</summary>
    private const int BurstBytes = 8 * 1024;

    private readonly List<RouterSocket> _sockets = [];

    /// <summary>Keeps a socket open, unless its last output will arrive together with its end.</summary>
    public bool TryAdd(RouterSocket socket, long lastBytes)
    {
        if (lastBytes <= BurstBytes && socket.IsAllDelivered)
            return false;
        _sockets.Add(socket);
        return true;
    }

    /// <summary>Closes those whose clients have everything.</summary>
    public void CloseDelivered() => _sockets.RemoveAll(socket =>
    {
        if (socket.IsAllDelivered)
            socket.Close();
        return socket.IsClosed;
    });

    /// <summary>Closes all.</summary>
    public void Close()
    {
        _sockets.ForEach(socket => socket.Close());
        _sockets.Clear();
    }
}
