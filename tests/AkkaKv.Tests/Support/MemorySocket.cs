using System.Net;
using System.Text;
using AkkaKv.Network;
using AkkaKv.Network.Io;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Tests.LifeCycle;

namespace AkkaKv.Tests.Support;

/// <summary>A socket whose peer is the test. Everything happens on the test's thread.</summary>
internal sealed class MemorySocket : ConnectedSocket
{
    private readonly MemorySocketIo _io = new();
    private ISocketIoOwner? _owner;

    /// <summary>Everything that was sent to the peer.</summary>
    public string Sent => _io.Sent.ToString();

    public bool IsClosed { get; private set; }

    public override IPEndPoint RemoteEndPoint => NoEndPoint;

    public override IPEndPoint LocalEndPoint => NoEndPoint;

    public override bool IsUnix => false;

    public override bool IsEncrypted => false;

    internal override long Number => 1;

    internal override bool HasInput => !_io.IsDrained;

    internal override IBackgroundWorkRunner Workers { get; } = new ManualBackgroundWorkRunner();

    /// <summary>Returns <see cref="Sent"/>, and forgets it.</summary>
    public string TakeSent()
    {
        var sent = Sent;
        _io.Sent.Clear();
        return sent;
    }

    /// <summary>Delivers bytes from the peer to a connection that is waiting to receive.</summary>
    public void Arrive(string text)
    {
        _io.Unread = Encoding.Latin1.GetBytes(text);
        _owner?.OnReadable();
    }

    /// <summary>Delivers bytes from the peer, which stay in the socket if the connection has stopped receiving.</summary>
    public void ArriveIfReceiving(string text)
    {
        _io.Unread = Encoding.Latin1.GetBytes(text);
        if (_io.IsWaiting)
        {
            _owner?.OnReadable();
        }
    }

    /// <summary>Simulates the peer closing its sending side while the connection has no receive pending.</summary>
    public void HangUp()
    {
        _io.IsEnded = true;
        _owner?.OnPeerEnded();
    }

    /// <summary>Simulates the peer closing its sending side while the connection waits to receive.</summary>
    public void EndInput()
    {
        _io.IsAtEnd = true;
        _owner?.OnReadable();
    }

    public override void SetKeepalive(int seconds)
    {
    }

    public override void Refuse(ReadOnlySpan<byte> reply) => Close();

    internal override SocketIo CreateIo(ISocketIoOwner owner)
    {
        _owner = owner;
        return _io;
    }

    internal override void HoldOutputUntilClosed()
    {
    }

    internal override void Shutdown()
    {
    }

    protected override void Close() => IsClosed = true;

    private sealed class MemorySocketIo : SocketIo
    {
        public ReadOnlyMemory<byte> Unread { get; set; }

        public StringBuilder Sent { get; } = new();

        public bool IsEnded { get; set; }

        public bool IsWaiting { get; private set; }

        public override bool HasPeerEnded => IsEnded;

        public bool IsAtEnd { get; set; }

        public override bool IsDrained => Unread.IsEmpty && !IsAtEnd;

        public override bool WaitsWithoutBuffer => true;

        public override bool Start() => false;

        public override bool TryWait() => IsWaiting = IsDrained;

        public override int Receive(Memory<byte> target)
        {
            IsWaiting = false;
            var count = Math.Min(target.Length, Unread.Length);
            Unread[..count].CopyTo(target);
            Unread = Unread[count..];
            return count;
        }

        public override int Send(OutputBuffer output)
        {
            Sent.Append(Encoding.Latin1.GetString(output.First.Span));
            return output.First.Length;
        }

        public override void Stop()
        {
        }
    }
}
