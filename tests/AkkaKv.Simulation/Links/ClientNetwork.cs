using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Links;

/// <summary>The network of a host that runs clients or an operator's tools.</summary>
internal sealed class ClientNetwork(NetworkFabric fabric, string ownHost) : IClientNetwork
{
    private const long ConnectTimeoutUs = 2_000_000;

    public IClientSocket Connect(string host, int port, Action<byte[]> received, Action<bool> closed)
    {
        var socket = new ClientSocket(received, closed);
        fabric.Connect(ownHost, host, port, ConnectTimeoutUs, (end, _) => socket.OnConnected(end));
        return socket;
    }

    private sealed class ClientSocket(Action<byte[]> received, Action<bool> closed) : IClientSocket
    {
        private readonly List<byte[]> _unsent = [];
        private SimulatedTcpEndpoint? _end;
        private bool _isClosed;

        public bool IsReset => _end is { IsReset: true };

        public void Send(ReadOnlySpan<byte> bytes)
        {
            if (_end is null)
            {
                _unsent.Add(bytes.ToArray());
            }
            else
            {
                _end.Write(bytes);
            }
        }

        public void Close()
        {
            _isClosed = true;
            _end?.Close();
        }

        public void OnConnected(SimulatedTcpEndpoint? end)
        {
            _end = end;
            if (_isClosed)
            {
                end?.Close();
                return;
            }
            if (end is null)
            {
                _isClosed = true;
                closed(false);
                return;
            }
            _unsent.ForEach(bytes => end.Write(bytes));
            _unsent.Clear();
            end.Changed += () => Receive(end);
            Receive(end);
        }

        private void Receive(SimulatedTcpEndpoint end)
        {
            if (end.UnreadBytes > 0)
            {
                var bytes = new byte[end.UnreadBytes];
                end.Read(bytes);
                received(bytes);
            }
            if (_isClosed || !(end.HasPeerEnded || end.IsReset))
            {
                return;
            }

            Close();
            closed(true);
        }
    }
}
