using System.Net;
using System.Net.Sockets;
using AkkaKv.Network.Io;

namespace AkkaKv.Network;

/// <summary>Listens on a port and passes each accepted socket to a handler. The handler runs on the accepting thread and must be quick.</summary>
public sealed class TcpAcceptor : IDisposable
{
    private readonly Socket _listener;
    private readonly Action<Socket> _accepted;
    private EpollAcceptor? _onSocketThread;

    /// <summary>Binds and listens; accepting begins with <see cref="Start"/>.</summary>
    /// <param name="endPoint">Where to listen; port 0 lets the system choose.</param>
    /// <param name="backlog">How many connections may wait to be accepted.</param>
    /// <param name="accepted">Gets each accepted socket.</param>
    /// <param name="isDual">Whether the IPv6 wildcard address also accepts IPv4.</param>
    /// <exception cref="SocketException">The address is in use, or does not belong to this machine.</exception>
    public TcpAcceptor(IPEndPoint endPoint, int backlog, Action<Socket> accepted, bool isDual = true)
    {
        _accepted = accepted;
        _listener = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            // .NET already lets a restarted server bind its port while old connections linger. Do not set ReuseAddress: on Linux it would share the port with a
            // second server.
            if (isDual && endPoint.Address.Equals(IPAddress.IPv6Any))
            {
                _listener.DualMode = true;
            }

            _listener.Bind(endPoint);
            _listener.Listen(backlog);
        }
        catch
        {
            _listener.Dispose();
            throw;
        }
        LocalEndPoint = (IPEndPoint)_listener.LocalEndPoint!;
    }

    /// <summary>The address and port that the acceptor listens on; if port 0 was requested, the port that the system chose.</summary>
    public IPEndPoint LocalEndPoint { get; }

    /// <summary>Starts accepting connections.</summary>
    public void Start() => _ = AcceptLoop.RunAsync(_listener, _accepted);

    /// <inheritdoc cref="IListener.StartOnSocketThread"/>
    public void StartOnSocketThread()
    {
        _onSocketThread = SocketIo.UsesEpoll ? new EpollAcceptor(_listener, _accepted) : null;
        if (_onSocketThread?.TryStart() != true)
        {
            Start();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _onSocketThread?.Stop();
        _listener.Dispose();
    }
}
