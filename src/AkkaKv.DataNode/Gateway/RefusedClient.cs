using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.Gateway;

/// <summary>A refused client of the TLS port. It gets the error after the handshake, and is then disconnected.</summary>
internal sealed class RefusedClient(ConnectedSocket socket, TrafficCounters traffic, IMailbox gateway) : TcpConnection(socket, traffic)
{
    /// <summary>Sends the error reply to the refused client and closes the connection.</summary>
    public void Refuse(ReadOnlySpan<byte> reply)
    {
        var output = new OutputBuffer();
        output.Write(reply);
        Send(output);
        CloseWhenSent();
        StartReceiving();
    }

    /// <inheritdoc/>
    protected override bool OnInput()
    {
        InputStart = InputEnd;
        return true;
    }

    /// <inheritdoc/>
    protected override void OnClosed() => gateway.Post(new SocketClosed(this));
}
