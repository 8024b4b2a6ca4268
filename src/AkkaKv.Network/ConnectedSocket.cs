using System.Net.Sockets;
using AkkaKv.Network.Tls;

namespace AkkaKv.Network;

/// <summary>An outgoing connection that has just been made.</summary>
/// <param name="Socket">The socket.</param>
/// <param name="Tls">TLS over it; null: none.</param>
public sealed record ConnectedSocket(Socket Socket, TlsSession? Tls) : IDisposable
{
    /// <summary>Whether .NET watches the socket, as it does from the first asynchronous operation on. One that has connected without any is served by the threads of accepted sockets.</summary>
    public bool IsWatched { get; init; } = true;

    /// <summary>What is said over it, as a stream; for who does not use a <see cref="TcpConnection"/>. The socket stays this object's.</summary>
    public Stream OpenStream() => Tls?.Stream ?? (Stream)new NetworkStream(Socket, ownsSocket: false);

    /// <summary>Closes it when <paramref name="cancel"/> is cancelled: a read of its stream ends in no other way with TLS. Until the result is disposed.</summary>
    public CancellationTokenRegistration CloseOn(CancellationToken cancel) =>
        cancel.UnsafeRegister(static connected => ((ConnectedSocket)connected!).Dispose(), this);

    /// <inheritdoc/>
    public void Dispose()
    {
        Tls?.Dispose();
        Socket.Dispose();
    }
}
