namespace AkkaKv.Network.Io;

/// <summary>Receives the events and results of a <see cref="SocketIo"/>: a connection, or a layer such as TLS between it and the socket.</summary>
internal interface ISocketIoOwner
{
    /// <summary>Whether the connection is closed, so that no new operation may begin.</summary>
    bool IsClosed { get; }

    /// <summary>The socket has become readable, after <see cref="SocketIo.Start"/> or <see cref="SocketIo.TryWait"/>.</summary>
    void OnReadable();

    /// <summary>Called with the result of a pending receive.</summary>
    void OnReceived(int result);

    /// <summary>The socket has become writable, so a blocked send can be retried.</summary>
    void OnWritable();

    /// <summary>Called with the result of a pending send.</summary>
    void OnSent(int result);

    /// <summary>Called once if the peer closes its side of the connection while no receive is in progress.</summary>
    void OnPeerEnded();

    /// <summary>Closes the connection, because the socket has become unusable.</summary>
    void Close();
}
