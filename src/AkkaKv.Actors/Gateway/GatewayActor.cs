using System.Net;
using Akka.Actor;
using Akka.Event;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Commands.Parameters;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Gateway;

/// <summary>Asks a listening actor to bind its port; answered with <see cref="Listening"/> or <see cref="Status.Failure"/>.</summary>
public sealed record Listen
{
    /// <summary>The message.</summary>
    public static Listen Instance { get; } = new();
}

/// <summary>The port is open.</summary>
/// <param name="EndPoint">The real address, also where port 0 was asked for; null: there is only a Unix socket.</param>
public sealed record Listening(IPEndPoint? EndPoint);

/// <summary>
/// <c>/user/gateway</c>: the data node's RESP port and Unix socket. It accepts and counts the connections and ends them with itself; what they
/// send goes to the keyspace actor directly, from the socket's thread.
/// </summary>
public sealed class GatewayActor : HandlerActor
{
    private readonly ILoggingAdapter _log = Context.GetActorLog();
    private readonly GatewaySettings _settings;
    private readonly ServerSettings _inForce;
    private readonly IActorRef _keyspace;
    private readonly TrafficCounters _traffic;
    private readonly BusyDesk _desk;
    private readonly TlsContext _tls;
    private readonly HashSet<TcpConnection> _connections = [];
    private readonly string? _unixAddress;
    private IListener? _listeners;
    private IListener? _unix;

    /// <summary>Creates a gateway that opens its ports when it is told to <see cref="Listen"/>.</summary>
    /// <param name="settings">Where it listens.</param>
    /// <param name="inForce">Whom it serves, and how many; CONFIG SET changes it on the keyspace's turn, and it is read here.</param>
    /// <param name="tls">The certificates of its ports.</param>
    /// <param name="keyspace">Takes the requests.</param>
    /// <param name="traffic">Counts what passes the sockets.</param>
    /// <param name="desk">Serves clients while a script runs for long.</param>
    public GatewayActor(GatewaySettings settings, ServerSettings inForce, TlsContext tls, IActorRef keyspace, TrafficCounters traffic, BusyDesk desk)
    {
        _tls = tls;
        _traffic = traffic;
        _desk = desk;
        _settings = settings;
        _inForce = inForce;
        _keyspace = keyspace;
        _unixAddress = settings.UnixSocket is { } unix ? unix.Path + ":0" : null;
        Receive<Listen>(_ => OnListen());
        Receive<Accepted>(accepted => OnAccepted(accepted.Socket));
        Receive<Closed>(closed => _connections.Remove(closed.Connection));
    }

    /// <summary>How to make one; see the constructor.</summary>
    public static Props Props(GatewaySettings settings, ServerSettings inForce, TlsContext tls, IActorRef keyspace, TrafficCounters traffic, BusyDesk desk) =>
        Akka.Actor.Props.Create(() => new GatewayActor(settings, inForce, tls, keyspace, traffic, desk));

    /// <inheritdoc/>
    protected override void PostStop()
    {
        CloseListeners();
        foreach (var connection in _connections)
            connection.Close();
    }

    private void OnListen()
    {
        try
        {
            var self = Self;
            var network = Context.GetMachine().Network;
            void Accept(ConnectedSocket socket) => self.Tell(new Accepted(socket), ActorRefs.NoSender);
            if (_settings.HasTcpPort)
                _listeners = network.Listen(_settings.Host, _settings.Port, _settings.TlsPort, _settings.Backlog, _tls, Accept);
            if (_settings.UnixSocket is { } unix)
                _unix = network.ListenUnix(unix.Path, unix.Permissions, _settings.Backlog, Accept);
        }
        catch (Exception e) when (e is PortException or UnixSocketException)
        {
            CloseListeners();
            Sender.Tell(new Status.Failure(e));
            return;
        }
        _listeners?.Start();
        _unix?.Start();
        foreach (var endPoint in _listeners?.EndPoints ?? [])
            _log.Info("Ready to accept connections on {0}", endPoint);
        if (_settings.UnixSocket is { } open)
            _log.Info("Ready to accept connections on {0}", open.Path);
        Sender.Tell(new Listening(_listeners?.EndPoints[0]));
    }

    private void CloseListeners()
    {
        _listeners?.Dispose();
        _unix?.Dispose();
    }

    private void OnAccepted(ConnectedSocket socket)
    {
        if (_connections.Count >= _inForce.MaxClients)
        {
            socket.Refuse("-ERR max number of clients reached\r\n"u8);
            return;
        }
        socket.SetKeepalive(_inForce.TcpKeepaliveSeconds);
        if (IsRefusedByProtectedMode(socket))
        {
            RefuseByProtectedMode(socket);
            return;
        }
        var self = Self;
        var connection = new ClientConnection(socket, _keyspace, _traffic, _desk, closed => self.Tell(new Closed(closed), ActorRefs.NoSender))
        {
            UnixAddress = socket.IsUnix ? _unixAddress : null,
        };
        _connections.Add(connection);
        connection.Open();
    }

    private bool IsRefusedByProtectedMode(ConnectedSocket socket) =>
        _inForce.ProtectedMode && _inForce.IsOpenToAnybody() && !socket.IsUnix && ProtectedMode.Refuses(_settings.Host, socket.RemoteEndPoint.Address);

    private void RefuseByProtectedMode(ConnectedSocket socket)
    {
        if (!socket.IsEncrypted)
        {
            socket.Refuse(ProtectedMode.Refusal);
            return;
        }
        var self = Self;
        var client = new RefusedClient(socket, _traffic, closed => self.Tell(new Closed(closed), ActorRefs.NoSender));
        _connections.Add(client);
        client.Refuse(ProtectedMode.Refusal);
    }

    private sealed record Accepted(ConnectedSocket Socket);

    private sealed record Closed(TcpConnection Connection);
}
