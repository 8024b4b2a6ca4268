using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Tls;
using AkkaKv.Network;
using AkkaKv.Network.Io;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Settings;
using TlsContext = AkkaKv.Network.Tls.TlsContext;
using TlsSession = AkkaKv.Network.Tls.TlsSession;

namespace AkkaKv.Tests.Node;

/// <summary>
/// The socket I/O paths under test: that of accepted connections (epoll on Linux) and that of outgoing ones (SocketAsyncEventArgs), each also with TLS or a
/// Unix socket.
/// </summary>
public sealed class TcpConnectionTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    private static readonly Lazy<TlsContext> Tls = new(() =>
    {
        using var authority = new TestCertificateAuthority();
        var (certFile, keyFile) = authority.Node;
        return new TlsContext(new TlsSettings { CertFile = certFile, KeyFile = keyFile, CaFile = authority.CaFile });
    });

    [Theory]
    [InlineData(TransportKind.Accepted)]
    [InlineData(TransportKind.Outgoing)]
    [InlineData(TransportKind.AcceptedTls)]
    [InlineData(TransportKind.OutgoingTls)]
    [InlineData(TransportKind.OutgoingTlsOnOwnThreads)]
    [InlineData(TransportKind.AcceptedUnix)]
    [InlineData(TransportKind.OutgoingUnix)]
    public async Task Bytes_that_arrive_in_any_pieces_are_received_in_order(TransportKind way)
    {
        using var pair = await ConnectionPair.ConnectAsync(way);
        var random = new Random(1);
        var sent = new byte[1_000_000];
        random.NextBytes(sent);
        for (var at = 0; at < sent.Length;)
        {
            var length = Math.Min(random.Next(1, 60_000), sent.Length - at);
            await pair.Peer.WriteAsync(sent.AsMemory(at, length));
            at += length;
        }

        Assert.Equal(sent, await pair.EchoAsync(sent.Length));
        Assert.Equal(sent.Length, pair.Traffic.Received);

        // Wait for the sent-bytes counter, because the peer may receive the last bytes before the sender has counted them.
        SpinWait.SpinUntil(() => pair.Traffic.Sent == sent.Length, Deadline);
        Assert.Equal(sent.Length, pair.Traffic.Sent);
    }

    [Theory]
    [InlineData(TransportKind.Accepted)]
    [InlineData(TransportKind.Outgoing)]
    [InlineData(TransportKind.AcceptedTls)]
    [InlineData(TransportKind.OutgoingTls)]
    [InlineData(TransportKind.OutgoingTlsOnOwnThreads)]
    [InlineData(TransportKind.AcceptedUnix)]
    [InlineData(TransportKind.OutgoingUnix)]
    public async Task A_peer_that_reads_late_gets_everything_once_it_reads(TransportKind way)
    {
        using var pair = await ConnectionPair.ConnectAsync(way);
        var output = new OutputBuffer();
        var expected = RandomNumberGenerator.GetBytes(20_000_000);
        output.Write(expected);
        pair.Connection.Send(output);
        Assert.True(pair.Connection.UnsentBytes > 0, "It all fitted into the socket; the test is too small.");

        var echo = await pair.EchoAsync(expected.Length);
        Assert.Equal(expected.Length, expected.AsSpan().CommonPrefixLength(echo));
        await pair.Connection.Drained.Task.WaitAsync(Deadline);
        Assert.Equal(0, pair.Connection.UnsentBytes);
    }

    [Theory]
    [InlineData(TransportKind.Accepted)]
    [InlineData(TransportKind.Outgoing)]
    [InlineData(TransportKind.AcceptedTls)]
    [InlineData(TransportKind.OutgoingTls)]
    [InlineData(TransportKind.OutgoingTlsOnOwnThreads)]
    [InlineData(TransportKind.AcceptedUnix)]
    [InlineData(TransportKind.OutgoingUnix)]
    public async Task Input_sent_during_a_pause_is_received_when_the_owner_resumes(TransportKind way)
    {
        using var pair = await ConnectionPair.ConnectAsync(way);
        pair.Connection.PausesAfterInput = true;
        for (var round = 0; round < 200; round++)
        {
            await pair.Peer.WriteAsync("first"u8.ToArray());
            await pair.Connection.Paused.WaitAsync(Deadline);
            if (round % 2 == 0)
            {
                await pair.Peer.WriteAsync("second"u8.ToArray());
            }

            pair.Connection.GoOn();
            if (round % 2 == 0)
            {
                await pair.Connection.Paused.WaitAsync(Deadline);
                pair.Connection.GoOn();
            }

            Assert.Equal(round % 2 == 0 ? "firstsecond"u8.ToArray() : "first"u8.ToArray(), await pair.EchoAsync(round % 2 == 0 ? 11 : 5));
        }
    }

    [Theory]
    [InlineData(TransportKind.Accepted)]
    [InlineData(TransportKind.Outgoing)]
    [InlineData(TransportKind.AcceptedTls)]
    [InlineData(TransportKind.OutgoingTls)]
    [InlineData(TransportKind.OutgoingTlsOnOwnThreads)]
    [InlineData(TransportKind.AcceptedUnix)]
    [InlineData(TransportKind.OutgoingUnix)]
    public async Task Bytes_sent_before_the_peer_disconnected_are_received_and_then_the_connection_closes(TransportKind way)
    {
        for (var round = 0; round < RoundsFor(way); round++)
        {
            using var pair = await ConnectionPair.ConnectAsync(way);
            await pair.Peer.WriteAsync("farewell"u8.ToArray());
            await pair.HangUpAsync();
            await pair.Connection.Closed.Task.WaitAsync(Deadline);
            Assert.Equal(8, pair.Traffic.Received);
            Assert.False(pair.Connection.HasReceiveBuffer);
        }
    }

    [Theory]
    [InlineData(TransportKind.Accepted)]
    [InlineData(TransportKind.AcceptedTls)]
    public async Task A_paused_connection_detects_that_its_peer_has_disconnected(TransportKind way)
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        using var pair = await ConnectionPair.ConnectAsync(way);
        pair.Connection.PausesAfterInput = true;
        await pair.Peer.WriteAsync("first"u8.ToArray());
        await pair.Connection.Paused.WaitAsync(Deadline);
        await pair.Peer.WriteAsync("second"u8.ToArray());
        await pair.HangUpAsync();
        await pair.Connection.PeerEnded.Task.WaitAsync(Deadline);

        pair.Connection.GoOn();
        Assert.Equal("firstsecond"u8.ToArray(), await pair.EchoAsync(11));
    }

    [Theory]
    [InlineData(TransportKind.Accepted)]
    [InlineData(TransportKind.Outgoing)]
    [InlineData(TransportKind.AcceptedTls)]
    [InlineData(TransportKind.OutgoingTls)]
    [InlineData(TransportKind.OutgoingTlsOnOwnThreads)]
    [InlineData(TransportKind.AcceptedUnix)]
    [InlineData(TransportKind.OutgoingUnix)]
    public async Task Closing_from_another_thread_during_two_way_traffic_closes_the_connection_once(TransportKind way)
    {
        for (var round = 0; round < RoundsFor(way); round++)
        {
            await CloseDuringTrafficAsync(way, afterMs: 0);
        }
    }

    /// <summary>A shutdown beside a decryption corrupts the native heap, which ends the test host. It takes hundreds of rounds.</summary>
    [Theory]
    [Trait("Suite", "Long")]
    [InlineData(TransportKind.AcceptedTls)]
    [InlineData(TransportKind.OutgoingTls)]
    [InlineData(TransportKind.OutgoingTlsOnOwnThreads)]
    public async Task Closing_a_TLS_connection_during_a_decryption_does_not_crash_the_process(TransportKind way)
    {
        for (var round = 0; round < 1_200; round++)
        {
            await CloseDuringTrafficAsync(way, afterMs: round % 3);
        }
    }

    [Theory]
    [InlineData(TransportKind.Accepted)]
    [InlineData(TransportKind.Outgoing)]
    [InlineData(TransportKind.AcceptedTls)]
    public async Task A_connection_closes_if_the_peer_reset_it_before_receiving_started(TransportKind way)
    {
        using var listener = ConnectionPair.Listen();
        using var peer = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await peer.ConnectAsync(listener.LocalEndPoint!);
        var accepted = await listener.AcceptAsync();
        peer.LingerState = new LingerOption(true, 0);
        peer.Dispose();
        Assert.True(SpinWait.SpinUntil(() => accepted.Poll(0, SelectMode.SelectRead), Deadline), "The reset did not arrive.");

        var connection = new EchoConnection(
            accepted, new TrafficCounters(), way == TransportKind.Outgoing, way == TransportKind.AcceptedTls ? Tls.Value : null);
        connection.StartReceiving();

        await connection.Closed.Task.WaitAsync(Deadline);
    }

    [Theory]
    [InlineData(TransportKind.Accepted)]
    [InlineData(TransportKind.Outgoing)]
    [InlineData(TransportKind.AcceptedTls)]
    public async Task Unsent_bytes_are_held_and_counted_until_the_peer_reads_them_or_leaves(TransportKind way)
    {
        const int length = 12_000_000;
        using var pair = await ConnectionPair.ConnectAsync(way);
        pair.Connection.SendMuch(length);
        Assert.InRange(pair.Traffic.Held, length / 4, length + 100_000);
        pair.Connection.SendMuch(length);
        Assert.InRange(pair.Traffic.Held, length, (2 * length) + 200_000);
        await pair.EchoAsync(2 * length);
        Assert.True(SpinWait.SpinUntil(() => pair.Traffic.Held == 0, Deadline), $"{pair.Traffic.Held} bytes are held.");

        // Use a new connection for this check, because the kernel has enlarged the first connection's socket buffers after so much traffic.
        using var leaving = await ConnectionPair.ConnectAsync(way);
        leaving.Connection.SendMuch(length);
        Assert.InRange(leaving.Traffic.Held, length / 4, length + 100_000);
        leaving.Connection.Close();
        Assert.Equal(0, leaving.Traffic.Held);
    }

    [Fact]
    public async Task The_beginning_of_a_request_is_held_and_counted_until_the_rest_is_there()
    {
        const int length = 300_000;
        using var pair = await ConnectionPair.ConnectAsync(TransportKind.Accepted);
        pair.Connection.RequestLength = length;
        await pair.Peer.WriteAsync(new byte[length - 1]);
        Assert.True(SpinWait.SpinUntil(() => pair.Traffic.Held == length - 1, Deadline), $"{pair.Traffic.Held} bytes are held.");
        await pair.Peer.WriteAsync(new byte[1]);
        await pair.EchoAsync(length);
        Assert.True(SpinWait.SpinUntil(() => pair.Traffic.Held == 0, Deadline), $"{pair.Traffic.Held} bytes are held.");
        await pair.Peer.WriteAsync(new byte[length - 1]);
        Assert.True(SpinWait.SpinUntil(() => pair.Traffic.Held == length - 1, Deadline), $"{pair.Traffic.Held} bytes are held.");
        pair.Connection.Close();
        Assert.Equal(0, pair.Traffic.Held);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task TLS_that_is_disposed_just_before_a_receive_or_a_send_ends_only_the_connection(bool sends)
    {
        using var listener = ConnectionPair.Listen();
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(listener.LocalEndPoint!);
        using var deadline = new CancellationTokenSource(Deadline);
        var connecting = TlsSession.ConnectAsync(socket, "127.0.0.1", Tls.Value, deadline.Token);
        await using var peer = new SslStream(new NetworkStream(await listener.AcceptAsync(), ownsSocket: true));
        await peer.AuthenticateAsServerAsync(Tls.Value.ServerOptions());
        var session = await connecting;
        var connection = new EchoConnection(SystemSocket.Outgoing(socket, session), new TrafficCounters());

        // Simulates another thread closing the connection after this thread has found it open.
        session.Dispose();
        if (sends)
        {
            connection.SendMuch(1);
        }
        else
        {
            connection.StartReceiving();
        }

        Assert.True(connection.IsClosed);
    }

    [Fact]
    public async Task A_handshake_that_is_cancelled_at_its_very_end_fails_or_leaves_the_socket_open()
    {
        using var listener = ConnectionPair.Listen();
        for (var round = 0; round < RoundsFor(TransportKind.OutgoingTls); round++)
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(listener.LocalEndPoint!);
            using var deadline = new CancellationTokenSource(Deadline);
            var connecting = TlsSession.ConnectAsync(socket, "127.0.0.1", Tls.Value, deadline.Token);
            await using var peer = new SslStream(new NetworkStream(await listener.AcceptAsync(), ownsSocket: true));
            await peer.AuthenticateAsServerAsync(Tls.Value.ServerOptions());
            await deadline.CancelAsync();

            var failure = await Record.ExceptionAsync(() => connecting);
            Assert.True(failure is OperationCanceledException || (failure is null && !socket.SafeHandle.IsClosed), $"{failure}");
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_handshake_that_gets_no_answer_times_out(bool isOnOwnThreads)
    {
        using var listener = ConnectionPair.Listen();
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(listener.LocalEndPoint!);
        var connecting = TcpConnector.SecureAsync(
            socket, "127.0.0.1", port: 0, Tls.Value, TimeSpan.FromMilliseconds(200), isOnOwnThreads ? default(LoopChoice) : null);

        var failure = await Assert.ThrowsAsync<ConnectException>(() => connecting.WaitAsync(Deadline));
        Assert.Equal(SocketError.TimedOut, failure.SocketErrorCode);
    }

    [Fact]
    public async Task A_handshake_with_a_plain_port_says_that_the_server_does_not_speak_TLS()
    {
        using var listener = ConnectionPair.Listen();
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(listener.LocalEndPoint!);
        using var deadline = new CancellationTokenSource(Deadline);
        var connecting = TlsSession.ConnectAsync(socket, "127.0.0.1", Tls.Value, deadline.Token);
        using var peer = await listener.AcceptAsync();
        peer.Send("-ERR unknown command\r\n"u8);

        Assert.Contains("does not speak TLS", (await Assert.ThrowsAsync<AuthenticationException>(() => connecting)).Message);
    }

    private static async Task CloseDuringTrafficAsync(TransportKind way, int afterMs)
    {
        using var pair = await ConnectionPair.ConnectAsync(way);
        var talking = Task.Run(async () =>
        {
            try
            {
                while (true)
                {
                    await pair.Peer.WriteAsync(new byte[10_000]);
                }
            }
            catch (IOException)
            {
                // The connection was closed, as expected.
            }
        });
        Thread.Sleep(afterMs);
        var closing = Task.WhenAll(Task.Run(pair.Connection.Close), Task.Run(pair.Connection.Close));
        await Task.WhenAll(talking, closing, pair.Connection.Closed.Task).WaitAsync(Deadline);
        Assert.Equal(1, pair.Connection.TimesClosed);
    }

    /// <summary>How many times a race test is repeated. TLS gets fewer repetitions, because each opens a new connection and the handshake is slow.</summary>
    private static int RoundsFor(TransportKind way) =>
        way is TransportKind.AcceptedTls or TransportKind.OutgoingTls or TransportKind.OutgoingTlsOnOwnThreads ? 20 : 50;

    /// <summary>The kind of socket and I/O path that a connection test uses.</summary>
    public enum TransportKind
    {
        Accepted,
        Outgoing,
        AcceptedTls,
        OutgoingTls,
        OutgoingTlsOnOwnThreads,
        AcceptedUnix,
        OutgoingUnix,
    }

    private sealed class ConnectionPair : IDisposable
    {
        private readonly Socket _socket;

        private ConnectionPair(Socket socket, Stream peer, EchoConnection connection, TrafficCounters traffic) =>
            (_socket, Peer, Connection, Traffic) = (socket, peer, connection, traffic);

        public Stream Peer { get; }

        public EchoConnection Connection { get; }

        public TrafficCounters Traffic { get; }

        public static async Task<ConnectionPair> ConnectAsync(TransportKind way)
        {
            if (way is TransportKind.AcceptedUnix or TransportKind.OutgoingUnix)
            {
                return await ConnectUnixAsync(way);
            }

            using var listener = Listen();
            var traffic = new TrafficCounters();
            var port = ((IPEndPoint)listener.LocalEndPoint!).Port;
            switch (way)
            {
                case TransportKind.OutgoingTls or TransportKind.OutgoingTlsOnOwnThreads:
                    var connecting = SecureAsync(await ConnectAsync(port), way == TransportKind.OutgoingTls ? null : default(LoopChoice));
                    var server = await listener.AcceptAsync();
                    var accepted = new SslStream(new NetworkStream(server, ownsSocket: true));
                    // Await both sides of the TLS handshake together. If both fail, the first failure is reported; the other side only sees a disconnect.
                    await Task.WhenAll(connecting, accepted.AuthenticateAsServerAsync(Tls.Value.ServerOptions()));
                    return Start(server, accepted, new EchoConnection(await connecting, traffic), traffic);
                case TransportKind.AcceptedTls:
                    var client = await ConnectAsync(port);
                    var secured = new SslStream(new NetworkStream(client, ownsSocket: true));
                    var pair = Start(client, secured, new EchoConnection(await listener.AcceptAsync(), traffic, false, Tls.Value), traffic);
                    await secured.AuthenticateAsClientAsync(Tls.Value.ClientOptions("127.0.0.1"));
                    return pair;
                default:
                    var plain = await ConnectAsync(port);
                    var connection = new EchoConnection(await listener.AcceptAsync(), traffic, way == TransportKind.Outgoing, null);
                    return Start(plain, new NetworkStream(plain, ownsSocket: true), connection, traffic);
            }
        }

        private static async Task<ConnectionPair> ConnectUnixAsync(TransportKind way)
        {
            using var directory = new TestDirectory();
            var endPoint = new UnixDomainSocketEndPoint(Path.Combine(directory.FullName, "socket"));
            using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            listener.Bind(endPoint);
            listener.Listen();
            var client = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await client.ConnectAsync(endPoint);
            var traffic = new TrafficCounters();
            return Start(client, new NetworkStream(client, ownsSocket: true),
                new EchoConnection(await listener.AcceptAsync(), traffic, way == TransportKind.OutgoingUnix, null), traffic);
        }

        public async Task HangUpAsync()
        {
            if (Peer is SslStream secured)
            {
                await secured.ShutdownAsync();
            }

            _socket.Shutdown(SocketShutdown.Send);
        }

        public static Socket Listen()
        {
            var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
            listener.Listen();
            return listener;
        }

        public async Task<byte[]> EchoAsync(int length)
        {
            var echo = new byte[length];
            using var deadline = new CancellationTokenSource(Deadline);
            for (var at = 0; at < length;)
            {
                var received = await Peer.ReadAsync(echo.AsMemory(at), deadline.Token);
                Assert.True(received > 0, "The connection was closed.");
                at += received;
            }

            return echo;
        }

        public void Dispose()
        {
            Connection.Close();
            Peer.Dispose();
        }

        private static async Task<Socket> ConnectAsync(int port)
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(new IPEndPoint(IPAddress.Loopback, port));
            return socket;
        }

        /// <summary>
        /// Performs the client's TLS handshake like <see cref="TcpConnector"/>, but with the test's longer timeout, because a busy test machine may stall
        /// beyond the connector's timeout.
        /// </summary>
        private static async Task<ConnectedSocket> SecureAsync(Socket socket, LoopChoice? loop) =>
            await TcpConnector.SecureAsync(socket, "127.0.0.1", port: 0, Tls.Value, Deadline, loop);

        private static ConnectionPair Start(Socket socket, Stream peer, EchoConnection connection, TrafficCounters traffic)
        {
            connection.StartReceiving();
            return new ConnectionPair(socket, peer, connection, traffic);
        }
    }

    /// <summary>A TCP connection that sends back what it receives.</summary>
    private sealed class EchoConnection : TcpConnection
    {
        public EchoConnection(Socket socket, TrafficCounters traffic, bool isOutgoing, TlsContext? tls)
            : base(isOutgoing ? SystemSocket.Outgoing(socket, null) : SystemSocket.Accepted(socket, tls), traffic)
        {
        }

        public EchoConnection(ConnectedSocket connected, TrafficCounters traffic)
            : base(connected, traffic)
        {
        }

        private readonly OutputBuffer _output = new();

        public TaskCompletionSource Closed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Drained { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource PeerEnded { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public SemaphoreSlim Paused { get; } = new(0);

        public bool PausesAfterInput { get; set; }

        public int TimesClosed { get; private set; }

        /// <summary>The test connection waits until it has received at least this many bytes before it echoes them.</summary>
        public int RequestLength { get; set; }

        public bool HasReceiveBuffer => Buffer.Length > 0;

        public void GoOn() => ContinueReceiving();

        public void SendMuch(int length)
        {
            var output = new OutputBuffer();
            output.Write(new byte[length]);
            Send(output);
        }

        protected override bool OnInput()
        {
            if (InputEnd - InputStart < RequestLength)
            {
                return true;
            }

            _output.Write(Buffer.AsSpan(InputStart, InputEnd - InputStart));
            InputStart = InputEnd;
            Send(_output);
            if (!PausesAfterInput)
            {
                return true;
            }

            Paused.Release();
            return false;
        }

        protected override void OnClosed()
        {
            TimesClosed++;
            Closed.TrySetResult();
        }

        protected override void OnPeerEnded() => PeerEnded.TrySetResult();

        protected override void OnDrained() => Drained.TrySetResult();
    }
}
