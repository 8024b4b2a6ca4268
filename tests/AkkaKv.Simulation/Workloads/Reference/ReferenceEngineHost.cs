using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Simulation.Workloads.Reference;

/// <summary>The host services that an engine needs to run as a master without replicas, files or a clock.</summary>
internal sealed class ReferenceEngineHost : IServerControl, IReplicationControl, IReplicationStream, ISessionHost
{
    private const string Unsupported = "ERR not in a lone engine";

    public long TimestampNanoseconds => 0;

    public long UnixTimeMicroseconds => 0;

    public ServerProcessInfo Facts { get; } = new() { RunId = new string('0', 40), ProcessId = 0, Port = 0, StartedAtMs = 0 };

    public LoadingProgressInfo? Loading => null;

    public bool IsReplica => false;

    public bool IsMasterLinkUp => false;

    public bool IsFailingOver => false;

    public long Offset => 0;

    public long BacklogMemory => 0;

    public long InputBytes => 0;

    public long OutputBytes => 0;

    public ConnectionBufferSizes Buffers => default;

    public ProcessCounters GetCounters() => default;

    public RdbSaveInfo GetPersistence() => new();

    public ReplicationStatusInfo GetFacts() => new() { ReplicationId = new string('0', 40) };

    public SaveResult Save(SaveKind kind) => SaveResult.Failed(Unsupported);

    public string? ApplySetting(ConfigParameter setting) => null;

    public string? RewriteConfiguration() => Unsupported;

    public string? Shutdown(ShutdownOptions options) => Unsupported;

    public string? ReplicaOf(string? host, int port) => Unsupported;

    public string? BeginFailover(string? host, long port, bool isForced, long? timeoutMs) => Unsupported;

    public string? AbortFailover() => Unsupported;

    public int CountReplicasWithin(int maxLagSeconds) => 0;

    public int CountReplicasAt(long offset) => 0;

    public void FillRandom(Span<byte> bytes) => bytes.Clear();

    public void Append(ReadOnlySpan<byte> bytes)
    {
    }

    public void Sleep(TimeSpan time)
    {
    }

    public void RequestAcknowledgements()
    {
    }

    public void Diverged()
    {
    }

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
