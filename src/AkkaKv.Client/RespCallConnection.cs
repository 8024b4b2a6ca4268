using AkkaKv.Network;

namespace AkkaKv.Client;

/// <summary>Receives the replies that arrive on a <see cref="RespCallConnection"/>.</summary>
internal interface IReplyListener
{
    /// <summary>Called when a complete reply has arrived from the other server.</summary>
    void OnReply(byte[] reply);

    /// <summary>Called when the connection has ended, or the other server has sent something that is not a reply.</summary>
    void OnClosed();
}

/// <summary>The connection over which a <see cref="RespCall"/> talks to another server.</summary>
/// <param name="socket">The socket connected to the other server.</param>
/// <param name="traffic">Counts the bytes sent and received on the connection.</param>
/// <param name="lineLengthMax">
/// If set, replies are read as plain lines instead of RESP, and each line must be shorter than this; see <see cref="RespRequest.LineLengthMax"/>.
/// </param>
/// <param name="listener">Receives the other server's replies.</param>
internal sealed class RespCallConnection(ConnectedSocket socket, TrafficCounters traffic, int? lineLengthMax, IReplyListener listener)
    : RespClientConnection(socket, traffic)
{
    /// <summary>Makes the connection carry channels, whose listeners must not block. Call it while the last reply is delivered.</summary>
    public void BecomeLink() => CarryChannels(static notify => notify(), accepted: null);

    /// <summary>Opens a channel, after <see cref="BecomeLink"/>.</summary>
    public ConnectedSocket AddChannel() => OpenChannel();

    /// <inheritdoc/>
    protected override bool OnInput()
    {
        while (!IsClosed && (lineLengthMax is { } lengthMax ? TryReadLine(lengthMax, out var reply) : TryReadRawReply(out reply)))
        {
            listener.OnReply(reply.ToArray());
        }

        return !IsClosed;
    }

    /// <inheritdoc/>
    protected override void OnClosed() => listener.OnClosed();
}
