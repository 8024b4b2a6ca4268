using System.Net;
using System.Net.Sockets;
using AkkaKv.Network.Io;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Node;

/// <summary>Which system calls the epoll I/O makes, and how often.</summary>
public sealed class EpollIoTests
{
    [Fact]
    public async Task A_half_closed_peer_that_does_not_read_causes_no_busy_loop_of_sends()
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        using var peer = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await peer.ConnectAsync(listener.LocalEndPoint!);
        using var accepted = await listener.AcceptAsync();
        var owner = new FakeSocketOwner();
        var io = new EpollIo(accepted, owner);
        owner.SendAll = () => owner.Unsent.Length > 0 && io.Send(owner.Unsent) is > 0 and var sent && owner.Consume(sent);
        io.Start();
        peer.Shutdown(SocketShutdown.Send);
        await owner.Readable.Task.WaitAsync(TimeSpan.FromSeconds(30));

        owner.Unsent.Write(new byte[20_000_000]);
        owner.OnWritable();
        var unsent = owner.Unsent.Length;
        Assert.True(unsent > 0, "It all fitted into the socket; the test is too small.");

        // A send that finds the socket buffer full is retried when the socket becomes writable. The peer's end of stream must not count as writable, or the
        // retries would never stop.
        Assert.False(SpinWait.SpinUntil(() => owner.Offers > 100, TimeSpan.FromMilliseconds(200)));

        var buffer = new byte[1_000_000];
        for (var read = 0; read < 20_000_000;)
        {
            read += await peer.ReceiveAsync(buffer).WaitAsync(TimeSpan.FromSeconds(30));
        }

        io.Stop();
    }

    private sealed class FakeSocketOwner : ISocketIoOwner
    {
        public TaskCompletionSource Readable { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public OutputBuffer Unsent { get; } = new();

        public Func<bool> SendAll { get; set; } = () => false;

        public int Offers { get; private set; }

        public bool IsClosed => false;

        public bool Consume(int sent)
        {
            Unsent.Consume(sent);
            return true;
        }

        public void OnReadable() => Readable.TrySetResult();

        public void OnReceived(int result)
        {
        }

        public void OnWritable()
        {
            Offers++;
            while (SendAll())
            {
            }
        }

        public void OnSent(int result)
        {
        }

        public void OnPeerEnded()
        {
        }

        public void Close()
        {
        }
    }
}
