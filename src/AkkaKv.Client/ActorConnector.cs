using AkkaKv.Network;

namespace AkkaKv.Client;

/// <summary>
/// Opens connections for an actor and delivers each result as a message. A stopped actor reads no messages, so this class closes any socket that the actor
/// never took over or that connects after the actor has stopped. Thread-safe.
/// </summary>
internal sealed class ActorConnector(Action<ConnectRequest, Action<ConnectResult>> connect)
{
    private readonly Lock _gate = new();
    private readonly List<ConnectedSocket> _untaken = [];
    private bool _isClosed;

    public ActorConnector(INetwork network)
        : this(network.Connect)
    {
    }

    /// <summary>Opens a connection like <see cref="INetwork.Connect"/>, but reports nothing after <see cref="Close"/>.</summary>
    public void Connect(ConnectRequest request, Action<ConnectResult> done) => connect(request, result =>
    {
        if (TryKeep(result.Socket))
        {
            done(result);
        }
        else
        {
            result.Socket?.Dispose();
        }
    });

    /// <summary>Records that the actor has received the result of a connection attempt. From now on the actor must close the socket itself.</summary>
    public void Take(ConnectedSocket? socket)
    {
        lock (_gate)
        {
            _untaken.RemoveAll(untaken => untaken == socket);
        }
    }

    /// <summary>Called when the actor has stopped: closes the sockets that the actor has not taken.</summary>
    public void Close()
    {
        ConnectedSocket[] untaken;
        lock (_gate)
        {
            _isClosed = true;
            untaken = [.. _untaken];
            _untaken.Clear();
        }

        foreach (var socket in untaken)
        {
            socket.Dispose();
        }
    }

    private bool TryKeep(ConnectedSocket? socket)
    {
        lock (_gate)
        {
            if (!_isClosed && socket is not null)
            {
                _untaken.Add(socket);
            }

            return !_isClosed;
        }
    }
}
