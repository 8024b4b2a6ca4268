using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.Cluster;

/// <summary>
/// The commands with which <c>redis-cli --cluster add-node</c> and <c>del-node</c> assign nodes to shards. They work only if the sentinels manage the shard
/// assignments, not if the configuration declares them.
/// </summary>
internal sealed class ShardAssignmentCommands(IServerControl server, ClusterBootstrapCommands clusterBootstrap)
{
    /// <summary>CLUSTER MEET host port [port]. In a running cluster it is not needed: nodes with the cluster's secret and seeds find each other.</summary>
    public void Meet(CommandContext context)
    {
        if (FindSentinelManagedCluster(context) is not { } cluster)
        {
            return;
        }

        if (!DecimalNumber.TryParse(context.Args[3], out long port) || port is < 1 or > ushort.MaxValue)
        {
            context.Reply.Error($"ERR Invalid node address specified: {CommonErrorReplies.Shown(context.Args[2])}:{CommonErrorReplies.Shown(context.Args[3])}");
            return;
        }

        clusterBootstrap.Meet(context, cluster, new ShardNode(Encoding.UTF8.GetString(context.Args[2]), (int)port));
        context.Reply.Ok();
    }

    /// <summary>CLUSTER REPLICATE id: this node belongs to the shard of that master from now on. With NO ONE a replica leaves its shard.</summary>
    public void Replicate(CommandContext context)
    {
        if (context.Args.Count > 3)
        {
            ReplicateNoOne(context);
            return;
        }

        if (FindSentinelManagedCluster(context) is not { } cluster || ClusterCommands.FindKnown(context) is null)
        {
            return;
        }

        string id = Encoding.Latin1.GetString(context.Args[2]);
        if (cluster.View.Shards.FirstOrDefault(shard => shard.Nodes.Any(node => node.Id == id)) is not { } found)
        {
            context.Reply.Error($"ERR Unknown node {CommonErrorReplies.Shown(context.Args[2])}");
        }
        else if (id == cluster.Self.Id)
        {
            context.Reply.Error("ERR Can't replicate myself"u8);
        }
        else if (found.Master.Id != id)
        {
            context.Reply.Error("ERR I can only replicate a master, not a replica."u8);
        }
        else if (HasSlots(cluster, context) || cluster.Bootstrap?.Own.Slots.Count > 0)
        {
            context.Reply.Error("ERR To set a master the node must be empty and without assigned slots."u8);
        }
        else if (cluster.Bootstrap is { } gathering)
        {
            gathering.Replicate(id, context.NowMs);
            ClusterBootstrapCommands.PublishView(cluster, gathering);
            context.Reply.Ok();
        }
        else
        {
            if (found.Name != cluster.ShardName)
            {
                server.ChangeAssignment(found.Name, [.. found.Nodes.Where(node => !node.IsDown), cluster.Self]);
            }

            context.Reply.Ok();
        }
    }

    /// <summary>CLUSTER RESET [HARD or SOFT]: this node belongs to no shard any more.</summary>
    public void Reset(CommandContext context)
    {
        if (FindSentinelManagedCluster(context) is not { } cluster)
        {
            return;
        }

        if (context.Args.Count > 3 || (context.Args.Count == 3 && !context.IsWord(2, "HARD"u8) && !context.IsWord(2, "SOFT"u8)))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
            return;
        }

        if (HasSlots(cluster, context))
        {
            context.Reply.Error("ERR CLUSTER RESET can't be called with master nodes containing keys"u8);
            return;
        }

        if (cluster.Bootstrap is { } gathering)
        {
            gathering.Reset(context.NowMs);
            ClusterBootstrapCommands.PublishView(cluster, gathering);
        }
        else if (cluster.ShardName.Length > 0)
        {
            server.ChangeAssignment("", []);
        }

        context.Reply.Ok();
    }

    /// <summary>CLUSTER FORGET id has no effect. The sentinels detect a lost node, and forget it once another node has replaced it.</summary>
    public static void Forget(CommandContext context)
    {
        if (FindSentinelManagedCluster(context) is not { } cluster)
        {
            return;
        }

        string id = Encoding.Latin1.GetString(context.Args[2]);
        if (id == cluster.Self.Id)
        {
            context.Reply.Error("ERR I tried hard but I can't forget myself..."u8);
        }
        else if (!cluster.View.Shards.Any(shard => shard.Nodes.Any(node => node.Id == id)))
        {
            context.Reply.Error($"ERR Unknown node {CommonErrorReplies.Shown(context.Args[2])}");
        }
        else
        {
            context.Reply.Ok();
        }
    }

    /// <summary>
    /// Executes CLUSTER REPLICATE NO ONE. As in Valkey, this is not a failover: the replica leaves its shard and starts over without slots or keys. On a master
    /// it has no effect.
    /// </summary>
    private void ReplicateNoOne(CommandContext context)
    {
        if (context.Args.Count != 4 || !context.IsWord(2, "NO"u8) || !context.IsWord(3, "ONE"u8))
        {
            context.WrongArgumentCount();
            return;
        }

        if (FindSentinelManagedCluster(context) is not { } cluster)
        {
            return;
        }

        if (cluster.Bootstrap is { } gathering)
        {
            gathering.Replicate("", context.NowMs);
            ClusterBootstrapCommands.PublishView(cluster, gathering);
        }
        else if (cluster.ShardName.Length > 0 && context.IsOnReplica)
        {
            server.ChangeAssignment("", []);
        }

        context.Reply.Ok();
    }

    private static bool HasSlots(ClusterState cluster, CommandContext context) =>
        !context.IsOnReplica && cluster.View.Map is { } map && map.RangesOf(cluster.ShardName).Count > 0;

    private static ClusterState? FindSentinelManagedCluster(CommandContext context)
    {
        if (ClusterCommands.Find(context) is not { } cluster)
        {
            return null;
        }

        if (cluster.IsAssignedBySentinels)
        {
            return cluster;
        }

        ClusterCommands.RefuseManualSetup(context);
        return null;
    }
}
