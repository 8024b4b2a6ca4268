namespace AkkaKv.Actors.Remoting;

/// <summary>
/// Notices a connection between two nodes that has died without a word, at no cost while it is idle: who gets something and has said nothing for a while sends a receipt, and who
/// writes and hears nothing gives up.
/// </summary>
/// <remarks>
/// Gossip connects every node with every other sooner or later, so heartbeats on each connection would grow with the cluster. Times are monotonic milliseconds. Not thread-safe.
/// </remarks>
/// <param name="now">When the connection was made.</param>
/// <param name="patienceMs">So long a receipt may take.</param>
internal sealed class LinkLiveness(long now, long patienceMs)
{
    /// <summary>Who has written nothing for so long answers with a receipt. Nodes that talk once a second need none.</summary>
    private const long ReceiptAfterMs = 1_500;

    /// <summary>Who has not been heard for so long is sure to owe one.</summary>
    private const long OwedAfterMs = 2_000;

    private long _heardAt = now;
    private long? _writtenAt;
    private long? _owedSince;

    /// <summary>
    /// Akka.Remote's heartbeat, so that it satisfies a node that expects heartbeats, with a field more (15) that Protocol Buffers pass over: by that it is told from the heartbeats
    /// of such a node, which have to be answered.
    /// </summary>
    public static ReadOnlySpan<byte> Receipt => [0x12, 0x02, 0x08, 0x03, 0x78, 0x01];

    /// <summary>Something is about to be written. False: the connection is dead.</summary>
    public bool Writes(long now)
    {
        _writtenAt = now;
        if (now - _heardAt >= OwedAfterMs)
            _owedSince ??= now;
        return !(now - _owedSince > patienceMs);
    }

    /// <summary>Bytes have come. True: a receipt is to be sent, which never is before Akka.Remote's own greeting.</summary>
    /// <param name="isReceipt">They are a receipt and nothing else.</param>
    /// <param name="now">The time.</param>
    public bool Hears(bool isReceipt, long now)
    {
        (_heardAt, _owedSince) = (now, null);
        return !isReceipt && now - _writtenAt >= ReceiptAfterMs;
    }
}
