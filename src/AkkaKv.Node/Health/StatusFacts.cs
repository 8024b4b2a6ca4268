using AkkaKv.Node.Operations;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Health;

/// <summary>Everything that a <see cref="Diagnosis"/> is made from.</summary>
/// <param name="Name">The name of the process that was asked.</param>
/// <param name="NowUnixMs">Its time.</param>
/// <param name="Own">What it is doing.</param>
/// <param name="Views">What the sentinels see that have answered.</param>
internal sealed record StatusFacts(string Name, long NowUnixMs, NodeReport Own, IReadOnlyList<SentinelOutlook> Views)
{
    /// <summary>Whether it belongs to a cluster whose masters need sentinels.</summary>
    public bool ExpectsSentinels { get; init; }

    /// <summary>Whether it waits for <c>redis-cli --cluster create</c>.</summary>
    public bool AwaitsCluster { get; init; }

    /// <summary>The shard of its data node; null if it has none.</summary>
    public string? ShardName { get; init; }

    /// <summary>The address of its data node.</summary>
    public HostPort Address { get; init; }
}
