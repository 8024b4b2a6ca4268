using System.Security.Cryptography;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Routing;

namespace AkkaKv.Actors.Router;

/// <summary>
/// The sockets of one routed client: performs what its <see cref="RouterSession"/> asks for. Input of both sides and the router's
/// ticks come on different threads; a lock makes them one sequence.
/// </summary>
internal sealed class RouterClient : TcpConnection, IRoutedClient, IUpstreamOwner, IRouterEffects
{
    /// <summary>Unsent bytes towards one side from which on nothing more is read from the other.</summary>
    private const long UnsentBytesMax = 1024 * 1024;

    /// <summary>Clients of several routers meet at one master, so each router begins somewhere else. No number is beyond what JavaScript counts exactly.</summary>
    private static long _lastId = RandomNumberGenerator.GetInt32(1 << 20, 1 << 30) * (1L << 20);

    private readonly Lock _gate = new();
    private readonly RouterSession _session;
    private readonly TrafficCounters _traffic;
    private readonly TlsContext? _upstreamTls;
    private readonly UpstreamSeeker _seeker;
    private readonly Action<IRoutedClient> _closed;
    private readonly Action _needsTicks;
    private UpstreamConnection? _upstream;
    private bool _clientPaused;
    private bool _upstreamPaused;

    /// <summary>Takes over a client's socket.</summary>
    /// <param name="socket">The accepted socket.</param>
    /// <param name="upstreamTls">The certificates for the link to the master; null: without TLS.</param>
    /// <param name="limits">Bounds on what is parked.</param>
    /// <param name="traffic">Counts the bytes of both sides.</param>
    /// <param name="master">Where the master is now; null while nobody knows.</param>
    /// <param name="closed">Called once when the client is gone.</param>
    /// <param name="needsTicks">Called, from any thread, when <see cref="Tick"/> has to be called from now on.</param>
    public RouterClient(
        ConnectedSocket socket,
        TlsContext? upstreamTls,
        RouterLimits limits,
        TrafficCounters traffic,
        Func<MasterAddress?> master,
        Action<IRoutedClient> closed,
        Action needsTicks)
        : base(socket, traffic)
    {
        _upstreamTls = upstreamTls;
        _traffic = traffic;
        _session = new RouterSession(this, limits, NewId());
        _seeker = new UpstreamSeeker(master, address => _ = ConnectAsync(address));
        _closed = closed;
        _needsTicks = needsTicks;
    }

    /// <summary>A number for a new client.</summary>
    public static long NewId() => Interlocked.Increment(ref _lastId);

    private static long Now => Environment.TickCount64;

    private bool IsWaiting => !IsClosed && (_session.IsWaiting || _seeker.IsWanted || _clientPaused);

    /// <inheritdoc/>
    public bool Tick()
    {
        lock (_gate)
        {
            _session.Tick(Now);
            _seeker.Seek();
            ResumeClient();
            return IsWaiting;
        }
    }

    /// <inheritdoc/>
    public void MasterLeaves(string masterName)
    {
        lock (_gate)
        {
            _session.MasterLeaves(Now);
            AskForTicks();
        }
    }

    /// <inheritdoc/>
    public void MastersMoved()
    {
        lock (_gate)
        {
            if (_seeker.IsElsewhere)
                _session.MasterMoved(Now);
            else
                _seeker.Seek();
            AskForTicks();
        }
    }

    /// <inheritdoc/>
    protected override bool OnInput()
    {
        lock (_gate)
        {
            InputStart = _session.ClientInput(Buffer, InputStart, InputEnd, Now);
            _clientPaused = !_session.WantsInput || _upstream?.UnsentBytes > UnsentBytesMax;
            AskForTicks();
            return !_clientPaused;
        }
    }

    /// <inheritdoc/>
    protected override void OnClosed()
    {
        lock (_gate)
        {
            _seeker.End();
            _upstream?.Close();
        }
        _closed(this);
    }

    /// <inheritdoc/>
    protected override void OnDrained()
    {
        UpstreamConnection? resume = null;
        lock (_gate)
        {
            if (_upstreamPaused)
            {
                _upstreamPaused = false;
                resume = _upstream;
            }
        }
        resume?.Resume();
    }

    /// <inheritdoc/>
    public bool OnUpstreamInput(UpstreamConnection upstream)
    {
        lock (_gate)
        {
            if (upstream != _upstream)
                return false;
            // Taken under the lock: once the client has caught up, another thread goes on receiving.
            upstream.Take(_session.UpstreamInput(upstream.Unread, Now));
            _upstreamPaused = UnsentBytes > UnsentBytesMax;

            // A refusal waits for the next master, and only time can say that there is none.
            AskForTicks();
            return !_upstreamPaused;
        }
    }

    /// <inheritdoc/>
    public void OnUpstreamClosed(UpstreamConnection upstream)
    {
        lock (_gate)
        {
            if (upstream != _upstream)
                return;
            _upstream = null;
            _upstreamPaused = false;
            _seeker.Lost();
            _session.UpstreamLost();
            ResumeClient();
            AskForTicks();
        }
    }

    /// <inheritdoc/>
    public void OnUpstreamDrained()
    {
        lock (_gate)
            ResumeClient();
    }

    void IRouterEffects.SendToClient(OutputBuffer bytes) => Send(bytes);

    void IRouterEffects.SendToUpstream(OutputBuffer bytes)
    {
        if (_upstream is { } upstream)
            upstream.Send(bytes);
        else
            bytes.Clear();
    }

    void IRouterEffects.ConnectUpstream() => _seeker.Want();

    void IRouterEffects.DisconnectUpstream() => _upstream?.Close();

    void IRouterEffects.CloseClient() => CloseWhenSent();

    private void AskForTicks()
    {
        if (IsWaiting)
            _needsTicks();
    }

    private void ResumeClient()
    {
        if (!_clientPaused || !_session.WantsInput || _upstream?.UnsentBytes > UnsentBytesMax)
            return;
        _clientPaused = false;
        ThreadPool.UnsafeQueueUserWorkItem(static client => client.ContinueReceiving(), this, preferLocal: false);
    }

    private async Task ConnectAsync(MasterAddress address)
    {
        UpstreamConnection? connection = null;
        try
        {
            connection = new UpstreamConnection(await Connector.ConnectAsync(address.Host, address.Port, _upstreamTls).ConfigureAwait(false), _traffic, this);
        }
        catch (Exception e) when (Connector.IsFailure(e))
        {
            // The router's next tick, or the announcement of another master, tries again.
        }
        lock (_gate)
        {
            if (connection is null)
            {
                _seeker.Failed(address);
                return;
            }
            if (!_seeker.Arrived(address))
            {
                connection.Close();
                return;
            }
            _upstream = connection;
            _session.UpstreamConnected();
            ResumeClient();
        }
        connection.StartReceiving();
    }
}
