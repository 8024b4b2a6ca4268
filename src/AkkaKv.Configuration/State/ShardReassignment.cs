using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Configuration.State;

/// <summary>Saves a node's new shard assignment or cluster membership to disk, while no data node is using the node's directory.</summary>
internal static class ShardReassignment
{
    /// <summary>Stands for the shard of a spare in the log.</summary>
    public const string NoShard = "no shard";

    /// <summary>
    /// Saves the change with which a node has stopped. If the node joins or leaves a manually created cluster, and so must start again with other roles and
    /// ports, returns the node's and the shard's names for the log. Otherwise returns null.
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
        if (!change.LeavesCluster)
        {
            return null;
        }

        disk.Delete(settings.Membership!.Path);
        return (settings.Name, NoShard);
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
