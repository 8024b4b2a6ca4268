using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Routes;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Router.Host;

/// <summary>The services that all loops of one router share.</summary>
/// <param name="Machine">The router's clock, network and worker threads.</param>
/// <param name="Router">The router's actor, which runs the timers.</param>
/// <param name="LinkTls">The certificates for connections to masters; null: without TLS.</param>
/// <param name="Log">The router's log.</param>
/// <param name="Routes">Connects to the masters.</param>
internal sealed record RouterContext(MachineServices Machine, IMailbox Router, TlsContext? LinkTls, ILog Log, MasterRoutes Routes)
{
    /// <summary>Counts the bytes that the router exchanges with clients and masters.</summary>
    public TrafficCounters Traffic { get; } = new();

    /// <summary>Assigns ids to new clients.</summary>
    public RouterClientIdAllocator Ids { get; } = new(Machine.Random);
}

/// <summary>
/// Hosts one of the router's event loops (<see cref="RouterLoop"/>). The loop's sockets are served by one thread where possible, and a lock protects the loop
/// against calls from timers, TLS and other threads.
/// </summary>
internal sealed class RouterLoopHost : IRouterHost
{
    /// <summary>
    /// The TCP keepalive time of the router's connections to masters. A machine that loses power does not close its connections. If it comes back as master,
    /// only a keepalive probe reveals that a connection on which the router sends nothing is dead.
    /// </summary>
    private const int KeepaliveSeconds = 10;

    private readonly Lock _gate = new();
    private readonly Queue<Action> _deferred = new();
    private readonly RouterContext _context;
    private readonly int _thread;
    private readonly OnDemandTimer _ticks;
    private readonly OnDemandTimer _cron;
    private readonly Action _flush;
    private bool _isFlushDue;

    /// <summary>Creates the router loop of one socket thread.</summary>
    public RouterLoopHost(RouterContext context, RouterSharedState common, bool hasShards, int thread)
    {
        (_context, _thread, _flush) = (context, thread, FlushAtEndOfRound);
        Loop = new RouterLoop(this, common, context.Machine.Clock, hasShards);
        _ticks = new OnDemandTimer(context.Router, RouterLimits.TickInterval, () => Ask(Loop.Tick));
        _cron = new OnDemandTimer(context.Router, RouterLimits.CronInterval, () => Ask(Loop.Cron));
    }

    /// <summary>The router loop. Use it only inside <see cref="Enter"/>, <see cref="Run"/> or <see cref="Ask"/>.</summary>
    public RouterLoop Loop { get; }

    /// <summary>
    /// The client connections that stay open during the router's shutdown until their replies are delivered. Like <see cref="Loop"/>, use it only while holding
    /// the loop's lock.
    /// </summary>
    public LingeringSockets Lingering { get; } = new();

    /// <summary>The connections that the loop passes on to data nodes and sentinels. Use it only while holding the loop's lock.</summary>
    public List<OperatorConnection> Operators { get; } = [];

    /// <summary>Locks the router loop until the result is disposed.</summary>
    public LoopLockScope Enter()
    {
        _gate.Enter();
        Loop.Begin();
        return new LoopLockScope(this);
    }

    /// <summary>
    /// Runs an action on the router's event loop. If called from inside the loop, as some socket callbacks are, the action is queued until the loop's current
    /// call returns.
    /// </summary>
    public void Run(Action work)
    {
        if (_gate.IsHeldByCurrentThread)
        {
            _deferred.Enqueue(work);
            return;
        }

        using var turn = Enter();
        Guarded(work);
    }

    /// <summary>Runs a function on the router loop like <see cref="Run"/>, and returns its result. Must be called from outside the loop.</summary>
    public T Ask<T>(Func<T> question)
    {
        using var turn = Enter();
        return question();
    }

    /// <summary>Adds a new client's socket to the router loop.</summary>
    public void Accept(ConnectedSocket connected, Action ended)
    {
        connected.PreferredThread = _thread;
        RouterSocket socket;
        using (Enter())
        {
            var endpoint = Loop.Accept(connected.RemoteEndPoint.ToString(), connected.LocalEndPoint.ToString());
            try
            {
                socket = new RouterSocket(connected, _context.Traffic, this, endpoint) { Ended = ended };
            }
            catch
            {
                endpoint.OnClosed();
                throw;
            }

            endpoint.OnConnected(socket);
        }

        // The login is usually here already, and then leaves in one send with the opening of the client's channel.
        socket.StartReceivingNow();
    }

    /// <summary>Logs an exception that the router loop has thrown.</summary>
    public void OnDefect(Exception defect) =>
        _context.Log.Error(defect, "An internal error occurred while handling a connection. The router continues. Please report this as a bug");

    void IRouterHost.Connect(MasterAddress master, RouterEndpoint endpoint, bool isBusy)
    {
        var request = new ConnectRequest(master.Host, master.Port, _context.LinkTls)
        {
            IsLongLived = isBusy,
            MayStayInProcess = isBusy,
            PreferredThread = _thread,
        };
        _context.Routes.Connect(request, result =>
        {
            if (!result.IsConnected)
            {
                Run(endpoint.OnClosed);
                return;
            }

            result.Socket.SetKeepalive(KeepaliveSeconds);
            var socket = new RouterSocket(result.Socket, _context.Traffic, this, endpoint);
            Run(() => endpoint.OnConnected(socket));
            socket.StartReceiving();
        });
    }

    void IRouterHost.SuspectRoute(MasterAddress master) => _context.Routes.Suspect(new HostPort(master.Host, master.Port));

    long IRouterHost.NextClientId() => _context.Ids.Next();

    void IRouterHost.RequestTicks() => _ticks.Request();

    void IRouterHost.RequestCron() => _cron.Request();

    void IRouterHost.Post(Action work) => _context.Machine.Workers.Run(() => Run(work));

    void IRouterHost.Warn(string message) => _context.Log.Warning("{0}", message);

    bool IRouterHost.TryTakeOver(IRouterSocket client, in RequestArguments request)
    {
        if (Loop.IsDraining || Loop.Common.AdvertisedAddress is not { } advertised || client is not RouterSocket socket)
        {
            return false;
        }

        var (address, localAddress) = (socket.RemoteEndPoint.ToString(), socket.LocalEndPoint.ToString());
        if (MemberChallenge.IsRouted(request, "CONNECT"u8))
        {
            var connection = new OperatorConnection(this, _context, Loop.Common, socket, address);
            socket.Endpoint = connection;
            connection.Begin(OperatorRequest.Read(request));
            return true;
        }

        if (!MemberChallenge.IsRouted(request, "CHALLENGE"u8))
        {
            return false;
        }

        var challenge = new MemberChallenge(() => Loop.Common.Secret, [localAddress, advertised.ToString()], _context.Machine.Random);
        var login = new MemberLogin(socket, challenge, admit: () => (socket.Endpoint = Loop.AcceptDefaultUser(address, localAddress)).OnConnected(socket));
        socket.Endpoint = login;
        login.Begin(request);
        return true;
    }

    private void FlushAtEndOfRound()
    {
        using var turn = Enter();
        _isFlushDue = false;
        Flush();
    }

    private void Flush()
    {
        try
        {
            Loop.Flush();
        }
        catch (Exception defect)
        {
            OnDefect(defect);
            Loop.AbortDueClients();
        }
    }

    private void Guarded(Action work)
    {
        try
        {
            work();
        }
        catch (Exception defect)
        {
            OnDefect(defect);
        }
    }

    private void Leave()
    {
        try
        {
            while (_deferred.Count > 0 || (Loop.NeedsFlush && !_isFlushDue))
            {
                if (_deferred.TryDequeue(out var work))
                {
                    Guarded(work);
                }
                else if (_context.Machine.Network.TryAtEndOfRound(_flush))
                {
                    _isFlushDue = true;
                }
                else
                {
                    Flush();
                }
            }
        }
        finally
        {
            _gate.Exit();
        }
    }

    /// <summary>
    /// Holds the router loop's lock until disposed. Disposal also flushes the loop's pending output; on a socket thread the flush is postponed until all events
    /// of the current poll have been handled.
    /// </summary>
    public readonly struct LoopLockScope(RouterLoopHost host) : IDisposable
    {
        /// <inheritdoc/>
        public void Dispose() => host.Leave();
    }
}
