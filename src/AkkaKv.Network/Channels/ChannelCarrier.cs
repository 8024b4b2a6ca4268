namespace AkkaKv.Network.Channels;

/// <summary>A connection that begins like any other, and may then be turned into the carrier of channels.</summary>
/// <param name="socket">The connected socket that the connection takes over.</param>
/// <param name="traffic">Counts the connection's bytes until it carries channels.</param>
public abstract class ChannelCarrier(ConnectedSocket socket, TrafficCounters traffic) : TcpConnection(socket, traffic)
{
    private ChannelMultiplexer? _channels;

    /// <summary>Makes the connection carry channels. Its later input goes to them instead of <see cref="TcpConnection.OnInput"/>.</summary>
    /// <inheritdoc cref="ChannelMultiplexer" path="/param[@name='deliver' or @name='accepted']"/>
    protected void CarryChannels(Action<Action> deliver, Action<ConnectedSocket>? accepted)
    {
        // The channels count their own bytes.
        StopCountingTraffic();
        var channels = new ChannelMultiplexer(this, Workers, deliver, accepted);
        Interlocked.Exchange(ref _channels, channels);
        if (IsClosed)
        {
            channels.End();
        }
    }

    /// <summary>Opens a channel, after <see cref="CarryChannels"/>.</summary>
    protected ConnectedSocket OpenChannel() => _channels!.Open();

    /// <summary>Makes the connection carry a single channel, which then owns it.</summary>
    protected ConnectedSocket CarrySoleChannel()
    {
        CarryChannels(static notify => notify(), accepted: null);
        var channel = _channels!.Open();
        channel.OwnsCarrier = true;
        return channel;
    }

    private protected sealed override bool TakeInput()
    {
        if (_channels is null)
        {
            return OnInput();
        }

        InputStart += _channels.Receive(Buffer.AsSpan(InputStart..InputEnd));
        return true;
    }

    private protected sealed override void OnSendFinished() => _channels?.OfferRoom();

    private protected sealed override void OnSocketReleased() => Volatile.Read(ref _channels)?.End();
}
