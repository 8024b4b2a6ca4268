using AkkaKv.Protocol;
using AkkaKv.Routing;
using AkkaKv.Sentinel;
using AkkaKv.Simulation.Networking;

namespace AkkaKv.Simulation.Routers;

/// <summary>One client of the router: hosts a <see cref="RouterSession"/> and performs what it asks for, as the real router does with sockets.</summary>
internal sealed class RoutedConnection : IRouterEffects
{
    private const long ConnectTimeoutMs = 1_000;

    private readonly RouterHost _router;
    private readonly Endpoint _client;
    private readonly RouterSession _session;
    private readonly UpstreamSeeker _seeker;
    private readonly ReceiveBuffer _fromClient = new();
    private ReceiveBuffer _fromUpstream = new();
    private Endpoint? _upstream;

    public RoutedConnection(RouterHost router, Endpoint client)
    {
        (_router, _client) = (router, client);
        _session = new RouterSession(this, RouterLimits.Default, router.NextClientId());
        _seeker = new UpstreamSeeker(() => router.Master, Connect);
        client.Received = payload =>
        {
            _fromClient.Add((byte[])payload);
            ReadClient();
        };
        client.Closed = _ => End();
    }

    public void Tick()
    {
        _session.Tick(_router.MonotonicNow);
        _seeker.Seek();
        ReadClient();
    }

    public void MasterMoved()
    {
        if (_seeker.IsElsewhere)
            _session.MasterMoved(_router.MonotonicNow);
        else
            _seeker.Seek();
        AskForTicks();
    }

    public void MasterLeaves()
    {
        _session.MasterLeaves(_router.MonotonicNow);
        AskForTicks();
    }

    void IRouterEffects.SendToClient(OutputBuffer bytes) => Send(_client, bytes);

    void IRouterEffects.SendToUpstream(OutputBuffer bytes)
    {
        if (_upstream is { } upstream && _router.Surroundings.Sabotage == Sabotage.RouterSendsTwice)
            upstream.Send(bytes.ToArray());
        Send(_upstream, bytes);
    }

    void IRouterEffects.ConnectUpstream() => _seeker.Want();

    void IRouterEffects.DisconnectUpstream()
    {
        if (_upstream is not { } upstream)
            return;
        upstream.Close();
        _router.After(0, () => UpstreamEnded(upstream));
    }

    void IRouterEffects.CloseClient()
    {
        _client.Close();
        End();
    }

    private static void Send(Endpoint? endpoint, OutputBuffer bytes)
    {
        endpoint?.Send(bytes.ToArray());
        bytes.Clear();
    }

    private void ReadClient()
    {
        if (_session.WantsInput && _fromClient.Bytes.Length > 0)
            _fromClient.Take(_session.ClientInput(_fromClient.Bytes, 0, _fromClient.Bytes.Length, _router.MonotonicNow));
        AskForTicks();
    }

    private void AskForTicks()
    {
        if (_client.IsOpen && (_session.IsWaiting || _seeker.IsWanted || !_session.WantsInput))
            _router.NeedTicks();
    }

    private void Connect(MasterAddress address)
    {
        var world = _router.Surroundings;
        var endpoint = world.Network.Connect(_router, world.NodeAt(new HostPort(address.Host, address.Port)), ConnectionKind.Resp);
        endpoint.Opened = () => Connected(endpoint, address);
        endpoint.Received = payload => FromUpstream(endpoint, (byte[])payload);
        endpoint.Closed = _ =>
        {
            _seeker.Failed(address);
            UpstreamEnded(endpoint);
        };
        _router.After(ConnectTimeoutMs, () =>
        {
            if (!endpoint.IsConnecting)
                return;
            endpoint.Close();
            _seeker.Failed(address);
        });
    }

    private void Connected(Endpoint endpoint, MasterAddress address)
    {
        if (!_seeker.Arrived(address))
        {
            endpoint.Close();
            return;
        }
        (_upstream, _fromUpstream) = (endpoint, new ReceiveBuffer());
        _session.UpstreamConnected();
        ReadClient();
    }

    private void FromUpstream(Endpoint endpoint, byte[] bytes)
    {
        if (endpoint != _upstream)
            return;
        _fromUpstream.Add(bytes);
        _fromUpstream.Take(_session.UpstreamInput(_fromUpstream.Bytes, _router.MonotonicNow));
        AskForTicks();
    }

    private void UpstreamEnded(Endpoint endpoint)
    {
        if (endpoint != _upstream)
            return;
        _upstream = null;
        _seeker.Lost();
        _session.UpstreamLost();
        ReadClient();
    }

    private void End()
    {
        _seeker.End();
        _upstream?.Close();
        _upstream = null;
        _router.Remove(this);
    }
}
