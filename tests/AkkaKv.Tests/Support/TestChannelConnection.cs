using AkkaKv.Network;
using AkkaKv.Network.Channels;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Support;

/// <summary>A connection that carries channels, or one of those channels, which collects its input.</summary>
internal sealed class TestChannelConnection(ConnectedSocket socket) : ChannelCarrier(socket, new TrafficCounters())
{
    private bool _isPaused;

    public List<TestChannelConnection> Channels { get; } = [];

    public List<byte> Received { get; } = [];

    public int ReceiveBufferBytes => Buffer.Length;

    /// <summary>Whether the channel stops reading after its next input, until <see cref="Resume"/>.</summary>
    public bool IsSlow { get; set; }

    public static TestChannelConnection Carrier(ConnectedSocket over, bool accepts)
    {
        var carrier = new TestChannelConnection(over);
        carrier.CarryChannels(notify => notify(), accepts ? channel => carrier.Add(channel) : null);
        carrier.StartReceiving();
        return carrier;
    }

    public TestChannelConnection Open() => Add(OpenChannel());

    public void Write(ReadOnlySpan<byte> bytes)
    {
        var output = new OutputBuffer();
        output.Write(bytes);
        Send(output);
    }

    public void Resume()
    {
        IsSlow = false;
        if (_isPaused)
        {
            _isPaused = false;
            ContinueReceiving();
        }
    }

    protected override bool OnInput()
    {
        Received.AddRange(Buffer.AsSpan(InputStart..InputEnd));
        (InputStart, _isPaused) = (InputEnd, IsSlow);
        return !_isPaused;
    }

    protected override void OnClosed()
    {
    }

    private TestChannelConnection Add(ConnectedSocket channel)
    {
        Channels.Add(new TestChannelConnection(channel));
        Channels[^1].StartReceiving();
        return Channels[^1];
    }
}
