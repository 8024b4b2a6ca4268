namespace AkkaKv.Node.Peers;

/// <summary>
/// Bounds the published messages that are on their way to one other node; remoting would queue them without limit. A probe travels behind the messages, and its answer says that
/// all before it have arrived or are lost. Beyond the bound messages are dropped, as PUBLISH promises delivery at most once.
/// </summary>
internal sealed class PublishWindow
{
    /// <summary>The most bytes that may be unconfirmed.</summary>
    public const long BytesMax = 64 * 1024 * 1024;

    /// <summary>What a queued message takes beside its channel and payload.</summary>
    private const int OverheadBytes = 256;

    private const long ProbeEveryBytes = 1024 * 1024;

    private long _sent;
    private long _probed;
    private long _confirmed;
    private long _dropped;

    /// <summary>Whether a message of so many bytes may be sent; if so, it is counted.</summary>
    public bool TrySend(int bytes)
    {
        if (_sent - _confirmed >= BytesMax)
        {
            _dropped++;
            return false;
        }

        _sent += bytes + OverheadBytes;
        return true;
    }

    /// <summary>The position to send a probe for now; null: none is due.</summary>
    /// <param name="again">Probes may have been lost, so one is due whenever much is unconfirmed.</param>
    public long? TakeProbe(bool again) => _sent - (again ? _confirmed : _probed) >= ProbeEveryBytes ? _probed = _sent : null;

    /// <summary>A probe was answered. It may be one for an earlier process at the same address.</summary>
    public void Confirm(long position) => _confirmed = Math.Clamp(position, _confirmed, _sent);

    /// <summary>How many messages were dropped since this was asked last.</summary>
    public long TakeDropped()
    {
        var dropped = _dropped;
        _dropped = 0;
        return dropped;
    }
}
