using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Sessions;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Host;

/// <summary>
/// The host of the engine that replays an append-only file. It acts as a replica, so that keys expire or are evicted only when the file says so. It has no
/// clients, no replicas and no process to control.
/// </summary>
public sealed class AofReplayEngineHost(IClock clock, ILog? log = null) : IServerControl, IReplicationControl, IReplicationStream, ISessionHost
{
    private const string Unsupported = "ERR not while a file is loaded";
    private const int WarningLevel = 3;

    /// <inheritdoc/>
    public long TimestampNanoseconds => clock.Nanoseconds;

    /// <inheritdoc/>
    public long UnixTimeMicroseconds => (clock.UtcNow.UtcTicks - DateTime.UnixEpoch.Ticks) / TimeSpan.TicksPerMicrosecond;

    /// <inheritdoc/>
    public ServerProcessInfo Facts { get; } = new() { RunId = new string('0', 40), ProcessId = 0, Port = 0, StartedAtMs = 0 };

    /// <inheritdoc/>
    public LoadingProgressInfo? Loading => null;

    /// <inheritdoc/>
    public bool IsReplica => true;

    /// <inheritdoc/>
    public bool IsMasterLinkUp => true;

    /// <inheritdoc/>
    public long InputBytes => 0;

    /// <inheritdoc/>
    public long OutputBytes => 0;

    /// <inheritdoc/>
    public void Diverged()
    {
        // Nothing to do: a replay has no replicas.
    }

    /// <inheritdoc/>
    public bool IsFailingOver => false;

    /// <inheritdoc/>
    public long Offset => 0;

    /// <inheritdoc/>
    public ConnectionBufferSizes Buffers => default;

    /// <inheritdoc/>
    public ProcessCounters GetCounters() => default;

    /// <inheritdoc/>
    public RdbSaveInfo GetPersistence() => new();

    /// <inheritdoc/>
    public SaveResult Save(SaveKind kind) => SaveResult.Failed(Unsupported);

    /// <inheritdoc/>
    public string? ApplySetting(ConfigParameter setting) => null;

    /// <inheritdoc/>
    public string? RewriteConfiguration() => Unsupported;

    /// <inheritdoc/>
    public string? Shutdown(ShutdownOptions options) => Unsupported;

    /// <inheritdoc/>
    /// <remarks>
    /// Fills the buffer with zeros instead of random bytes. That is safe while replaying an append-only file, because the replies are discarded, so no
    /// generated password is ever used.
    /// </remarks>
    public void FillRandom(Span<byte> bytes) => bytes.Clear();

    /// <inheritdoc/>
    /// <remarks>
    /// Logs only warnings while an append-only file is replayed. Notices, such as the one for a flush, were already logged when the command first ran.
    /// </remarks>
    public void Log(int level, string message)
    {
        if (level >= WarningLevel)
        {
            log?.Warning("{0}", message);
        }
    }

    /// <inheritdoc/>
    public void Sleep(TimeSpan time)
    {
    }

    /// <inheritdoc/>
    public void Append(ReadOnlySpan<byte> bytes)
    {
    }

    /// <inheritdoc/>
    public int CountReplicasWithin(int maxLagSeconds) => 0;

    /// <inheritdoc/>
    public int CountReplicasAt(long offset) => 0;

    /// <inheritdoc/>
    public void RequestAcknowledgements()
    {
    }

    /// <inheritdoc/>
    public ReplicationStatusInfo GetFacts() => new() { ReplicationId = new string('0', 40) };

    /// <inheritdoc/>
    public string? ReplicaOf(string? host, int port) => Unsupported;

    /// <inheritdoc/>
    public string? BeginFailover(string? host, long port, bool isForced, long? timeoutMs) => Unsupported;

    /// <inheritdoc/>
    public string? AbortFailover() => Unsupported;

    /// <inheritdoc/>
    public void BeginSync(ClientSession session, in RequestArguments request)
    {
    }

    /// <inheritdoc/>
    public void ReplicaConfiguration(ClientSession session, in RequestArguments request)
    {
    }

    /// <inheritdoc/>
    public void OutputReady()
    {
    }

    /// <inheritdoc/>
    public void Close(string reason)
    {
    }
}
