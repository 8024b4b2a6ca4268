using AkkaKv.Client;
using AkkaKv.Network;

namespace AkkaKv.DataNode.Moves;

/// <summary>The connection from the source of a slot move to its target.</summary>
/// <param name="connected">The socket connected to the slot move's target.</param>
/// <param name="traffic">Counts the bytes sent and received on the slot move's connection.</param>
/// <param name="changed">Called on any thread when replies arrive, the send queue drains, or the connection closes.</param>
internal sealed class MoveLink(ConnectedSocket connected, TrafficCounters traffic, Action changed) : RespClientConnection(connected, traffic)
{
    private const long WatchIntervalMs = 500;

    private long? _watchedAtMs;

    /// <summary>The replies of the slot move's target.</summary>
    public MoveLinkReplyTracker Replies { get; } = new();

    /// <summary>Whether the target's machine fails to acknowledge packets. The socket is asked only twice a second.</summary>
    public bool IsLosingPackets(long nowMs)
    {
        _watchedAtMs ??= nowMs;
        if (nowMs - _watchedAtMs < WatchIntervalMs)
        {
            return false;
        }

        _watchedAtMs = nowMs;
        return IsRetransmitting;
    }

    /// <inheritdoc/>
    protected override bool OnInput()
    {
        while (TryReadRawReply(out var reply))
        {
            Replies.Add(reply);
        }

        changed();
        return !IsClosed;
    }

    /// <inheritdoc/>
    protected override void OnDrained() => changed();

    /// <inheritdoc/>
    protected override void OnClosed() => changed();
}
