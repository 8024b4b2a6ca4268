using System.Text.Json.Serialization;

namespace AkkaKv.Node.Health;

/// <summary>The health of a cluster or a shard. The numeric values are used in the metrics and as the exit codes of <c>akkakv status</c>.</summary>
public enum HealthLevel
{
    /// <summary>The cluster or shard is serving, and can survive the next failure.</summary>
    Healthy,

    /// <summary>The cluster or shard is serving, but something has failed or is unknown, or the next failure would cause an outage.</summary>
    Degraded,

    /// <summary>The cluster or shard has an outage: some keys cannot be read or written.</summary>
    Down,
}

/// <summary>A problem's effect on the health level. The numbers match <see cref="HealthLevel"/>.</summary>
public enum ProblemSeverity
{
    /// <summary>The problem is only a warning: the cluster's health level stays as it is.</summary>
    Warning,

    /// <summary>The problem makes the cluster degraded.</summary>
    Degraded,

    /// <summary>The health problem causes an outage, so the cluster's health level is Down.</summary>
    Down,
}

/// <summary>The state of a data node or a sentinel.</summary>
public enum ProcessState
{
    /// <summary>The process works normally.</summary>
    Ok,

    /// <summary>The node responds, but is still synchronising its data.</summary>
    Syncing,

    /// <summary>The process does not answer.</summary>
    Down,
}

/// <summary>
/// The cluster status report that <c>GET /status</c> and <c>akkakv status --json</c> return. It contains no secrets;
/// docs/reference/status.md explains its fields.
/// </summary>
public sealed record ClusterStatus(
    HealthLevel Health, string Summary, string Node, string Version, long TimeMs, HealthProblem[] Problems, SizeAndLoadFigures Totals, ZoneStatus[] Zones,
    ShardStatus[] Shards,
    SpareNodeStatus[] Spares,
    SentinelStatus[] Sentinels, MoveStatus[] Moves, FailoverStatus[] Failovers, PublishedSentinelEvent[] Events, ProcessStatus? Process)
{
    /// <summary>The cluster's feature level; null if no sentinel reports one.</summary>
    public int? FeatureLevel { get; init; }

    /// <summary>Why the feature level does not rise; null if nothing keeps it back.</summary>
    public string? FeatureLevelObstacle { get; init; }

    /// <summary>The version of the catalog of users, settings and functions; null if no sentinel has one.</summary>
    public long? CatalogVersion { get; init; }

    /// <summary>How many reachable data nodes lack that version.</summary>
    public int CatalogLaggingNodes { get; init; }

    /// <inheritdoc cref="Operations.SentinelOutlook.Room"/>
    public string? Room { get; init; }

    /// <inheritdoc cref="ProtectedKeysHealthCheck.DescribeRules"/>
    public string? Protected { get; init; }

    /// <inheritdoc cref="FeedHealthCheck.DescribeFeeds"/>
    public string? Feeds { get; init; }

    /// <summary>The backup that the cluster takes itself; null unless the process is <c>akkakv start</c>.</summary>
    public BackupStatus? Backup { get; init; }

    /// <summary>Null unless the cluster is a primary with a standby, or a standby.</summary>
    public StandbyStatus? Standby { get; init; }

    /// <summary>The machines of a cluster of <c>akkakv start</c>; empty in other clusters, and if no voter answers.</summary>
    public MachineStatus[] Machines { get; init => field = value ?? []; } = [];

    /// <summary>The latest slot moves that the running data nodes have completed. They are for the page's history, and not part of the document.</summary>
    [JsonIgnore]
    public IReadOnlyList<CompletedMove> CompletedMoves { get; init; } = [];

    /// <summary>Whether the cluster is one of <c>akkakv start</c>, also if the state of its machines is unknown.</summary>
    [JsonIgnore]
    internal bool HasRoster { get; init; }

    /// <summary>
    /// Returns a copy of the status for a client whose login cannot be checked: the health and its reasons, without addresses, names or figures.
    /// </summary>
    public ClusterStatus Redact()
    {
        var notice = new HealthProblem(
            "login_unchecked", ProblemSeverity.Warning, [], "Addresses and figures are left out, because no master can check your login.",
            HasRoster ? "For them, give akkakv status the machine's port 26379, and the password." : "Ask a sentinel or an HTTP port for them.", null);
        HealthProblem[] problems =
        [
            .. Problems.Select(problem => problem with
            {
                Shards = [],
                Text = $"{problem.Headline}.",
                Command = problem.Command == MachineCommands.Start ? problem.Command : null,
            }),
            notice,
        ];
        return new(Health, Summary, "", "", TimeMs, problems, SizeAndLoadFigures.Unknown, [], [], [], [], [], [], [], null);
    }
}

/// <summary>A current health problem and advice on fixing it. The suggested shell command has one line for each affected process.</summary>
public sealed record HealthProblem(string Kind, ProblemSeverity Severity, string[] Shards, string Text, string Advice, string? Command)
{
    /// <summary>The first words of the health problem's description. They do not identify any process, so a redacted status report can show them.</summary>
    [JsonIgnore]
    internal string Headline { get; init; } = "";
}

/// <summary>The size and load of one master, or of all masters; a null value is unknown.</summary>
public record SizeAndLoadFigures(long? Keys, long? MemoryBytes, long? MaxMemoryBytes, long? RequestsPerSecond, long? LatencyUs, long? Clients)
{
    /// <summary>Size and load figures with all values unknown.</summary>
    public static SizeAndLoadFigures Unknown { get; } = new(null, null, null, null, null, null);
}

/// <summary>A master with its replicas. Each slot range is a pair of first and last slot.</summary>
public sealed record ShardStatus(
    string Name, HealthLevel Health, int[][] Slots, int QuorumNodes, long? Epoch, int? SentinelQuorum, NodeSummary[] Nodes,
    long? Keys, long? MemoryBytes, long? MaxMemoryBytes, long? RequestsPerSecond, long? LatencyUs,
    long? Clients) : SizeAndLoadFigures(Keys, MemoryBytes, MaxMemoryBytes, RequestsPerSecond, LatencyUs, Clients);

/// <summary>A data node, whose role is <c>master</c> or <c>replica</c>.</summary>
public sealed record NodeSummary(string Address, string Zone, string Role, ProcessState State, long? LagBytes, long? MemoryBytes)
{
    /// <summary>Whether the node's disk fails or does not respond.</summary>
    public bool DiskError { get; init; }
}

/// <summary>A machine of <c>akkakv start</c>, whose role is <c>master</c>, <c>replica</c> or <c>spare</c>. Its zone is empty unless it was named.</summary>
public sealed record MachineStatus(
    string Address, string Zone, ProcessState State, string Role, string? Shard, bool Voter, bool Leaving, long? LagBytes, long? MemoryBytes,
    long? DiskSizeBytes, long? DiskFreeBytes)
{
    /// <summary>The shards whose master is on this machine.</summary>
    public string[] Leads { get; init => field = value ?? []; } = [];

    /// <summary>Whether the machine's disk fails or does not respond.</summary>
    public bool DiskError { get; init; }
}

/// <summary>A zone, and the shards that its loss would stop.</summary>
public sealed record ZoneStatus(string Name, int Nodes, int NodesDown, int Masters, int Sentinels, string[] StopsShards);

/// <summary>A data node that waits for a shard assignment.</summary>
public sealed record SpareNodeStatus(string Address, string Zone);

/// <summary>A sentinel in the cluster status. Its address is empty if no other sentinel has ever had contact with it.</summary>
public sealed record SentinelStatus(string Name, string Address, string Zone, ProcessState State);

/// <summary>A running slot move between two shards.</summary>
public sealed record MoveStatus(string From, string To, int[][] Slots);

/// <summary>A slot move that has succeeded, with the time of its end by its source's clock, and the number of its slots.</summary>
public sealed record CompletedMove(long TimeMs, string From, string To, int Slots);

/// <summary>An entry in the cluster status for a failover. A shard's failed attempts share one entry, which shows the latest attempt and their count.</summary>
public sealed record FailoverStatus(
    string Shard, string From, string? To, bool Manual, string Outcome, long Epoch, long AgoMs, int Count, Operations.StepOutlook[] Steps);

/// <summary>An event that a sentinel has published.</summary>
public sealed record PublishedSentinelEvent(long AgoMs, string Name, string Text);

/// <summary>The statistics of the data node that answers the status request.</summary>
public sealed record ProcessStatus(
    long? Keys, long? MemoryBytes, long? MaxMemoryBytes, long? RequestsPerSecond, long? Clients, long Hits, long Misses, long UptimeSeconds);
