using AkkaKv.Client;
using AkkaKv.Network;

namespace AkkaKv.DataNode.Moves;

/// <summary>The connection from the source of a slot move to its target.</summary>
/// <param name="connected">The socket connected to the slot move's target.</param>
/// <param name="traffic">Counts the bytes sent and received on the slot move's connection.</param>
/// <param name="changed">Called on any thread when replies arrive, the send queue drains, or the connection closes.</param>
internal sealed class MoveLink(ConnectedSocket connected, TrafficCounters traffic, Action changed) : RespClientConnection(connected, traffic)
{
    /// <summary>The replies of the slot move's target.</summary>
    public MoveLinkReplyTracker Replies { get; } = new();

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
