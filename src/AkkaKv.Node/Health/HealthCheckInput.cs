using AkkaKv.Node.Backups;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Health;

/// <summary>The input of a <see cref="ClusterStatusBuilder"/>.</summary>
/// <param name="Name">The name of the process that answers the status request.</param>
/// <param name="NowUnixMs">The current time of the process that answers the status request, in Unix milliseconds.</param>
/// <param name="Own">The report of the process that answers the status request.</param>
/// <param name="Views">The status reports of the sentinels that answered.</param>
internal sealed record HealthCheckInput(string Name, long NowUnixMs, NodeReport Own, IReadOnlyList<SentinelOutlook> Views)
{
    /// <summary>Whether the process belongs to a cluster whose masters need sentinels.</summary>
    public bool ExpectsSentinels { get; init; }

    /// <summary>Whether the process is a machine of <c>akkakv start</c>. It may not know the other machines yet.</summary>
    public bool IsMachine { get; init; }

    /// <summary>Whether the cluster's join token has ever been rotated, which a machine that seems to be down may have missed.</summary>
    public bool HasRotatedToken { get; init; }

    /// <summary>Whether this machine still accepts the former join token.</summary>
    public bool IsRotatingToken { get; init; }

    /// <summary>Whether the process waits for <c>redis-cli --cluster create</c>.</summary>
    public bool AwaitsCluster { get; init; }

    /// <summary>The machine's part in the cluster's own backup; null unless the process is <c>akkakv start</c>.</summary>
    public OwnBackupState? Backup { get; init; }

    /// <summary>The shard of the process's data node; null if it has none.</summary>
    public string? ShardName { get; init; }

    /// <summary>The address of the process's data node.</summary>
    public HostPort Address { get; init; }
}
