using System.Text;
using AkkaKv.Commands;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;

namespace AkkaKv.Simulation.Workloads.Reference;

/// <summary>A real command engine that predicts each command's reply and effect. Its clock is stopped, so nothing expires in it.</summary>
internal sealed class ReferenceEngine : IDisposable
{
    private readonly KeyValueStore _store = new(databaseCount: 1, hashSeed: 1);
    private readonly RequestBuilder _request = new();
    private readonly ReplyReader _reader = new();
    private readonly CommandEngine _engine;
    private readonly ClientSession _session;
    private readonly long _nowMs;

    public ReferenceEngine(long unixTimeMs, RedisVersion version = RedisVersion.Redis70)
    {
        var host = new ReferenceEngineHost();
        _nowMs = unixTimeMs;
        _engine = BuiltInCommands.CreateEngine(_store, new ServerSettings { RedisVersion = version }, host, host, host, randomSeed: 1);
        _session = _engine.Connect(host, "reference:1", "reference:2", _nowMs);
    }

    public RespValue Run(params ReadOnlySpan<string> command)
    {
        Begin(command);
        return Execute();
    }

    public RespValue Run(WorkloadRequest request)
    {
        var reply = RespValue.Null;
        foreach (var command in request.Commands)
        {
            reply = Run(command);
        }

        return reply;
    }

    /// <summary>Captures a key's state like DUMP, but without compression, which costs more than most commands.</summary>
    public KeyValueAndExpiry? Capture(string key) => _store[0].Find(Encoding.UTF8.GetBytes(key)) is { Exists: true } entry
        ? new KeyValueAndExpiry(DumpPayload.Create(entry, compress: false, _store.Limits).ToArray(), Math.Max(0, entry.ExpireAtMs))
        : null;

    public void Restore(string key, KeyValueAndExpiry state)
    {
        Begin(["RESTORE", key, $"{state.DeadlineMs}"]);
        _request.Add(state.Payload);
        _request.Add("REPLACE"u8);
        _request.Add("ABSTTL"u8);
        if (Execute() is { IsError: true } error)
        {
            throw new InvalidOperationException($"The reference cannot restore {key}: {error}");
        }
    }

    public void Dispose()
    {
        _engine.Dispose();
        _store.Dispose();
    }

    private void Begin(ReadOnlySpan<string> arguments)
    {
        _request.Clear();
        foreach (var argument in arguments)
        {
            _request.Add(Encoding.UTF8.GetBytes(argument));
        }
    }

    private RespValue Execute()
    {
        _engine.Execute(_session, _request.Build(), _nowMs);
        var (output, position) = (_session.Output, 0);
        var status = _reader.Read(output.IsSingleSegment ? output.First.Span : output.ToArray(), ref position, out var reply);
        output.Clear();
        return status == ParseStatus.Ok ? reply : throw new InvalidOperationException("The reference did not answer.");
    }
}
