namespace AkkaKv.DataNode.Peers;

/// <summary>
/// Limits the pub/sub messages in flight to one other node, which Akka remoting would otherwise queue without limit. A probe is sent after the messages, and
/// its answer confirms that they are no longer in flight. Messages beyond the limit are dropped, since PUBLISH promises only at-most-once delivery.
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

    /// <summary>
    /// Whether flow control allows a pub/sub message to be sent to the peer node. If so, the message's bytes are counted as in flight; otherwise it is counted
    /// as dropped.
    /// </summary>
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

    /// <summary>
    /// Decides whether a pub/sub flow control probe is due to be sent to the peer node. If so, returns the value for the probe to carry: the total bytes of
    /// published messages sent so far. Otherwise returns null.
    /// </summary>
    /// <param name="again">
    /// Whether to repeat a flow control probe that may have been lost. If true, a probe is due whenever enough bytes are unconfirmed, even if an earlier probe
    /// already covered them.
    /// </param>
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
