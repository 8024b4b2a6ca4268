using AkkaKv.Protocol;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Masters;

/// <summary>
/// Connections to a shard's master whose clients have left. The next clients take them over, so an application that connects for every request pays no TCP
/// or TLS handshake between router and master. The master ends the session, and begins a new one with the next request, so no state is passed on.
/// </summary>
internal sealed class SpareConnections(RouterLoop loop)
{
    private const int CountMax = 128;
    private const long UnusedMaxMs = 30_000;

    private static readonly OwnedRequestArguments ReleaseRequest = RouterRequestBuilder.Routed("RELEASE");

    /// <summary>The oldest come first. They are taken last, so that a surplus expires.</summary>
    private readonly List<Spare> _spares = [];
    private readonly OutputBuffer _output = new();

    public bool IsEmpty => _spares.Count == 0;

    /// <summary>Takes over the socket of a trusted connection that expects no more input.</summary>
    public bool TryAdd(IRouterSocket socket)
    {
        if (_spares.Count >= CountMax)
        {
            return false;
        }

        var spare = new Spare(this, socket, loop.NowMs + UnusedMaxMs);
        _spares.Add(spare);
        socket.HandOver(spare);
        RequestWriter.Write(_output, ReleaseRequest.View);
        socket.Send(_output);
        loop.Host.RequestCron();
        return true;
    }

    /// <summary>Returns a socket that is as good as a new one, and now reports to the given endpoint; null if there is none.</summary>
    public IRouterSocket? TryTake(RouterEndpoint successor)
    {
        var index = _spares.FindLastIndex(static spare => spare.IsReleased);
        if (index < 0)
        {
            return null;
        }

        var socket = _spares[index].Socket;
        _spares.RemoveAt(index);
        socket.HandOver(successor);
        return socket;
    }

    public void CloseExpired()
    {
        while (_spares is [var oldest, ..] && loop.NowMs >= oldest.UntilMs)
        {
            Close(oldest);
        }
    }

    public void CloseAll()
    {
        while (_spares is [.., var last])
        {
            Close(last);
        }
    }

    private void Close(Spare spare)
    {
        if (_spares.Remove(spare))
        {
            spare.Socket.Close();
        }
    }

    private sealed class Spare(SpareConnections owner, IRouterSocket socket, long untilMs) : RouterEndpoint
    {
        public IRouterSocket Socket => socket;

        public long UntilMs => untilMs;

        public bool IsReleased { get; private set; }

        public override bool WantsInput => true;

        private static ReadOnlySpan<byte> Confirmation => "+OK\r\n"u8;

        /// <summary>Any other input ends the connection, such as the error of an earlier release.</summary>
        public override int OnInput(byte[] buffer, int start, int end)
        {
            if (IsReleased || !Confirmation.StartsWith(buffer.AsSpan(start..end)))
            {
                owner.Close(this);
                return end;
            }

            IsReleased = end - start == Confirmation.Length;
            return IsReleased ? end : start;
        }

        public override void OnEndOfInput() => owner.Close(this);

        public override void OnClosed() => owner.Close(this);

        public override void OnConnected(IRouterSocket socket)
        {
        }

        public override void OnDrained()
        {
        }
    }
}
