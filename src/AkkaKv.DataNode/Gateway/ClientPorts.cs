using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Clients;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.DataNode.Gateway;

/// <summary>A data node's RESP ports and Unix socket. Admits or refuses clients, and counts their connections.</summary>
/// <remarks>
/// The gateway admits and forgets sockets. The channels of a link are admitted and forgotten on the thread that serves them, because waking the gateway would
/// cost more than all the rest of a short session.
/// </remarks>
/// <param name="settings">The addresses and ports to listen on.</param>
/// <param name="inForce">The current settings, which decide which and how many clients are admitted. CONFIG SET changes them inside the keyspace actor.</param>
/// <param name="tls">The certificates of the TLS port.</param>
/// <param name="network">The network on which the client ports are opened.</param>
/// <param name="context">The services that the connections share.</param>
/// <param name="log">The gateway's log.</param>
internal sealed class ClientPorts(
    GatewaySettings settings, ServerSettings inForce, TlsContext tls, INetwork network, ClientConnectionServices context, ILog log)
{
    private readonly Lock _gate = new();
    private readonly HashSet<TcpConnection> _connections = [];
    private readonly string? _unixAddress = settings.UnixSocket is { } unix ? unix.Path + ":0" : null;
    private IListener? _tcp;
    private IListener? _unix;
    private int _channelCount;

    /// <summary>The limit on all sockets. It never falls, because lowering <c>maxclients</c> disconnects nobody, and must not take the reserve away.</summary>
    private long _socketsMax;

    /// <summary>Opens all ports, or none. Each client is then posted to the gateway as <see cref="SocketAccepted"/>.</summary>
    /// <exception cref="PortOpenFailedException">A port cannot be opened.</exception>
    /// <exception cref="UnixSocketException">The Unix socket cannot be opened.</exception>
    public PortsOpened Open()
    {
        try
        {
            if (settings.HasTcpPort)
            {
                _tcp = network.Listen(settings.Host, settings.Port, settings.TlsPort, inForce.Get(Setting.TcpBacklog), tls, OnAccepted);
            }

            if (settings.UnixSocket is { } unix)
            {
                _unix = network.ListenUnix(unix.Path, unix.Permissions, unix.Group, inForce.Get(Setting.TcpBacklog), OnAccepted);
            }
        }
        catch
        {
            CloseListeners();
            throw;
        }
        _tcp?.Start();
        _unix?.Start();
        return new PortsOpened(_tcp?.EndPoints[0]);
    }

    /// <summary>
    /// Logs the "ready" line that scripts and containers wait for. The ports are already open before this line is logged, and clients get LOADING errors until
    /// then.
    /// </summary>
    public void AnnounceReady()
    {
        foreach (var endPoint in _tcp?.EndPoints ?? [])
        {
            log.Info("Ready to accept connections on {0}", endPoint);
        }

        if (settings.UnixSocket is { } open)
        {
            log.Info("Ready to accept connections on {0}", open.Path);
        }
    }

    /// <summary>Accepts a new client, or refuses it if even the reserve of <see cref="ConnectionAdmission"/> is used up. Safe from any thread.</summary>
    public void Admit(ConnectedSocket socket)
    {
        if (!socket.IsChannel && !HasRoom())
        {
            socket.Refuse("-ERR max number of clients reached\r\n"u8);
            return;
        }

        (socket.ServesKeyspace, socket.Copy) = (true, settings.Copy);
        socket.SetKeepalive(inForce.TcpKeepaliveSeconds);
        if (IsRefusedByProtectedMode(socket))
        {
            RefuseByProtectedMode(socket);
            return;
        }

        var connection = new ClientConnection(socket, context)
        {
            UnixAddress = socket.IsUnix ? _unixAddress : null,
            IsChannel = socket.IsChannel,
            Ports = this,
        };
        connection.Open(isBeyondLimit: Add(connection) > inForce.MaxClients);
    }

    /// <summary>Stops counting a client connection that has ended. Safe from any thread.</summary>
    public void Forget(TcpConnection connection)
    {
        lock (_gate)
        {
            if (_connections.Remove(connection) && connection is ClientConnection { IsChannel: true })
            {
                _channelCount--;
            }
        }
    }

    /// <summary>Closes the client ports and all client connections.</summary>
    public void Close()
    {
        CloseListeners();
        TcpConnection[] open;
        lock (_gate)
        {
            open = [.. _connections];
        }

        foreach (var connection in open)
        {
            connection.Close();
        }
    }

    private bool HasRoom()
    {
        lock (_gate)
        {
            _socketsMax = Math.Max(_socketsMax, (long)inForce.MaxClients + inForce.ReservedConnections);
            return _connections.Count - _channelCount < _socketsMax;
        }
    }

    /// <summary>Counts a connection, and returns how many there are now.</summary>
    private int Add(TcpConnection connection)
    {
        lock (_gate)
        {
            _connections.Add(connection);
            _channelCount += connection is ClientConnection { IsChannel: true } ? 1 : 0;
            return _connections.Count;
        }
    }

    private void OnAccepted(ConnectedSocket socket) => context.Gateway.Post(new SocketAccepted(socket));

    private void CloseListeners()
    {
        _tcp?.Dispose();
        _unix?.Dispose();
    }

    private bool IsRefusedByProtectedMode(ConnectedSocket socket) =>
        inForce.ProtectedMode && inForce.DefaultUserNeedsNoPassword && !socket.IsUnix && ProtectedMode.Refuses(settings.Host, socket.RemoteEndPoint.Address);

    private void RefuseByProtectedMode(ConnectedSocket socket)
    {
        if (!socket.IsEncrypted)
        {
            socket.Refuse(ProtectedMode.Refusal);
            return;
        }
        var client = new RefusedClient(socket, context.Traffic, context.Gateway);
        Add(client);
        client.Refuse(ProtectedMode.Refusal);
    }
}

/// <summary>Notifies the gateway that a client has connected.</summary>
internal sealed record SocketAccepted(ConnectedSocket Socket);

/// <summary>Notifies the gateway that a client's connection has ended.</summary>
internal sealed record SocketClosed(TcpConnection Connection);
