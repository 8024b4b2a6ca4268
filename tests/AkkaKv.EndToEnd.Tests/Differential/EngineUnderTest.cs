using AkkaKv.Commands;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Our side of a differential run: parser, engine and reply writer in this process, with one connection.</summary>
internal sealed class EngineUnderTest : ISessionHost, IReplicationStream, IDisposable
{
    private readonly KeyValueStore _store;
    private readonly CommandEngine _engine;
    private readonly ClientSession _session;
    private readonly RequestParser _parser = new();
    private readonly RequestBatch _batch = new();
    private readonly OutputBuffer _stream = new();
    private readonly List<int> _replyEnds = [];
    private byte[] _replies = [];

    public EngineUnderTest(RedisVersion version = RedisVersion.Redis70)
    {
        ServerSettings settings = new() { RedisVersion = version };
        _store = new KeyValueStore(settings.Databases, hashSeed: 0x5EED);
        _engine = BuiltInCommands.CreateEngine(_store, settings, new FakeServer(), new FakeReplication(), this, randomSeed: 1);
        _session = _engine.Connect(this, "127.0.0.1:50001", "127.0.0.1:7001", NowMs);
    }

    public ConnectionBufferSizes Buffers => default;

    private static long NowMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    /// <summary>Executes one request, as its bytes would arrive, and returns the bytes of the reply.</summary>
    public byte[] Execute(DifferentialTestCommand request)
    {
        OutputBuffer encoded = new();
        request.WriteTo(encoded);
        byte[] bytes = encoded.ToArray();
        _batch.Clear();
        Assert.Equal(ParseStatus.Ok, _parser.Parse(bytes, 0, bytes.Length, _batch, out int consumed));
        Assert.Equal(bytes.Length, consumed);
        _engine.Execute(_session, _batch[0], NowMs);
        byte[] reply = _session.Output.ToArray();
        _session.Output.Clear();
        return reply;
    }

    /// <summary>Parses and executes a pipeline of RESP-encoded requests. <see cref="ReplyOf"/> then returns each reply.</summary>
    public void ExecuteAll(byte[] requests)
    {
        _batch.Clear();
        Assert.Equal(ParseStatus.Ok, _parser.Parse(requests, 0, requests.Length, _batch, out int consumed));
        Assert.Equal(requests.Length, consumed);
        _replyEnds.Clear();
        for (int i = 0; i < _batch.Count; i++)
        {
            _engine.Execute(_session, _batch[i], NowMs);
            _replyEnds.Add((int)_session.Output.Length);
        }

        _replies = _session.Output.ToArray();
        _session.Output.Clear();
    }

    /// <summary>The reply to the request with this index in the last <see cref="ExecuteAll"/>.</summary>
    public ReadOnlySpan<byte> ReplyOf(int number)
    {
        int start = number == 0 ? 0 : _replyEnds[number - 1];
        return _replies.AsSpan(start, _replyEnds[number] - start);
    }

    /// <summary>The keys of the selected database that have not expired.</summary>
    public List<byte[]> Keys()
    {
        int position = 0;
        Assert.Equal(ParseStatus.Ok, new ReplyReader().Read(Execute(DifferentialTestCommand.Of("KEYS", "*")), ref position, out RespValue keys));
        return [.. keys.Items.Select(key => key.Bytes.ToArray())];
    }

    /// <summary>All commands that the engine has propagated so far.</summary>
    public List<DifferentialTestCommand> Propagated() => PropagatedCommands.Parse(_stream.ToArray());

    /// <summary>Executes a command of a master's stream, and returns what we propagate for it.</summary>
    public List<DifferentialTestCommand> Repeat(DifferentialTestCommand command)
    {
        _session.Kind = SessionKind.Master;
        _stream.Clear();
        Execute(command);
        return Propagated();
    }

    public void Append(ReadOnlySpan<byte> bytes) => _stream.Write(bytes);

    public void OutputReady()
    {
    }

    public void Close(string reason)
    {
    }

    public void Dispose()
    {
        _engine.Dispose();
        _store.Dispose();
    }
}
