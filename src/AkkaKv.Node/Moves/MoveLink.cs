using AkkaKv.Network;

namespace AkkaKv.Node.Moves;

/// <summary>The connection on which the keys of moving slots go to their new master.</summary>
/// <param name="connected">The socket.</param>
/// <param name="traffic">Counts its bytes.</param>
/// <param name="changed">Called, on any thread, when replies have come, everything has left, or the connection has ended.</param>
internal sealed class MoveLink(ConnectedSocket connected, TrafficCounters traffic, Action changed) : TcpConnection(connected, traffic)
{
    /// <summary>What the other side has answered.</summary>
    public MoveReplies Replies { get; } = new();

    /// <inheritdoc/>
    protected override bool OnInput()
    {
        var position = InputStart;
        if (!Replies.Read(Buffer.AsSpan(0, InputEnd), ref position))
        {
            Close();
            return false;
        }

        InputStart = position;
        changed();
        return true;
    }

    /// <inheritdoc/>
    protected override void OnDrained() => changed();

    /// <inheritdoc/>
    protected override void OnClosed() => changed();
}
