using System.Net;
using System.Net.Sockets;
using AkkaKv.Network.Io;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Node;

/// <summary>Tests disconnect detection on operating systems that report a closed connection only to a pending receive call.</summary>
public sealed class DisconnectReadAheadTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task The_end_of_a_stream_is_reported_while_no_receive_is_pending()
    {
        using var pair = await ConnectionPair.OpenAsync();
        pair.Io.WatchPeer();
        Assert.False(pair.Io.HasPeerEnded);
        pair.Peer.Shutdown(SocketShutdown.Send);
        await pair.Owner.Ended.Task.WaitAsync(Patience);
        Assert.True(pair.Io.HasPeerEnded);
        Assert.Equal(0, pair.Io.Receive(new byte[10]));
    }

    [Fact]
    public async Task Bytes_before_the_end_of_a_stream_are_received_afterwards()
    {
        using var pair = await ConnectionPair.OpenAsync();
        pair.Io.WatchPeer();
        await pair.Peer.SendAsync("hello"u8.ToArray());
        pair.Peer.Shutdown(SocketShutdown.Send);
        await pair.Owner.Ended.Task.WaitAsync(Patience);
        var buffer = new byte[10];
        Assert.Equal(3, pair.Io.Receive(buffer.AsMemory(0, 3)));
        Assert.Equal(2, pair.Io.Receive(buffer.AsMemory(3, 7)));
        Assert.Equal("hello"u8.ToArray(), buffer[..5]);
        Assert.Equal(0, pair.Io.Receive(buffer.AsMemory(5, 5)));
    }

    [Fact]
    public async Task A_receive_that_finds_nothing_gets_the_next_bytes()
    {
        using var pair = await ConnectionPair.OpenAsync();
        pair.Io.WatchPeer();
        var buffer = new byte[10];
        Assert.Equal(SocketIo.Pending, pair.Io.Receive(buffer.AsMemory(2, 8)));
        await pair.Peer.SendAsync("abc"u8.ToArray());
        Assert.Equal(3, await pair.Owner.Received.Task.WaitAsync(Patience));
        Assert.Equal("abc"u8.ToArray(), buffer[2..5]);
        Assert.False(pair.Io.HasPeerEnded);
    }

    private sealed record ConnectionPair(Socket Peer, Socket Accepted, FakeSocketOwner Owner, AsyncEventArgsSocketIo Io) : IDisposable
    {
        public static async Task<ConnectionPair> OpenAsync()
        {
            using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
            listener.Listen();
            var peer = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            await peer.ConnectAsync(listener.LocalEndPoint!);
            var accepted = await listener.AcceptAsync();
            var owner = new FakeSocketOwner();
            return new ConnectionPair(peer, accepted, owner, new AsyncEventArgsSocketIo(accepted, owner));
        }

        public void Dispose()
        {
            Peer.Dispose();
            Accepted.Dispose();
        }
    }

    private sealed class FakeSocketOwner : ISocketIoOwner
    {
        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource<int> Received { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsClosed => false;

        public void OnReadable()
        {
        }

        public void OnReceived(int result) => Received.TrySetResult(result);

        public void OnWritable()
        {
        }

        public void OnSent(int result)
        {
        }

        public void OnPeerEnded() => Ended.TrySetResult();

        public void Close()
        {
        }
    }
}
