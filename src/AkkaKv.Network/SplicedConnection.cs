using AkkaKv.Protocol;

namespace AkkaKv.Network;

/// <summary>One of two connections that pass their input to each other, and end together. Each is read only as fast as the other can send.</summary>
public sealed class SplicedConnection : TcpConnection
{
    private const int BacklogBytesMax = 256 * 1024;

    private readonly OutputBuffer _passed = new();
    private readonly SplicedConnection _other;
    private readonly bool _isCaller;
    private int _isPaused;

    private SplicedConnection(ConnectedSocket caller, ConnectedSocket server, TrafficCounters traffic)
        : base(caller, traffic) => (_other, _isCaller) = (new SplicedConnection(server, this, traffic), true);

    private SplicedConnection(ConnectedSocket server, SplicedConnection caller, TrafficCounters traffic)
        : base(server, traffic) => _other = caller;

    /// <summary>Takes over both sockets. Returns the caller's connection, whose end drops the requests that the server has not got yet.</summary>
    public static TcpConnection Join(ConnectedSocket caller, ConnectedSocket server, TrafficCounters traffic)
    {
        var connection = new SplicedConnection(caller, server, traffic);
        connection._other.StartReceiving();
        connection.StartReceiving();
        return connection;
    }

    /// <inheritdoc/>
    protected override bool OnInput()
    {
        _passed.Write(Buffer.AsSpan(InputStart..InputEnd));
        InputStart = InputEnd;
        _other.Send(_passed);
        if (_other.UnsentBytes < BacklogBytesMax)
        {
            return true;
        }

        // The send may have finished just before the pause was announced.
        Interlocked.Exchange(ref _isPaused, 1);
        return _other.UnsentBytes == 0 && TryEndPause();
    }

    /// <inheritdoc/>
    protected override void OnDrained()
    {
        if (_other.TryEndPause())
        {
            _other.ContinueReceivingLater();
        }
    }

    /// <inheritdoc/>
    protected override void OnClosed()
    {
        if (!_isCaller)
        {
            _other.CloseWhenSent();
        }
        else if (!_other.IsClosed)
        {
            _other.DiscardOutputOnClose();
            _other.Close();
        }
    }

    private bool TryEndPause() => Interlocked.Exchange(ref _isPaused, 0) == 1;
}
