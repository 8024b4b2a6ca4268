using System.Text;
using AkkaKv.Engine;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Commands.Harness;

/// <summary>One connection to a <see cref="TestNode"/>: sends requests as bytes through the real parser and reads the replies back.</summary>
internal sealed class TestClient : ISessionHost
{
    private readonly TestNode _node;
    private readonly RequestParser _parser = new();
    private readonly RequestBatch _batch = new();
    private long _requestBytes;
    private ConnectionBufferSizes _buffers = new(10, 20, 30);
    private bool _hasLeft;

    public TestClient(TestNode node, string address)
    {
        _node = node;
        Session = node.Engine.Connect(this, address, "127.0.0.1:7001", node.NowMs);
        Session.Unblocked += _ => UnblockedCount++;
    }

    public ClientSession Session { get; }

    /// <summary>The engine's result for the last request, which tells the server what to do next with the connection.</summary>
    public ExecutionResult LastResult { get; private set; }

    /// <summary>How often the host was notified of pending output.</summary>
    public int OutputReadyCount { get; private set; }

    public int UnblockedCount { get; private set; }

    /// <summary>Why the server closed the connection; null while it is open.</summary>
    public string? CloseReason { get; private set; }

    public bool HasMoreInput { get; set; }

    public bool CanAwaitDisk { get; set; }

    public ConnectionBufferSizes Buffers
    {
        get => _hasLeft ? default : _buffers;
        set => _buffers = value;
    }

    /// <summary>
    /// The memory in bytes that this test connection reports to the engine, including its running request; 0 once the client has disconnected.
    /// </summary>
    public long HeldBytes => _hasLeft || Session.Kind == SessionKind.Replica ? 0 : Buffers.Received + Buffers.ReceiveFree + Buffers.Unsent + _requestBytes;

    /// <summary>Disconnects the client without notifying the engine yet.</summary>
    public void Leave() => _hasLeft = true;

    /// <summary>Sends one request and returns the one reply it gets; text is Latin-1, so any bytes can be sent.</summary>
    public RespValue Do(params string[] arguments)
    {
        RespValue[] replies = DoMany(arguments);
        return replies.Length == 1
            ? replies[0]
            : throw new InvalidOperationException($"{string.Join(' ', arguments)} got {replies.Length} replies: {string.Join("; ", (object[])replies)}");
    }

    /// <summary>Sends a request like <see cref="Do"/>, and returns the reply formatted by <see cref="RespValue.ToString"/>.</summary>
    public string Ask(params string[] arguments) => Do(arguments).ToString();

    /// <summary>Sends a line split at its blanks and shows the reply; for requests whose arguments have no blanks.</summary>
    public string Line(string line) => Ask(line.Split(' '));

    /// <summary>Sends one request and returns all replies and messages that the connection received as a result.</summary>
    public RespValue[] DoMany(params string[] arguments)
    {
        RequestArguments request = Parse(arguments);
        _requestBytes = request.Raw.Length;
        LastResult = _node.Engine.Execute(Session, request, _node.NowMs);
        _requestBytes = 0;
        return Received();
    }

    /// <summary>
    /// Sends a request like <see cref="DoMany"/> while a script is busy (inside <see cref="FakeServer.WhileBusy"/>). Spaces separate the arguments, and the
    /// replies are returned as text.
    /// </summary>
    public string[] LineWhileBusy(string line)
    {
        LastResult = _node.Engine.ExecuteWhileBusy(Session, Parse(line.Split(' ')), _node.NowMs);
        return ReceivedText();
    }

    private RequestArguments Parse(string[] arguments)
    {
        var output = new OutputBuffer();
        RequestWriter.WriteHeader(output, arguments.Length);
        foreach (string argument in arguments)
        {
            RequestWriter.WriteArgument(output, Encoding.Latin1.GetBytes(argument));
        }

        byte[] bytes = output.ToArray();
        _batch.Clear();
        Assert.Equal(ParseStatus.Ok, _parser.Parse(bytes, 0, bytes.Length, _batch, out _));
        return _batch[0];
    }

    /// <summary>The replies that the connection has received since the last call.</summary>
    public RespValue[] Received()
    {
        byte[] bytes = Session.Output.ToArray();
        Session.Output.Clear();
        var reader = new ReplyReader();
        var values = new List<RespValue>();
        int position = 0;
        while (reader.Read(bytes, ref position, out RespValue value) == ParseStatus.Ok)
        {
            values.Add(value);
        }

        Assert.Equal(bytes.Length, position);
        return [.. values];
    }

    /// <summary>The replies that the connection has received since the last call, as text.</summary>
    public string[] ReceivedText() => [.. Received().Select(value => value.ToString())];

    public void Disconnect()
    {
        _hasLeft = true;
        _node.Engine.Disconnect(Session);
    }

    /// <summary>Whether the server closed the connection without waiting for its output to be sent.</summary>
    public bool IsAborted { get; private set; }

    public void Abort(string reason)
    {
        IsAborted = true;
        _hasLeft = true;
        CloseReason ??= reason;
    }

    public void OutputReady() => OutputReadyCount++;

    public void Close(string reason) => CloseReason ??= reason;
}
