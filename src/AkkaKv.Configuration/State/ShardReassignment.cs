using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Configuration.State;

/// <summary>
/// Saves a node's new shard assignment or cluster membership to disk. It runs after the node has stopped and before it restarts, when no actor is using the
/// node's directory.
/// </summary>
internal static class ShardReassignment
{
    /// <summary>
    /// If the node stopped in order to join a cluster or change its shard, saves that change to disk and returns the node's and the shard's names for the log.
    /// Otherwise returns null.
    /// </summary>
    public static (string Node, string Shard)? Record(IDisk disk, NodeStopResult outcome, NodeSettings settings)
    {
        if (outcome.Membership is { } membership)
        {
            membership.Write(disk, settings.AwaitedCluster!.File);
            return ($"{membership.Self}", membership.InitialShard!.Name);
        }

        if (outcome.AssignmentChange is not { } change)
        {
            return null;
        }

        new ShardAssignmentFile(disk, settings.StateDirectory).Change(change.Shard, settings.Values);

        // When an operator removes a node from its shard, the node also leaves the cluster, like a Redis node after redis-cli sends CLUSTER RESET. A node that
        // votes in failovers stays in the cluster, because its sentinels are still needed.
        if (change is { Shard: null, IsByOperator: true } && settings.Membership is { IsVoter: false } left)
        {
            disk.Delete(left.Path);
        }

        return (settings.Name, change.Shard?.Name ?? "no shard");
    }

    /// <summary>
    /// Moves the shard assignment that a node got when the cluster was first formed into its <see cref="ShardAssignmentFile"/>; from then on the sentinels
    /// decide the assignment. Returns false if the node has no such assignment.
    /// </summary>
    public static bool TakeFirstShard(IDisk disk, NodeSettings settings)
    {
        if (settings.Membership is not { InitialShard: { } initial } member)
        {
            return false;
        }

        new ShardAssignmentFile(disk, settings.StateDirectory)
            .Change(new DeclaredShard(initial.Name, [.. initial.Nodes.Select(node => node.Address)]), settings.Values);
        (member with { InitialShard = null }).Write(disk, member.Path);
        return true;
    }
}
