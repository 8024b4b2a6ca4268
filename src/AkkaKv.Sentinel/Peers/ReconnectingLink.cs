using AkkaKv.Protocol;

namespace AkkaKv.Sentinel;

/// <summary>
/// A bare, reconnecting RESP connection, to a Redis Sentinel or for subscribing at an instance. Its owner decides what to send and when it times out.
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

    /// <summary>When data last arrived, or the connection was established.</summary>
    public long HeardAt { get; private set; }

    /// <summary>When <see cref="Maintain"/> has something to do next.</summary>
    public long NextDeadline => Number == 0 ? _connectAt : _isConnecting ? _since + monitor.Timings.ConnectTimeoutMs : long.MaxValue;

    public void Maintain()
    {
        if (Number == 0 && monitor.Now >= _connectAt)
        {
            Number = monitor.NextLinkNumber();
            _isConnecting = true;
            _since = monitor.Now;
            monitor.Outbox.Add(new OpenLink(Number, Address));
        }
        else if (_isConnecting && monitor.Now - _since >= monitor.Timings.ConnectTimeoutMs)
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
