using AkkaKv.Protocol;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Node.Operations;

/// <summary>A node's current state, for metrics, health checks and the status page. It has one part per role.</summary>
public sealed record NodeReport
{
    /// <summary>
    /// The node's roles (data, sentinel, router) that did not answer the status query in time, because the node is still starting or is blocked by a long
    /// script.
    /// </summary>
    public RoleSet Silent { get; init; }

    /// <summary>Whether a changed secret file is unusable, so that the previous value is still in force.</summary>
    public bool HasSecretReloadFailed { get; init; }

    /// <summary>Whether the node is stopping.</summary>
    public bool IsStopping { get; init; }

    /// <summary>The node's certificates; null if it has none.</summary>
    public TlsReport? Tls { get; init; }

    /// <summary>The data role's report; null if the node lacks that role or it did not answer.</summary>
    public DataNodeReport? Data { get; init; }

    /// <summary>The copies of a machine that have a shard, if they were asked for. <see cref="Data"/> is the report of copy 0.</summary>
    public IReadOnlyList<ShardCopyReport> Copies { get; init; } = [];

    /// <summary>The sentinel role's report.</summary>
    public SentinelReport? Sentinel { get; init; }

    /// <summary>The router role's report.</summary>
    public RouterReport? Router { get; init; }
}

/// <summary>The report of a data node.</summary>
/// <param name="Info">The text of INFO EVERYTHING.</param>
/// <param name="SlowLogLength">The number of slow log entries.</param>
/// <param name="LastSlowId">The id of the newest slow log entry; -1 if there is none.</param>
/// <param name="LastSlowMicroseconds">How long the command of the newest slow log entry took, in microseconds.</param>
public sealed record DataNodeReport(string Info, int SlowLogLength, long LastSlowId, long LastSlowMicroseconds)
{
    /// <summary>The run times of all commands: element <c>i</c> counts those below 2^i ns that no earlier element counts.</summary>
    public IReadOnlyList<long> Latencies { get; init; } = [];
}

/// <summary>One of the shard copies of a machine.</summary>
/// <param name="Number">The copy's number, from 0.</param>
/// <param name="ShardName">Its shard.</param>
/// <param name="Data">Its report; null if it did not answer.</param>
public sealed record ShardCopyReport(int Number, string ShardName, DataNodeReport? Data);

/// <summary>The report of a sentinel.</summary>
/// <param name="Info">The text of the sentinel's INFO.</param>
/// <param name="Masters">The masters that the sentinel watches, by name.</param>
/// <param name="Events">The sentinel's latest events, oldest first.</param>
public sealed record SentinelReport(string Info, IReadOnlyList<MasterReport> Masters, IReadOnlyList<SentinelEvent> Events)
{
    /// <summary>Which shard has which slots; null where there are no shards.</summary>
    public SlotMap? Slots { get; init; }

    /// <summary>The sentinel's view of the cluster, apart from the masters that it watches.</summary>
    public SentinelOutlook Process { get; init; } = new([], []);
}

/// <summary>An event that a sentinel published to its subscribers.</summary>
/// <param name="At">The time of the sentinel event.</param>
/// <param name="Channel">The sentinel event's name, such as <c>+sdown</c>.</param>
/// <param name="Message">The sentinel event's text, such as <c>master mymaster 10.0.0.5 6379</c>.</param>
public sealed record SentinelEvent(DateTimeOffset At, string Channel, string Message);

/// <summary>The report of a router.</summary>
/// <param name="MasterName">The name of the master that the router forwards to.</param>
/// <param name="Master">The master's address; null until a sentinel has reported it.</param>
/// <param name="ConfigEpoch">The epoch in which the router's master was chosen.</param>
/// <param name="Clients">The number of connected clients.</param>
/// <param name="MaxClients">The router's limit on connected clients.</param>
/// <param name="BytesReceived">Bytes received from clients and masters.</param>
/// <param name="BytesSent">Bytes sent to clients and masters.</param>
public sealed record RouterReport(string MasterName, HostPort? Master, long ConfigEpoch, int Clients, int MaxClients, long BytesReceived, long BytesSent)
{
    /// <summary>The masters that the router forwards to: one, or one per shard.</summary>
    public IReadOnlyList<(string Name, HostPort? Master)> Masters { get; init; } = [(MasterName, Master)];

    /// <summary>Whether the router accepts clients and is connected to a master that has slots.</summary>
    public bool IsReady { get; init; }

    /// <summary>The reported state of the masters that have slots.</summary>
    public MasterHealthSummary Survey { get; init; }

    /// <summary>The router's errors, waiting requests and latencies.</summary>
    public RouterStatistics Statistics { get; init; } = new();
}
