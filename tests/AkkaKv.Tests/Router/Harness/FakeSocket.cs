using AkkaKv.Protocol;
using AkkaKv.Router;

namespace AkkaKv.Tests.Router.Harness;

/// <summary>A connection of the router whose other end is a test's client or master. Bytes move only in <see cref="Deliver"/>.</summary>
internal sealed class FakeSocket(RouterEndpoint endpoint, Func<RouterEndpoint, FakeSocket>? openChannel = null) : IRouterSocket
{
    private bool _isPaused;
    private bool _hasNews;
    private bool _isEndReported;

    /// <summary>The bytes that the router has sent and the peer has not read yet.</summary>
    public List<byte> FromRouter { get; } = [];

    /// <summary>The bytes that the peer has sent and the router has not consumed yet.</summary>
    public List<byte> ToRouter { get; } = [];

    public bool IsClosedByRouter { get; private set; }

    /// <summary>Whether the peer has closed its sending side.</summary>
    public bool HasEnded { get; set; }

    /// <summary>Whether the test simulates a peer that does not read. Everything that the router sends then counts as unsent.</summary>
    public bool IsStalled { get; set; }

    /// <summary>The managed memory that the router allocated while processing this socket's input.</summary>
    public long AllocatedBytes { get; private set; }

    public long UnsentBytes => IsStalled ? FromRouter.Count : 0;

    public bool IsRetransmitting => false;

    public void DiscardOutputOnClose() => FromRouter.Clear();

    public void Send(OutputBuffer bytes)
    {
        foreach (var run in bytes)
        {
            FromRouter.AddRange(run.Span);
        }

        bytes.Clear();
    }

    public void ResumeInput() => (_isPaused, _hasNews) = (false, true);

    public void CarryChannels() => Assert.NotNull(openChannel);

    /// <summary>A channel is just another connection here. The simulator has the real ones.</summary>
    public IRouterSocket OpenChannel(RouterEndpoint user) => openChannel!(user);

    public void SendAndClose(OutputBuffer bytes)
    {
        Send(bytes);
        Close();
    }

    public void Close() => IsClosedByRouter = true;

    public void Write(ReadOnlySpan<byte> bytes)
    {
        ToRouter.AddRange(bytes);
        _hasNews |= !bytes.IsEmpty;
    }

    /// <summary>Delivers the fake socket's pending input, or its end of input, to the router. Returns false if there was nothing to deliver.</summary>
    public bool Deliver()
    {
        if (IsClosedByRouter || _isPaused || _isEndReported || !(_hasNews || HasEnded))
        {
            return false;
        }

        if (_hasNews)
        {
            _hasNews = false;
            byte[] input = [.. ToRouter];
            var before = GC.GetAllocatedBytesForCurrentThread();
            ToRouter.RemoveRange(0, endpoint.OnInput(input, 0, input.Length));
            AllocatedBytes += GC.GetAllocatedBytesForCurrentThread() - before;
            _isPaused = !endpoint.WantsInput;
        }
        else
        {
            _isEndReported = true;
            endpoint.OnEndOfInput();
        }

        return true;
    }
}
