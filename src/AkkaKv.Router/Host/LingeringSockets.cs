namespace AkkaKv.Router.Host;

/// <summary>
/// Keeps finished client connections open while a router shuts down, until their last replies have reached the client. Used only inside the router's event
/// loop.
/// </summary>
/// <remarks>
/// A client does not know that the router is about to close its connection, and may keep sending. A closed socket would answer with a TCP reset, and drop the
/// replies still in the kernel's buffer.
/// </remarks>
internal sealed class LingeringSockets
{
    /// <summary>Output up to this size is sent at once on an idle connection, because it is below TCP's initial window.</summary>
    private const int BurstBytes = 8 * 1024;

    private readonly List<RouterSocket> _sockets = [];

    /// <summary>
    /// Keeps a finished client's socket open until its output is delivered. Returns false if the socket can be closed now, because all earlier output is
    /// delivered and the last output is small enough to be sent at once.
    /// </summary>
    public bool TryAdd(RouterSocket socket, long lastBytes)
    {
        if (lastBytes <= BurstBytes && socket.IsAllDelivered)
        {
            return false;
        }

        _sockets.Add(socket);
        return true;
    }

    /// <summary>Closes the sockets whose output has been delivered.</summary>
    public void CloseDelivered() => _sockets.RemoveAll(socket =>
    {
        if (socket.IsAllDelivered)
        {
            socket.Close();
        }

        return socket.IsClosed;
    });

    /// <summary>Closes all lingering sockets.</summary>
    public void Close()
    {
        _sockets.ForEach(socket => socket.Close());
        _sockets.Clear();
    }
}
