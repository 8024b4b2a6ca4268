using System.Net;
using AkkaKv.Network.Io;
using AkkaKv.Platform;

namespace AkkaKv.Network.Channels;

/// <summary>A channel in the form of a socket. Addresses, encryption and keepalive are those of the connection that carries it.</summary>
internal sealed class ChannelSocket(ChannelMultiplexer multiplexer, ChannelIo io) : ConnectedSocket
{
    /// <summary>Whether the connection exists for this channel alone, and ends with it.</summary>
    public bool OwnsCarrier { get; set; }

    public override IPEndPoint RemoteEndPoint => multiplexer.Carrier.RemoteEndPoint;

    public override IPEndPoint LocalEndPoint => multiplexer.Carrier.LocalEndPoint;

    public override bool IsUnix => multiplexer.Carrier.IsUnix;

    public override bool IsEncrypted => multiplexer.Carrier.IsTls;

    public override bool IsChannel => true;

    internal override long Number => multiplexer.Carrier.SocketNumber;

    internal override bool HasInput => io.HasInput;

    internal override bool HasUndeliveredOutput => !multiplexer.Carrier.IsAllDelivered;

    internal override bool IsRetransmitting => OwnsCarrier && multiplexer.Carrier.IsRetransmitting;

    internal override IBackgroundWorkRunner Workers => multiplexer.Workers;

    public override void SetKeepalive(int seconds)
    {
    }

    public override void Refuse(ReadOnlySpan<byte> reply)
    {
        io.Send(reply);
        Dispose();
    }

    internal override SocketIo CreateIo(ISocketIoOwner owner)
    {
        io.Owner = owner;
        return io;
    }

    internal override void HoldOutputUntilClosed()
    {
    }

    internal override void DiscardOutputOnClose()
    {
        if (OwnsCarrier)
        {
            multiplexer.Carrier.DiscardOutputOnClose();
        }
    }

    internal override void Shutdown() => io.Stop();

    protected override void Close()
    {
        io.Stop();
        if (OwnsCarrier)
        {
            multiplexer.Carrier.Close();
        }
    }
}
