using System.Net.Sockets;
using AkkaKv.Protocol;

namespace AkkaKv.Network.Io;

/// <summary>
/// How the bytes of one connection get through its socket. Receiving belongs to one thread at a time, sending to one thread at a time; what could not be done at once
/// is continued by the callbacks of its <see cref="ISocketIoOwner"/>, on a thread of the implementation's.
/// </summary>
internal abstract class SocketIo
{
    /// <summary>The result of an operation that goes on later: nothing may be touched any more that belongs to it.</summary>
    public const int Pending = -1;

    /// <summary>The result of a receive that finds nothing: the connection has to <see cref="TryWait"/>.</summary>
    public const int Nothing = -3;

    /// <summary>The result of an operation that can never succeed again.</summary>
    public const int Failed = -2;

    /// <summary>
    /// Has tests take, on Linux, the way that other systems have: the AppContext switch <c>AkkaKv.Network.PortableSockets</c>, or for a process of its own the environment variable
    /// <c>DOTNET_AKKAKV_PORTABLE_SOCKETS=1</c>.
    /// </summary>
    private static readonly bool IsPortable =
        (AppContext.TryGetSwitch("AkkaKv.Network.PortableSockets", out var isOn) && isOn)
        || Environment.GetEnvironmentVariable("DOTNET_AKKAKV_PORTABLE_SOCKETS") == "1";

    /// <summary>The best way that this system has for a socket.</summary>
    /// <param name="socket">The socket.</param>
    /// <param name="owner">Who is told.</param>
    /// <param name="isOutgoing">Whether the socket has connected itself: then .NET watches it already, and a second watch would only cost.</param>
    /// <param name="thread">See <see cref="ConnectedSocket.PreferredThread"/>.</param>
    public static SocketIo Over(Socket socket, ISocketIoOwner owner, bool isOutgoing, int? thread = null) =>
        LinuxCalls.AreSupported && !IsPortable && !isOutgoing ? new EpollIo(socket, owner, thread) : new EventArgsIo(socket, owner);

    /// <summary>
    /// Whether everything that has arrived is received, so that the connection has to <see cref="TryWait"/> before it receives again. Always false where a receive
    /// itself waits.
    /// </summary>
    public abstract bool IsDrained { get; }

    /// <summary>Whether a connection that waits needs no buffer to receive into.</summary>
    public abstract bool WaitsWithoutBuffer { get; }

    /// <summary>Whether the peer has ended its stream, though what it sent before may not be received yet. Known while the connection receives, and after <see cref="WatchPeer"/>.</summary>
    public virtual bool HasPeerEnded => false;

    /// <summary>The user names in a client's verified certificate (tls-auth-clients-user). Known once input has arrived.</summary>
    public virtual IReadOnlyList<string> CertifiedNames => [];

    /// <summary>Called once, before anything is received. True if the caller is to begin receiving, false if the connection will be told.</summary>
    public abstract bool Start();

    /// <summary>Leaves receiving until something arrives, of which the connection is told. False if something has: the caller goes on.</summary>
    public abstract bool TryWait();

    /// <summary>Receives what is there, as far as it fits: the number of bytes, 0 at the end of the stream, <see cref="Nothing"/>, <see cref="Failed"/> or <see cref="Pending"/>.</summary>
    public abstract int Receive(Memory<byte> target);

    /// <summary>The connection will not receive for a while, and wants to be told all the same when the peer ends its stream. Only for who may receive.</summary>
    public virtual void WatchPeer()
    {
    }

    /// <summary>Sends the beginning of what is there: the number of bytes, <see cref="Pending"/> or <see cref="Failed"/>.</summary>
    public abstract int Send(OutputBuffer output);

    /// <summary>Tells the peer, if the protocol has words for it, that the stream ends here and was not cut off. Only for who may send; does not wait.</summary>
    public virtual void SayGoodbye()
    {
    }

    /// <summary>The socket is about to be closed.</summary>
    public abstract void Stop();
}
