using System.Diagnostics;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Benchmarks.Engine;

/// <summary>A stub host for the engine: a master without replicas, sockets or process control.</summary>
internal sealed class StubEngineHost : IServerControl, IReplicationControl, IReplicationStream, ISessionHost
{
    private const string Unsupported = "ERR not in a benchmark";

    public long TimestampNanoseconds => (long)(Stopwatch.GetTimestamp() * (1e9 / Stopwatch.Frequency));

    public long UnixTimeMicroseconds => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() * 1000;

    public ServerProcessInfo Facts { get; } = new() { RunId = new string('0', 40), ProcessId = Environment.ProcessId, Port = 0, StartedAtMs = 0 };

    public LoadingProgressInfo? Loading => null;

    public bool IsReplica => false;

    public bool IsMasterLinkUp => false;

    public long Offset { get; private set; }

    public ConnectionBufferSizes Buffers => default;

    public void Append(ReadOnlySpan<byte> bytes) => Offset += bytes.Length;

    public ProcessCounters GetCounters() => default;

    public RdbSaveInfo GetPersistence() => new();

    public SaveResult Save(SaveKind kind) => SaveResult.Failed(Unsupported);

    public string? ApplySetting(ConfigParameter setting) => null;

    public string? RewriteConfiguration() => Unsupported;

    public string? Shutdown(ShutdownOptions options) => Unsupported;

    public void FillRandom(Span<byte> bytes) => Random.Shared.NextBytes(bytes);

    public void Sleep(TimeSpan time) => Thread.Sleep(time);

    public int CountReplicasWithin(int maxLagSeconds) => 0;

    public int CountReplicasAt(long offset) => 0;

    public void RequestAcknowledgements()
    {
    }

    public ReplicationStatusInfo GetFacts() => new() { ReplicationId = new string('0', 40), Offset = Offset };

    public void Diverged()
    {
    }

    public long BacklogMemory => 0;

    public long InputBytes => 0;

    public long OutputBytes => 0;

    public bool IsFailingOver => false;

    public string? BeginFailover(string? host, long port, bool isForced, long? timeoutMs) => Unsupported;

    public string? AbortFailover() => Unsupported;

    public string? ReplicaOf(string? host, int port) => Unsupported;

    public void BeginSync(ClientSession session, in RequestArguments request)
    {
    }

    public void ReplicaConfiguration(ClientSession session, in RequestArguments request)
    {
    }

    public void OutputReady()
    {
    }

    public void Close(string reason)
    {
    }
}
