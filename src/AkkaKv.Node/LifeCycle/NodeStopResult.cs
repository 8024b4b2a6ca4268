using AkkaKv.Settings;

namespace AkkaKv.Node.LifeCycle;

/// <summary>Why a node stopped, and whether it lost data. If no property is set, the stop was requested and nothing was lost.</summary>
public sealed record NodeStopResult
{
    /// <summary>A change of the shard assignment that the host has yet to store.</summary>
    public ShardAssignmentChange? AssignmentChange { get; init; }

    /// <summary>The manually created cluster that the node was added to, if the node must restart to join it; otherwise null.</summary>
    public ManualClusterMembership? Membership { get; init; }

    /// <summary>Why data were lost when the node stopped; null if none were.</summary>
    public string? Unsaved { get; init; }

    /// <summary>The error that ended the node: a <see cref="NodeStartException"/> if it cannot run as configured, otherwise a defect.</summary>
    public Exception? Failure { get; init; }
}
