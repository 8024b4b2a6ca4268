using AkkaKv.Settings;

namespace AkkaKv.Node.LifeCycle;

/// <summary>Why a node has stopped, and at what cost. With no property set it was asked to stop and has lost nothing.</summary>
public sealed record NodeStop
{
    /// <summary>The node has another shard, or none, and is to be started again.</summary>
    public PlaceChange? PlaceChange { get; init; }

    /// <summary>The node was put into this cluster by hand, and is to be started again.</summary>
    public ClusterMembership? Membership { get; init; }

    /// <summary>The reason for which data were lost.</summary>
    public string? Unsaved { get; init; }

    /// <summary>The error that ended the node: a <see cref="NodeStartException"/> if it cannot run as configured, otherwise a defect.</summary>
    public Exception? Failure { get; init; }
}
