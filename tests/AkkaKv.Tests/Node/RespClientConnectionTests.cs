using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Threading.Channels;
using AkkaKv.Client;
using AkkaKv.Network;

namespace AkkaKv.Tests.Node;

public sealed class RespClientConnectionTests : IDisposable
{
    private const int UnreadBytesMax = 64;

    private readonly CancellationTokenSource _deadline = new(TimeSpan.FromSeconds(30));
    private readonly Socket _server;
    private readonly RecordingConnection _client;

    public RespClientConnectionTests()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Connect(listener.LocalEndpoint);
        _server = listener.AcceptSocket();
        _server.NoDelay = true;
        _client = new RecordingConnection(SystemSocket.Outgoing(socket, null));
        _client.StartReceiving();
    }

    public void Dispose()
    {
        _client.Close();
        _server.Dispose();
        _deadline.Dispose();
    }

    [Fact]
    public async Task Replies_are_whole_wherever_the_input_is_split()
    {
        string[] replies = ["+OK\r\n", "$4\r\na\r\nb\r\n", "*2\r\n:1\r\n*1\r\n-ERR inner\r\n", "-NOPERM no\r\n"];
        var input = string.Concat(replies);
        for (var split = 1; split < input.Length; split++)
        {
            _client.Replies.Clear();
            await DeliverAsync(input[..split]);
            await DeliverAsync(input[split..]);
            Assert.Equal(replies, _client.Replies);
        }
    }

    [Theory]
    [InlineData("HTTP/1.1 400", "the reply is malformed")]
    [InlineData("$100\r\n", "the reply is too long")]
    public async Task Bad_input_closes_the_connection_after_the_replies_before_it(string start, string error)
    {
        await DeliverAsync("+OK\r\n" + start.PadRight(UnreadBytesMax));
        Assert.Equal("+OK\r\n", Assert.Single(_client.Replies));
        Assert.Equal((true, error), (_client.IsClosed, _client.ProtocolError));
    }

    private async Task DeliverAsync(string text)
    {
        await _server.SendAsync(Encoding.ASCII.GetBytes(text), _deadline.Token);
        await _client.Inputs.Reader.ReadAsync(_deadline.Token);
    }

    private sealed class RecordingConnection(ConnectedSocket socket) : RespClientConnection(socket, new TrafficCounters(), UnreadBytesMax)
    {
        public List<string> Replies { get; } = [];

        public Channel<bool> Inputs { get; } = Channel.CreateUnbounded<bool>();

        protected override bool OnInput()
        {
            while (TryReadRawReply(out var reply))
            {
                Replies.Add(Encoding.ASCII.GetString(reply));
            }

            return Inputs.Writer.TryWrite(true);
        }

        protected override void OnClosed()
        {
        }
    }
}
