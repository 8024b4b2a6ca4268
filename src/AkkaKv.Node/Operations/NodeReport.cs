using AkkaKv.Protocol;
using AkkaKv.Sentinel;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Node.Operations;

/// <summary>What a node is doing, for metrics, health checks and the page: a part for each of its roles.</summary>
public sealed record NodeReport
{
    /// <summary>Roles of this node that did not answer in time: it has only begun to start, or a script holds up everybody.</summary>
    public RoleSet Silent { get; init; }

    /// <summary>Whether a secret's file cannot be used as it is now, so that an older value is in force.</summary>
    public bool HasSecretReloadFailed { get; init; }

    /// <summary>Whether the node has been told to stop.</summary>
    public bool IsStopping { get; init; }

    /// <summary>Its certificates; null without any.</summary>
    public TlsReport? Tls { get; init; }

    /// <summary>The role data; null if the node does not have it, or it is silent.</summary>
    public DataNodeReport? Data { get; init; }

    /// <summary>The role sentinel.</summary>
    public SentinelReport? Sentinel { get; init; }

    /// <summary>The role gateway.</summary>
    public RouterReport? Router { get; init; }
}

/// <summary>A data node.</summary>
/// <param name="Info">The text of INFO EVERYTHING.</param>
/// <param name="SlowLogLength">Entries of the slow log.</param>
/// <param name="LastSlowId">The number of its newest entry; -1 without any.</param>
/// <param name="LastSlowMicroseconds">How long that command took.</param>
public sealed record DataNodeReport(string Info, int SlowLogLength, long LastSlowId, long LastSlowMicroseconds);

/// <summary>A sentinel.</summary>
/// <param name="Info">The text of its INFO.</param>
/// <param name="Masters">The masters that it watches, by name.</param>
/// <param name="Events">The latest events, oldest first.</param>
public sealed record SentinelReport(string Info, IReadOnlyList<MasterReport> Masters, IReadOnlyList<SentinelEvent> Events)
{
    /// <summary>Which shard has which slots; null where there are no shards.</summary>
    public SlotMap? Slots { get; init; }

    /// <summary>The part of its view that is not about masters.</summary>
    public SentinelOutlook Process { get; init; } = new([], []);
}

/// <summary>Something that a sentinel told its subscribers.</summary>
/// <param name="At">When.</param>
/// <param name="Channel">The event: <c>+sdown</c>.</param>
/// <param name="Message">Its text: <c>master mymaster 10.0.0.5 6379</c>.</param>
public sealed record SentinelEvent(DateTimeOffset At, string Channel, string Message);

/// <summary>A router.</summary>
/// <param name="MasterName">Which of the sentinels' masters it forwards to.</param>
/// <param name="Master">Where that is; null while nobody has said it.</param>
/// <param name="ConfigEpoch">The epoch in which that was decided.</param>
/// <param name="Clients">Clients now.</param>
/// <param name="MaxClients">The most it takes.</param>
/// <param name="BytesReceived">From its clients and the masters.</param>
/// <param name="BytesSent">To them.</param>
public sealed record RouterReport(string MasterName, HostPort? Master, long ConfigEpoch, int Clients, int MaxClients, long BytesReceived, long BytesSent)
{
    /// <summary>Where it forwards to: one master, or those of all shards.</summary>
    public IReadOnlyList<(string Name, HostPort? Master)> Masters { get; init; } = [(MasterName, Master)];

    /// <summary>Whether it takes clients and has a connection to a master with slots.</summary>
    public bool IsReady { get; init; }

    /// <summary>What the masters with slots have told it.</summary>
    public Routing.MasterSurvey Survey { get; init; }

    /// <summary>Its errors, waiting requests and latencies.</summary>
    public Routing.RouterStatistics Statistics { get; init; } = new();
}
