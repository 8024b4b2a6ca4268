using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Peers;

/// <summary>
/// A plain RESP connection that reconnects automatically. It is used to talk to a Redis Sentinel, or for a pub/sub subscription on a monitored node. Its owner
/// decides what to send and when the connection has timed out.
/// </summary>
internal sealed class ReconnectingLink(MasterMonitorState monitor, HostPort address)
{
    private const long ReconnectPauseMs = 1_000;

    private bool _isConnecting;
    private long _since;
    private long _connectAt = monitor.Now;

    public HostPort Address { get; } = address;

    /// <summary>The number that identifies the current connection; 0 when there is no connection.</summary>
    public int Number { get; private set; }

    public bool IsUp => Number != 0 && !_isConnecting;

    /// <summary>The time at which the connection last received data or, before any data, was established.</summary>
    public long HeardAt { get; private set; }

    /// <summary>The time at which <see cref="Maintain"/> must next be called, to reconnect or to time out a connection attempt.</summary>
    public long NextDeadline => Number == 0 ? _connectAt : _isConnecting ? _since + ConnectTimeoutMs : long.MaxValue;

    private long ConnectTimeoutMs => monitor.Timings.ConnectTimeoutMs + monitor.Timings.HandshakeMs;

    public void Maintain()
    {
        if (Number == 0 && monitor.Now >= _connectAt)
        {
            Number = monitor.NextLinkNumber();
            _isConnecting = true;
            _since = monitor.Now;
            monitor.Outbox.Add(new OpenLink(Number, Address));
        }
        else if (_isConnecting && monitor.Now - _since >= ConnectTimeoutMs)
        {
            Close();
        }
    }

    public void Opened()
    {
        _isConnecting = false;
        HeardAt = monitor.Now;
    }

    public void Heard() => HeardAt = monitor.Now;

    public void Failed()
    {
        Number = 0;
        _isConnecting = false;
        _connectAt = monitor.Now + ReconnectPauseMs;
    }

    public void Send(SentCommandPurpose tag, params string[] arguments) => monitor.Outbox.Add(new SendCommand(Number, tag, arguments));

    public void Close()
    {
        if (Number == 0)
        {
            return;
        }

        monitor.Outbox.Add(new CloseLink(Number));
        Failed();
    }
}
