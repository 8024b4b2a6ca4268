namespace AkkaKv.Node.Peers;

/// <summary>
/// Limits the published messages in flight to one other node, which remoting would otherwise queue without limit. A probe follows the messages, and its answer
/// confirms that all earlier ones have arrived or are lost. Messages beyond the limit are dropped, since PUBLISH promises at-most-once delivery.
/// </summary>
internal sealed class PublishFlowControl
{
    /// <summary>The most bytes of published messages that may be unconfirmed by one node.</summary>
    public const long BytesMax = 64 * 1024 * 1024;

    /// <summary>The memory of a queued message in addition to its channel and payload.</summary>
    private const int OverheadBytes = 256;

    private const long ProbeEveryBytes = 1024 * 1024;

    private long _sent;
    private long _probed;
    private long _confirmed;
    private long _dropped;

    /// <summary>Whether a published message of this size may be sent to the node; if so, the message is counted.</summary>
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

    /// <summary>If a flow control probe is due, returns the total bytes of published messages sent so far, which the probe carries; otherwise null.</summary>
    /// <param name="again">Whether to repeat a probe that may have been lost. A probe is then due whenever enough bytes are unconfirmed.</param>
    public long? TakeProbe(bool again) => _sent - (again ? _confirmed : _probed) >= ProbeEveryBytes ? _probed = _sent : null;

    /// <summary>
    /// Handles the reply to a pub/sub flow control probe. The confirmed position is clamped, because the reply may be meant for an earlier process at the same
    /// address.
    /// </summary>
    public void Confirm(long position) => _confirmed = Math.Clamp(position, _confirmed, _sent);

    /// <summary>The number of published messages dropped since the last call.</summary>
    public long TakeDropped()
    {
        var dropped = _dropped;
        _dropped = 0;
        return dropped;
    }
}
