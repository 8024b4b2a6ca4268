using System.Net;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Routers;
using AkkaKv.Settings;

namespace AkkaKv.Sentinel.Host;

/// <summary>
/// The sentinel's RESP port, with the state that its clients see. It outlasts a change of the voters: the actor of each generation uses it in turn, and never
/// two at once.
/// </summary>
internal sealed class SentinelPort(NodeSettings settings, IMailbox sentinel, TlsContext tls, TrafficCounters traffic, MachineServices machine, ILog log)
{
    /// <summary>Redis's default tcp-backlog.</summary>
    private const int Backlog = 511;

    private const int RunIdDigits = 40;

    private static readonly TimeSpan TryTimeout = TimeSpan.FromMilliseconds(500);

    private IListener? _listener;
    private SentinelClients? _clients;

    /// <summary>The run id in INFO.</summary>
    public string RunId { get; } = machine.Random.NextHex(RunIdDigits);

    /// <summary>When the sentinel started.</summary>
    public long StartedAtMs { get; } = machine.Clock.SentinelMs();

    /// <summary>The sentinel's latest events.</summary>
    public SentinelEvents Events { get; } = new(machine.Clock, log) { HasRoster = settings.Cluster.HasRoster };

    /// <summary>The router that clients are given. Only a machine of <c>akkakv start</c> names one.</summary>
    public RouterAsMaster Router { get; } = new(settings.Router.MasterName, settings.Router.AdvertisedAddress?.Port ?? 0);

    /// <summary>The users that may log in.</summary>
    public LocalCommandAccessControl Users { get; } =
        new(SentinelPortCommandTable.Value, settings.Sentinel.Password.Current, settings.Sentinel.UserLines, machine.Random)
        {
            RedisVersion = settings.Get(Setting.ReportedVersion),
            Zone = settings.Zone,
        };

    /// <summary>Opens the sentinel's port unless it is open, but does not accept connections yet.</summary>
    /// <exception cref="PortOpenFailedException">The port cannot be opened.</exception>
    public IPEndPoint Open()
    {
        var own = settings.Sentinel;
        _listener ??= machine.Network.Listen(own.Host, own.Port, own.TlsPort, Backlog, tls, socket => sentinel.Post(new ClientAccepted(socket)));
        return _listener.EndPoints[0];
    }

    /// <summary>Starts accepting connections, or passes on those of the previous generation.</summary>
    public void Serve(SentinelClients clients)
    {
        (var former, _clients) = (_clients, clients);
        if (former is null)
        {
            _listener?.Start();
        }
        else if (former != clients)
        {
            Events.ForgetTilt();
            clients.TakeOver(former);
        }
    }

    /// <summary>Creates the connection of a client that the port has accepted.</summary>
    public SentinelClientConnection Connect(ClientAccepted accepted)
    {
        var advertised = new HostPort(settings.Cluster.ReachableHost, settings.Sentinel.ReachablePort);
        string[] addresses = [accepted.Socket.LocalEndPoint.ToString(), advertised.ToString()];
        return new SentinelClientConnection(accepted.Socket, traffic, sentinel)
        {
            Member = settings.Cluster.HasRoster ? new MemberChallenge(() => settings.Cluster.Secret.Value, addresses, machine.Random) : null,
        };
    }

    /// <summary>Finds out whether another machine's port takes a connection. A client waits for that, so it gives up soon. Calls back on any thread.</summary>
    public void Try(HostPort port, Action<bool> then) =>
        machine.Network.Connect(new ConnectRequest(port.Host, port.Port) { Timeout = TryTimeout }, result =>
        {
            result.Socket?.Dispose();
            then(result.IsConnected);
        });

    /// <summary>Closes the sentinel's port and all its client connections.</summary>
    public void Close()
    {
        _listener?.Dispose();
        _clients?.Close();
        (_listener, _clients) = (null, null);
    }
}
