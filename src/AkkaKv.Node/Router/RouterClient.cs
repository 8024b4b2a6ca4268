using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Routing;

namespace AkkaKv.Node.Router;

/// <summary>
/// The sockets of one routed client: performs what its <see cref="RouterSession"/> asks for. Input of both sides and the router's
/// ticks come on different threads; a lock makes them one sequence.
/// </summary>
internal sealed class RouterClient : TcpConnection, IRoutedClient, IUpstreamOwner, IRouterEffects
{
    /// <summary>Unsent bytes towards one side from which on nothing more is read from the other.</summary>
    private const long UnsentBytesMax = 1024 * 1024;

    private readonly Lock _gate = new();
    private readonly RouterSession _session;
    private readonly RouterContext _context;
    private readonly IClock _clock;
    private readonly UpstreamSeeker _seeker;
    private UpstreamConnection? _upstream;
    private bool _clientPaused;
    private bool _upstreamPaused;

    /// <summary>Takes over a client's socket.</summary>
    public RouterClient(ConnectedSocket socket, RouterContext context)
        : base(socket, context.Traffic)
    {
        (_context, _clock) = (context, context.Machine.Clock);
        _session = new RouterSession(this, context.Limits, context.Ids.Next());
        _seeker = new UpstreamSeeker(() => context.Masters.Master, address => context.Connect(address, this, OnConnectEnded));
    }

    private long Now => _clock.MonotonicMs;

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
        _context.Clients.Remove(this);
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
            _context.Clients.Ticker.Request();
    }

    private void ResumeClient()
    {
        if (!_clientPaused || !_session.WantsInput || _upstream?.UnsentBytes > UnsentBytesMax)
            return;
        _clientPaused = false;
        ContinueReceivingLater();
    }

    private void OnConnectEnded(MasterAddress address, UpstreamConnection? connection)
    {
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
