using AkkaKv.Cluster;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Placement;

/// <summary>An operator's command that assigns this node to another shard, or releases it.</summary>
/// <param name="Assignment">The shard assignment that the operator has chosen.</param>
internal sealed record ManualShardAssignment(ShardAssignmentNotice Assignment);

/// <summary>A shard assignment from a sentinel that has been verified, by its cluster id, to belong to this node's cluster.</summary>
/// <param name="Assignment">The shard assignment that the sentinel has sent.</param>
internal sealed record VerifiedShardAssignment(ShardAssignmentNotice Assignment);

/// <summary>
/// Asks for permission for a stopping node to leave the cluster. The <see cref="NodeStopDecision"/> is sent only once the node may leave, so it is never
/// <see cref="NodeStopDecision.Stay"/>.
/// </summary>
/// <param name="SinceMs">When the stop was requested, by <see cref="IClock.MonotonicMs"/>.</param>
internal sealed record AwaitLeavePermission(long SinceMs);
