using System.Net.Sockets;
using AkkaKv.Protocol;

namespace AkkaKv.Network.Io;

/// <summary>
/// Sends and receives on one connection's socket. One thread at a time may receive, and one may send. An operation that cannot complete at once continues
/// through the callbacks of its <see cref="ISocketIoOwner"/>, on a thread of the implementation.
/// </summary>
internal abstract class SocketIo
{
    /// <summary>The result code of a send or receive that will complete later. The operation's buffers must not be touched until then.</summary>
    public const int Pending = -1;

    /// <summary>The result code of a receive when the socket has no data. The caller must then call <see cref="TryWait"/>.</summary>
    public const int NoData = -3;

    /// <summary>The result code of a send or receive on a socket that has failed permanently.</summary>
    public const int Failed = -2;

    /// <summary>
    /// Lets tests on Linux use the portable implementation: the AppContext switch <c>AkkaKv.Network.PortableSockets</c>, or for a child process the environment
    /// variable <c>DOTNET_AKKAKV_PORTABLE_SOCKETS=1</c>.
    /// </summary>
    private static readonly bool IsPortable =
        (AppContext.TryGetSwitch("AkkaKv.Network.PortableSockets", out var isOn) && isOn)
        || Environment.GetEnvironmentVariable("DOTNET_AKKAKV_PORTABLE_SOCKETS") == "1";

    /// <summary>Whether this system's sockets are served by <see cref="EpollLoop"/>.</summary>
    public static bool UsesEpoll => LinuxCalls.AreSupported && !IsPortable;

    /// <summary>Creates the fastest implementation that this system has for a socket.</summary>
    /// <param name="socket">The connected socket to send and receive on.</param>
    /// <param name="owner">Receives the socket's events and results.</param>
    /// <param name="loop">The socket thread that should serve the socket; null if .NET already polls it, when our own polling would only add cost.</param>
    public static SocketIo Over(Socket socket, ISocketIoOwner owner, LoopChoice? loop) =>
        UsesEpoll && loop is { } chosen ? new EpollIo(socket, owner, chosen) : new AsyncEventArgsSocketIo(socket, owner);

    /// <summary>
    /// Whether all available input has been read from the socket, so that the connection must call <see cref="TryWait"/> before it receives again. Always false
    /// in implementations whose receive waits for input itself.
    /// </summary>
    public abstract bool IsDrained { get; }

    /// <summary>Whether a connection can wait for input without holding a receive buffer.</summary>
    public abstract bool WaitsWithoutBuffer { get; }

    /// <summary>How many bytes are ready to be received; null if only a system call could tell. More may arrive at any time.</summary>
    public virtual int? WaitingBytes => null;

    /// <summary>
    /// Whether the peer has closed its sending side; data that it sent earlier may still be unread. The value is up to date only while the connection is
    /// receiving, or after <see cref="WatchPeer"/>.
    /// </summary>
    public virtual bool HasPeerEnded => false;

    /// <summary>The user names in a client's verified certificate (tls-auth-clients-user). Known once input has arrived.</summary>
    public virtual IReadOnlyList<string> CertifiedNames => [];

    /// <summary>Takes work for the thread that serves this socket; null unless that is one of several.</summary>
    public virtual EpollInbox? Inbox => null;

    /// <summary>Called once, before anything is received. True if the caller should begin receiving, false if the owner will be notified of input.</summary>
    public abstract bool Start();

    /// <summary>Replaces <see cref="Start"/> for a caller that begins to receive without being notified, as in the handshake of a TLS client.</summary>
    public virtual void StartAsReceiver() => Start();

    /// <summary>
    /// Asks for the socket's owner to be notified when input arrives. Returns false if input has already arrived, in which case the caller must keep receiving
    /// instead.
    /// </summary>
    public abstract bool TryWait();

    /// <summary>
    /// Receives as many available bytes as fit. Returns their number, 0 at the end of the stream, <see cref="NoData"/>, <see cref="Failed"/> or
    /// <see cref="Pending"/>.
    /// </summary>
    public abstract int Receive(Memory<byte> target);

    /// <summary>Asks for a notification if the peer ends its stream while the connection is not receiving. Only the receiving thread may call it.</summary>
    public virtual void WatchPeer()
    {
    }

    /// <summary>Sends from the start of the buffer. Returns the number of bytes sent, <see cref="Pending"/> or <see cref="Failed"/>.</summary>
    public abstract int Send(OutputBuffer output);

    /// <summary>Signals an orderly close to the peer if the protocol supports it, as TLS does. Only the sending thread may call it; it does not wait.</summary>
    public virtual void SendCloseNotify()
    {
    }

    /// <summary>Called just before the socket is closed.</summary>
    public abstract void Stop();
}
