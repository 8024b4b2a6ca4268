using AkkaKv.Network;
using AkkaKv.Network.Channels;
using AkkaKv.Protocol;

namespace AkkaKv.Router.Host;

/// <summary>A router's TCP connection to a client or a master. It passes socket events to its <c>RouterEndpoint</c> on the router's event loop.</summary>
internal sealed class RouterSocket(ConnectedSocket socket, TrafficCounters traffic, RouterLoopHost host, RouterEndpoint endpoint)
    : ChannelCarrier(socket, traffic), IRouterSocket
{
    private readonly TrafficCounters _traffic = traffic;
    private volatile bool _wantsDrained;

    /// <summary>Called once, when the connection has ended.</summary>
    public Action? Ended { get; init; }

    /// <summary>Gets the socket's events. Use it only inside the loop, where it may be replaced.</summary>
    public RouterEndpoint Endpoint { get; set; } = endpoint;

    void IRouterSocket.Send(OutputBuffer bytes)
    {
        Send(bytes);
        if (UnsentBytes == 0)
        {
            return;
        }

        // Check for unsent bytes again after asking to be notified when they are sent, because the send may have finished in between.
        _wantsDrained = true;
        if (UnsentBytes == 0)
        {
            OnDrained();
        }
    }

    void IRouterSocket.ResumeInput()
    {
        HasInputLeft = InputEnd > InputStart;
        ContinueReceivingLater();
    }

    /// <summary>A router's work is short, so the channels get their input at once, and in the order in which the master has sent it.</summary>
    void IRouterSocket.CarryChannels() => CarryChannels(static notify => notify(), accepted: null);

    IRouterSocket IRouterSocket.OpenChannel(RouterEndpoint user)
    {
        var channel = new RouterSocket(OpenChannel(), _traffic, host, user);
        channel.StartReceiving();
        return channel;
    }

    void IRouterSocket.SendAndClose(OutputBuffer bytes)
    {
        if (host.Loop.IsDraining && host.Lingering.TryAdd(this, bytes.Length))
        {
            Send(bytes);
            return;
        }

        HoldOutputUntilClose();
        Send(bytes);
        CloseWhenSent();
    }

    /// <inheritdoc/>
    protected override bool OnInput()
    {
        using var turn = host.Enter();
        try
        {
            InputStart = Endpoint.OnInput(Buffer, InputStart, InputEnd);
            return Endpoint.WantsInput;
        }
        catch (Exception defect)
        {
            host.OnDefect(defect);
            Close();
            return false;
        }
    }

    /// <inheritdoc/>
    protected override void OnEndOfInput() => host.Run(() => Endpoint.OnEndOfInput());

    /// <inheritdoc/>
    protected override void OnClosed()
    {
        host.Run(() => Endpoint.OnClosed());
        Ended?.Invoke();
    }

    /// <inheritdoc/>
    protected override void OnDrained()
    {
        if (!_wantsDrained)
        {
            return;
        }

        _wantsDrained = false;
        host.Run(() => Endpoint.OnDrained());
    }
}
