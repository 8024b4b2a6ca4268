namespace AkkaKv.Simulation.Links;

/// <summary>
/// One end of a simulated TCP connection. Like a kernel socket, it holds the bytes in flight to the peer and the received bytes that have not been read.
/// </summary>
internal sealed class SimulatedTcpEndpoint
{
    private readonly NetworkFabric _fabric;
    private readonly int _servicePort;
    private readonly Queue<(byte[] Bytes, long ArrivesUs)> _sent = new();
    private readonly Queue<byte[]> _arrived = new();
    private SimulatedTcpEndpoint? _peer;
    private int _readOffset;
    private int _sentBytes;
    private long _lastArrivalUs;
    private long _stalledUntilUs;
    private long _keepaliveUs;
    private bool _isTransmitting;
    private bool _hasVanished;

    private SimulatedTcpEndpoint(NetworkFabric fabric, string host, int port, int servicePort) =>
        (_fabric, Host, Port, _servicePort) = (fabric, host, port, servicePort);

    /// <summary>Raised when data, the end of the stream or a reset arrives at this end of the TCP connection, or when there is room to send again.</summary>
    public event Action? Changed;

    public string Host { get; }

    public int Port { get; }

    /// <summary>The shard copy that has opened this end; 0 for any other part of a process.</summary>
    public int Copy { get; set; }

    public SimulatedTcpEndpoint Peer => _peer!;

    public bool IsClosed { get; private set; }

    public bool IsReset { get; private set; }

    /// <summary>Whether the peer has closed the TCP connection. Data that it sent earlier may still be unread.</summary>
    public bool HasPeerEnded { get; private set; }

    public int UnreadBytes { get; private set; }

    public long ReadBytes { get; private set; }

    public bool IsRetransmitting =>
        _sent.Count > 0 && (_stalledUntilUs > _fabric.Queue.NowUs || !_fabric.IsOpenBothWays(Host, Peer.Host, _servicePort));

    public int Room => Math.Max(0, _fabric.Weather.WindowBytes - _sentBytes - Peer.UnreadBytes);

    /// <summary>Whether a sender found the connection's buffer full (see <see cref="Room"/>) and is waiting for space.</summary>
    public bool WaitsForRoom { get; set; }

    /// <summary>An extra delay, in microseconds, for the bytes that this end of the connection sends. It is added to the network's usual delay.</summary>
    public long ExtraDelayUs { get; set; }

    public static (SimulatedTcpEndpoint Client, SimulatedTcpEndpoint Server) CreatePair(
        NetworkFabric fabric, string clientHost, int clientPort, string serverHost, int serverPort)
    {
        var (client, server) = (new SimulatedTcpEndpoint(fabric, clientHost, clientPort, serverPort),
            new SimulatedTcpEndpoint(fabric, serverHost, serverPort, serverPort));
        (client._peer, server._peer) = (server, client);
        return (client, server);
    }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        if (IsClosed || IsReset || bytes.IsEmpty)
        {
            return;
        }

        _fabric.OnSent(this, bytes);
        while (bytes.Length > 1 && _fabric.Random.Chance(_fabric.Weather.SplitChance))
        {
            var length = (int)_fabric.Random.Between(1, bytes.Length - 1);
            Enqueue(bytes[..length].ToArray());
            bytes = bytes[length..];
        }
        Enqueue(bytes.ToArray());
    }

    public int Read(Span<byte> target)
    {
        var count = 0;
        while (count < target.Length && _arrived.TryPeek(out var segment))
        {
            var length = Math.Min(segment.Length - _readOffset, target.Length - count);
            segment.AsSpan(_readOffset, length).CopyTo(target[count..]);
            (count, _readOffset) = (count + length, _readOffset + length);
            if (_readOffset < segment.Length)
            {
                break;
            }

            _arrived.Dequeue();
            _readOffset = 0;
        }

        (UnreadBytes, ReadBytes) = (UnreadBytes - count, ReadBytes + count);
        if (count > 0 && Peer.WaitsForRoom)
        {
            Peer.NotifySoon();
        }

        return count;
    }

    /// <summary>
    /// Closes this end of the simulated TCP connection, when its process closes the socket or is killed. The pending bytes are still sent, followed by an empty
    /// segment that signals the end of the stream.
    /// </summary>
    public void Close()
    {
        if (IsClosed)
        {
            return;
        }

        if (!IsReset)
        {
            Enqueue([]);
        }

        Release();
    }

    /// <summary>Drops the bytes that have not reached the peer. Nothing may be written afterwards.</summary>
    public void DiscardOutput()
    {
        _sent.Clear();
        _sentBytes = 0;
    }

    /// <summary>Half-closes the TCP connection: the peer sees the end of the stream, but this end can still receive.</summary>
    public void ShutDownSending()
    {
        if (!IsClosed && !IsReset)
        {
            Enqueue([]);
        }
    }

    /// <summary>Enables TCP keepalive. Probes are only simulated when the peer's machine has lost power.</summary>
    public void SetKeepalive(long periodUs)
    {
        _keepaliveUs = periodUs;
        PlanProbe();
    }

    /// <summary>
    /// Simulates a power loss on this end's machine. The peer notices only through TCP keepalive, or by sending something after the machine has restarted.
    /// </summary>
    public void Vanish()
    {
        _sent.Clear();
        _sentBytes = 0;
        if (!IsClosed)
        {
            Release();
        }

        _hasVanished = true;
        Peer.PlanProbe();
    }

    /// <summary>Receives a reset. Bytes that arrived before it can still be read.</summary>
    public void Reset()
    {
        if (IsReset)
        {
            return;
        }

        IsReset = true;
        _sent.Clear();
        _sentBytes = 0;
        Changed?.Invoke();
    }

    /// <summary>Delays everything that this end of the TCP connection sends, for a while.</summary>
    public void Stall(long durationUs) => _stalledUntilUs = _fabric.Queue.NowUs + durationUs;

    /// <summary>
    /// Simulates TCP keepalive towards a peer whose machine lost power. If the machine is reachable again, it answers the first probe with a reset; otherwise
    /// the connection is reset after one more keepalive period.
    /// </summary>
    private void PlanProbe()
    {
        if (_keepaliveUs > 0 && Peer._hasVanished && !IsClosed)
        {
            _fabric.Queue.After(
                _keepaliveUs, () => _fabric.Queue.After(_fabric.Check(Host, Peer.Host, _servicePort) == PacketDeliveryOutcome.Open ? 0 : _keepaliveUs, Reset));
        }
    }

    private void Release()
    {
        IsClosed = true;
        Changed = null;
        _arrived.Clear();
        UnreadBytes = 0;
        _fabric.Forget(this);
        if (Peer.WaitsForRoom)
        {
            Peer.NotifySoon();
        }
    }

    private void NotifySoon()
    {
        WaitsForRoom = false;
        _fabric.Queue.After(_fabric.DrawDelayUs(), () => Changed?.Invoke());
    }

    private void Enqueue(byte[] bytes)
    {
        _lastArrivalUs = Math.Max(_lastArrivalUs, _fabric.Queue.NowUs + _fabric.DrawDelayUs() + ExtraDelayUs);
        _sent.Enqueue((bytes, _lastArrivalUs));
        _sentBytes += bytes.Length;
        if (!_isTransmitting)
        {
            PlanTransmission();
        }
    }

    private void PlanTransmission()
    {
        _isTransmitting = _sent.TryPeek(out var next);
        if (_isTransmitting)
        {
            _fabric.Queue.After(Math.Max(next.ArrivesUs, _stalledUntilUs) - _fabric.Queue.NowUs, Transmit);
        }
    }

    private void Transmit()
    {
        var nowUs = _fabric.Queue.NowUs;
        if (_sent.Count == 0 || _stalledUntilUs > nowUs)
        {
            PlanTransmission();
            return;
        }

        // Retry the transmission later even if the firewall rejects packets instead of dropping them: Linux does not close an established connection on the
        // ICMP message of a REJECT rule.
        if (_fabric.Check(Host, Peer.Host, _servicePort) != PacketDeliveryOutcome.Open)
        {
            _fabric.RetryLater(Transmit);
            return;
        }

        if (Peer.IsClosed || Peer.IsReset)
        {
            _sent.Clear();
            _sentBytes = 0;
            _isTransmitting = false;
            _fabric.Queue.After(_fabric.DrawDelayUs(), Reset);
            return;
        }

        while (_sent.TryPeek(out var next) && next.ArrivesUs <= nowUs)
        {
            _sent.Dequeue();
            _sentBytes -= next.Bytes.Length;
            Peer.Arrive(next.Bytes);
        }
        PlanTransmission();
        Peer.Changed?.Invoke();
    }

    private void Arrive(byte[] bytes)
    {
        if (bytes.Length == 0)
        {
            HasPeerEnded = true;
            return;
        }
        _arrived.Enqueue(bytes);
        UnreadBytes += bytes.Length;
    }
}
