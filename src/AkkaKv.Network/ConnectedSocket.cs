using System.Net;
using AkkaKv.Network.Io;
using AkkaKv.Platform;

namespace AkkaKv.Network;

/// <summary>
/// One end of a connection, accepted or outgoing. A <see cref="TcpConnection"/> takes it over; otherwise it must be disposed. No member throws because the peer
/// has gone.
/// </summary>
public abstract class ConnectedSocket : IDisposable
{
    /// <summary>The placeholder address of a Unix socket, or of a connection that has already ended.</summary>
    protected static readonly IPEndPoint NoEndPoint = new(IPAddress.None, 0);

    /// <summary>The peer's address.</summary>
    public abstract IPEndPoint RemoteEndPoint { get; }

    /// <summary>The socket's local address.</summary>
    public abstract IPEndPoint LocalEndPoint { get; }

    /// <summary>Whether the socket is a Unix socket, which has no addresses.</summary>
    public abstract bool IsUnix { get; }

    /// <summary>Whether the socket uses TLS.</summary>
    public abstract bool IsEncrypted { get; }

    /// <summary>Whether this is one of the channels that another connection carries.</summary>
    public virtual bool IsChannel => false;

    /// <summary>
    /// Which of the <see cref="INetwork.SocketThreads"/> should serve the socket, if the system allows a choice; null: any. Set it before a connection takes
    /// over the socket.
    /// </summary>
    public int? PreferredThread { get; set; }

    /// <summary>
    /// Whether the socket's input goes to the keyspace. Such sockets have threads of their own, on which commands may run without stalling a router or a
    /// sentinel in the same process. Set it before a connection takes over the socket.
    /// </summary>
    public bool ServesKeyspace { get; set; }

    /// <summary>The shard copy whose threads serve the socket, if it <see cref="ServesKeyspace"/>.</summary>
    public int Copy { get; set; }

    /// <summary>The system's descriptor or handle, for display only.</summary>
    internal abstract long Number { get; }

    /// <summary>Whether the socket has input that has arrived but was not read yet.</summary>
    internal abstract bool HasInput { get; }

    /// <summary>Whether the system holds output that the peer has not acknowledged; false if the system does not report that.</summary>
    internal virtual bool HasUndeliveredOutput => false;

    /// <summary>Whether the system repeats packets that the peer's machine does not acknowledge; false if the system does not report that.</summary>
    internal virtual bool IsRetransmitting => false;

    /// <summary>The workers on which a busy connection continues after it has yielded its thread.</summary>
    internal abstract IBackgroundWorkRunner Workers { get; }

    /// <summary>Enables TCP keepalive probes after this many seconds of silence from the peer; 0: never.</summary>
    public abstract void SetKeepalive(int seconds);

    /// <summary>
    /// Refuses a connection: sends a short reply without blocking, and closes the socket. A TLS socket is closed without the reply, because its handshake has
    /// not happened yet.
    /// </summary>
    public abstract void Refuse(ReadOnlySpan<byte> reply);

    /// <inheritdoc/>
    public void Dispose()
    {
        Close();
        GC.SuppressFinalize(this);
    }

    /// <summary>Creates the I/O implementation for this socket. Called at most once.</summary>
    internal abstract SocketIo CreateIo(ISocketIoOwner owner);

    /// <summary>
    /// Holds back further output on the socket until it is closed, so that the peer receives the last bytes together with the end of the TCP stream.
    /// </summary>
    internal abstract void HoldOutputUntilClosed();

    /// <summary>Makes the system drop the output that it still holds when the socket is closed.</summary>
    internal virtual void DiscardOutputOnClose()
    {
    }

    /// <summary>Shuts down both directions of the socket; the peer still receives the data already sent.</summary>
    internal abstract void Shutdown();

    /// <summary>Releases the socket. May be called more than once.</summary>
    protected abstract void Close();
}
