using System.Text.Json.Serialization;

namespace AkkaKv.Node.Health;

/// <summary>The state of a cluster or a shard. The numbers are those of the metrics, and the exit codes of <c>akkakv status</c>.</summary>
public enum HealthLevel
{
    /// <summary>It serves, and survives the next failure.</summary>
    Healthy,

    /// <summary>It serves, but something has failed or is unknown, or the next failure would stop it.</summary>
    Degraded,

    /// <summary>Some keys cannot be read or written.</summary>
    Down,
}

/// <summary>What a problem does to the health. The numbers match <see cref="HealthLevel"/>.</summary>
public enum Severity
{
    /// <summary>Nothing.</summary>
    Warning,

    /// <summary>It is degraded.</summary>
    Degraded,

    /// <summary>It is down.</summary>
    Down,
}

/// <summary>The state of a data node or a sentinel.</summary>
public enum ProcessState
{
    /// <summary>It does its work.</summary>
    Ok,

    /// <summary>It answers, but does not have all data.</summary>
    Syncing,

    /// <summary>It does not answer.</summary>
    Down,
}

/// <summary>The document of <c>GET /status</c> and <c>akkakv status --json</c>; docs/monitoring.md explains its fields. Nothing secret is in it.</summary>
public sealed record ClusterStatus(
    HealthLevel Health, string Summary, string Node, string Version, long TimeMs, Problem[] Problems, Figures Totals, ZoneStatus[] Zones, ShardStatus[] Shards, SpareStatus[] Spares,
    SentinelStatus[] Sentinels, MoveStatus[] Moves, FailoverStatus[] Failovers, EventStatus[] Events, ProcessStatus? Process)
{
    /// <summary>For a client whose login cannot be checked: the health and its reasons, without addresses, names or figures.</summary>
    public ClusterStatus Redact()
    {
        var notice = new Problem(
            "login_unchecked", Severity.Warning, [], "Addresses and figures are left out, because no master can check your login.", "Ask a sentinel or an HTTP port for them.", null);
        Problem[] problems = [.. Problems.Select(problem => problem with { Shards = [], Text = $"{problem.Headline}.", Command = null }), notice];
        return new(Health, Summary, "", "", TimeMs, problems, Figures.Unknown, [], [], [], [], [], [], [], null);
    }
}

/// <summary>Something that is wrong now, and what to do. The command has one line for each process that needs it.</summary>
public sealed record Problem(string Kind, Severity Severity, string[] Shards, string Text, string Advice, string? Command)
{
    /// <summary>The beginning of the text, which names no process.</summary>
    [JsonIgnore]
    internal string Headline { get; init; } = "";
}

/// <summary>Size and load of one master, or of all; null: unknown.</summary>
public record Figures(long? Keys, long? MemoryBytes, long? MaxMemoryBytes, long? RequestsPerSecond, long? LatencyUs, long? Clients)
{
    /// <summary>Nothing is known.</summary>
    public static Figures Unknown { get; } = new(null, null, null, null, null, null);
}

/// <summary>A master with its replicas. Slots are pairs of a first and a last one.</summary>
public sealed record ShardStatus(
    string Name, HealthLevel Health, int[][] Slots, int QuorumNodes, long? Epoch, int? SentinelQuorum, NodeSummary[] Nodes,
    long? Keys, long? MemoryBytes, long? MaxMemoryBytes, long? RequestsPerSecond, long? LatencyUs, long? Clients) : Figures(Keys, MemoryBytes, MaxMemoryBytes, RequestsPerSecond, LatencyUs, Clients);

/// <summary>A data node, whose role is <c>master</c> or <c>replica</c>.</summary>
public sealed record NodeSummary(string Address, string Zone, string Role, ProcessState State, long? LagBytes, long? MemoryBytes);

/// <summary>A zone, and the shards that its loss would stop.</summary>
public sealed record ZoneStatus(string Name, int Nodes, int NodesDown, int Masters, int Sentinels, string[] StopsShards);

/// <summary>A data node that waits for a place.</summary>
public sealed record SpareStatus(string Address, string Zone);

/// <summary>A sentinel. Its address is empty if no other has ever heard it.</summary>
public sealed record SentinelStatus(string Name, string Address, string Zone, ProcessState State);

/// <summary>Slots on their way between two shards.</summary>
public sealed record MoveStatus(string From, string To, int[][] Slots);

/// <summary>A failover, or the latest of a shard's failed attempts with their number.</summary>
public sealed record FailoverStatus(string Shard, string From, string? To, bool Manual, string Outcome, long Epoch, long AgoMs, int Count, Operations.StepOutlook[] Steps);

/// <summary>An event that a sentinel has published.</summary>
public sealed record EventStatus(long AgoMs, string Name, string Text);

/// <summary>The data node that was asked.</summary>
public sealed record ProcessStatus(long? Keys, long? MemoryBytes, long? MaxMemoryBytes, long? RequestsPerSecond, long? Clients, long Hits, long Misses, long UptimeSeconds);
