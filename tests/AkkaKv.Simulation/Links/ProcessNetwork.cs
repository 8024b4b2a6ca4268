using System.Net;
using System.Net.Sockets;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Machines;

namespace AkkaKv.Simulation.Links;

/// <summary>The network as one process sees it. Hosts are known by their addresses; there is no name service and no TLS.</summary>
internal sealed class ProcessNetwork(NetworkFabric fabric, string host, ProcessLifetime life, IBackgroundWorkRunner workers) : INetwork
{
    private readonly List<SimulatedListener> _listeners = [];
    private uint _eventQuestions;

    /// <summary>Chooses the sockets that throw <see cref="Defect"/>.</summary>
    public Func<SimulatedTcpEndpoint, bool> IsDefective { get; set; } = _ => false;

    public Exception Defect { get; set; } = new InjectedDefectException();

    /// <summary>
    /// Whether the simulated socket thread has more events to handle in its current poll. It is usually true during a socket event, so that tests cover both
    /// batched and unbatched output.
    /// </summary>
    public bool HasEventsLeft => life.IsInSocketEvent && ++_eventQuestions % 6 > 1;

    public void Connect(ConnectRequest request, Action<ConnectResult> done)
    {
        if (life.IsOver)
        {
            return;
        }

        var timeoutUs = (long)(request.Timeout ?? TcpConnector.Timeout).TotalMicroseconds;
        fabric.Connect(host, fabric.HostAt(request.Host), request.Port, timeoutUs, (end, isRefused) =>
        {
            if (life.IsOver)
            {
                end?.Close();
                return;
            }
            end?.Copy = request.Copy;
            var result = end is not null ? new ConnectResult(SocketOf(end))
                : isRefused ? new ConnectResult(new ConnectException(SocketError.ConnectionRefused, $"Connection refused: {request.Host}:{request.Port}"))
                : new ConnectResult(new ConnectException(SocketError.TimedOut, $"No answer in time: {request.Host}:{request.Port}"));
            life.Deliver(() => done(result));
        });
    }

    public IListener Listen(string hosts, int port, int tlsPort, int backlog, TlsContext tls, Action<ConnectedSocket> accepted)
    {
        var listener = new SimulatedListener(fabric, host, port, end => life.After(0, () => accepted(SocketOf(end))));
        _listeners.Add(listener);
        if (life.IsOver)
        {
            listener.Dispose();
        }

        return listener;
    }

    public IListener ListenUnix(string path, UnixFileMode permissions, string group, int backlog, Action<ConnectedSocket> accepted) =>
        throw new NotSupportedException("Simulated nodes have no Unix sockets.");

    public void AreSameHost(string a, string b, TimeSpan retryFor, Action<bool> done) => workers.Run(() => done(a == b));

    public void IsOwnHost(string other, Action<bool> done) => workers.Run(() => done(other == fabric.AddressOf(host)));

    /// <summary>
    /// Simulates deferring an action until the socket thread finishes its current poll. The action runs after a short delay, as the real thread may handle
    /// other socket events first.
    /// </summary>
    public bool TryAtEndOfRound(Action action)
    {
        if (life.IsInSocketEvent)
        {
            workers.Run(action);
        }

        return life.IsInSocketEvent;
    }

    /// <summary>A channel's event is a socket event, so that the batches of a router's clients form groups.</summary>
    public bool TryAddEvent(Action action) => TryAtEndOfRound(() =>
    {
        life.IsInSocketEvent = true;
        action();
        life.IsInSocketEvent = false;
    });

    public void RunBlocking(Action work, Action done) => ((SimulatedBackgroundWorkRunner)workers).RunOnDisk(work + done);

    public bool CanResolve(string other) => IPAddress.TryParse(other, out _);

    /// <summary>Simulates the end of a process: its connections are closed, or after a power cut they vanish without the peers being told.</summary>
    public void End(bool isPowerCut)
    {
        _listeners.ForEach(listener => listener.Dispose());
        foreach (var end in fabric.OpenEnds.Where(end => end.Host == host).ToList())
        {
            if (isPowerCut)
            {
                end.Vanish();
            }
            else
            {
                end.Close();
            }
        }
    }

    private SimulatedSocket SocketOf(SimulatedTcpEndpoint end) => new(end, life, workers) { Defect = IsDefective(end) ? Defect : null };

    private sealed class SimulatedListener : IListener
    {
        private readonly NetworkFabric _fabric;
        private readonly string _host;
        private readonly int _port;
        private readonly Action<SimulatedTcpEndpoint> _accepted;
        private List<SimulatedTcpEndpoint>? _backlog = [];
        private bool _isClosed;

        public SimulatedListener(NetworkFabric fabric, string host, int port, Action<SimulatedTcpEndpoint> accepted)
        {
            (_fabric, _host, _port, _accepted) = (fabric, host, port, accepted);
            EndPoints = [new IPEndPoint(IPAddress.Parse(host), CopyPorts.MachinePortOf(port))];
            fabric.Listen(host, port, end => (_backlog is null ? accepted : _backlog.Add)(end));
        }

        public IReadOnlyList<IPEndPoint> EndPoints { get; }

        public void Start()
        {
            _backlog?.ForEach(_accepted);
            _backlog = null;
        }

        public void Dispose()
        {
            if (_isClosed)
            {
                return;
            }

            _isClosed = true;
            _fabric.StopListening(_host, _port);
            _backlog?.ForEach(end => end.Close());
        }
    }
}
