namespace AkkaKv.Actors.Remoting;

/// <summary>
/// Detects a silently broken connection between two nodes, at no cost while it is idle. A node that receives data and has sent nothing for a while sends a
/// receipt; a node that sends and receives nothing back closes the connection.
/// </summary>
/// <remarks>
/// Heartbeats are avoided because gossip eventually connects every pair of nodes, so their cost would grow with the cluster's size. Times are monotonic
/// milliseconds. Not thread-safe.
/// </remarks>
/// <param name="now">When the connection was made.</param>
/// <param name="patienceMs">How many milliseconds to wait for the peer's acknowledgement before the connection counts as dead.</param>
internal sealed class ConnectionFailureDetector(long now, long patienceMs)
{
    /// <summary>
    /// A node that has sent nothing for this long answers incoming data with a receipt (a small acknowledgement frame). Nodes that exchange messages every
    /// second need none.
    /// </summary>
    private const long ReceiptAfterMs = 1_500;

    /// <summary>A peer that has been silent for this long must acknowledge the next data sent to it.</summary>
    private const long AckRequiredAfterMs = 2_000;

    private long _heardAt = now;
    private long? _writtenAt;
    private long? _awaitingAckSince;

    /// <summary>
    /// The frame with which a node acknowledges received data. It is an Akka.Remote heartbeat, so nodes that expect heartbeats accept it. An extra Protocol
    /// Buffers field (number 15), which their parsers ignore, distinguishes it from a real heartbeat, which must be answered.
    /// </summary>
    public static ReadOnlySpan<byte> Receipt => [0x12, 0x02, 0x08, 0x03, 0x78, 0x01];

    /// <summary>Called before each write. Returns false if the connection is dead.</summary>
    public bool OnWrite(long now)
    {
        _writtenAt = now;
        if (now - _heardAt >= AckRequiredAfterMs)
        {
            _awaitingAckSince ??= now;
        }

        return !(now - _awaitingAckSince > patienceMs);
    }

    /// <summary>
    /// Called when bytes have arrived. Returns true if an acknowledgement must be sent, which is never the case before Akka.Remote has sent its first frame.
    /// </summary>
    /// <param name="isReceipt">Whether the received bytes are only the peer's acknowledgement of data that this node sent.</param>
    /// <param name="now">The current time in monotonic milliseconds.</param>
    public bool OnReceived(bool isReceipt, long now)
    {
        (_heardAt, _awaitingAckSince) = (now, null);
        return !isReceipt && now - _writtenAt >= ReceiptAfterMs;
    }
}
