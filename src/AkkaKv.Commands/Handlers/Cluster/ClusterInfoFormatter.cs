using System.Globalization;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.Cluster;

/// <summary>Formats the replies of CLUSTER INFO and CLUSTER NODES, which client libraries parse.</summary>
/// <remarks>The port of the cluster bus is 0, because nodes hear of each other from the sentinels.</remarks>
internal sealed class ClusterInfoFormatter(IServerControl server, ForeignSlotKeys foreignKeys)
{
    /// <summary>CLUSTER INFO. There is no cluster bus, so its counters are zero.</summary>
    /// <param name="cluster">The cluster state to describe.</param>
    /// <param name="stopsAtGap">Whether all shards stop serving while any shard has no master.</param>
    public static string Info(ClusterState cluster, bool stopsAtGap)
    {
        SlotMap map = cluster.View.Map!;
        int silent = cluster.View.Shards.Where(shard => shard.Master.IsDown).Sum(shard => map.RangesOf(shard.Name).Sum(range => range.Count));
        long ownEpoch = cluster.View.Find(cluster.ShardName)?.Epoch ?? 0;
        (string Name, object Value)[] fields =
        [
            ("cluster_state", map.AssignedCount == KeySlot.Count && !(cluster.HasUncoveredSlots && stopsAtGap)
                && cluster is { Bootstrap: null, AwaitsUsers: false } ? "ok" : "fail"),
            ("cluster_slots_assigned", map.AssignedCount),
            ("cluster_slots_ok", map.AssignedCount - silent),
            ("cluster_slots_pfail", 0),
            ("cluster_slots_fail", silent),
            // A node without a shard reports itself as the only known node, because redis-cli adds a node to a cluster only if it knows no others.
            ("cluster_known_nodes", cluster is { ShardName.Length: 0, Bootstrap: null } ? 1 : cluster.View.Shards.Sum(shard => 1 + shard.Replicas.Count)),
            ("cluster_size", map.Shards.Count(shard => map.RangesOf(shard).Count > 0)),
            ("cluster_current_epoch", Math.Max(map.Version, cluster.View.Shards.Max(shard => shard.Epoch))),
            ("cluster_my_epoch", Math.Max(map.Version, ownEpoch)),
            ("cluster_stats_messages_sent", 0),
            ("cluster_stats_messages_received", 0),
            ("total_cluster_links_buffer_limit_exceeded", 0),
        ];
        return string.Concat(fields.Select(field => string.Create(CultureInfo.InvariantCulture, $"{field.Name}:{field.Value}\r\n")));
    }

    /// <summary>Formats the Redis 8 fields of CLUSTER INFO that tools poll to see when a slot migration has finished.</summary>
    public string MigrationInfo()
    {
        int tasks = server.SlotTasks?.GetAll().Count(task => task.EndedAtMs is null) ?? 0;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"cluster_slot_migration_active_tasks:{tasks}\r\ncluster_slot_migration_active_trim_running:{(foreignKeys.IsRemoving ? 1 : 0)}\r\n");
    }

    /// <summary>CLUSTER NODES, one line per node.</summary>
    public static IEnumerable<string> Nodes(ClusterState cluster)
    {
        foreach (Shard shard in cluster.View.Shards)
        {
            foreach (ShardNode node in shard.Nodes)
            {
                string slots = node == shard.Master ? string.Concat(cluster.View.Map!.RangesOf(shard.Name).Select(range => $" {range}")) : "";
                yield return Node(cluster, shard, node) + slots;
            }
        }

        if (!cluster.View.Shards.Any(shard => shard.Has(cluster.Self.Host, cluster.Self.Port)))
        {
            yield return Node(cluster, new Shard(cluster.ShardName, 0, cluster.Self, []), cluster.Self);
        }
    }

    /// <summary>
    /// Formats a node's line of CLUSTER NODES, without its slots. The bus port is 0, because there is no cluster bus. The link state comes from the sentinels.
    /// The epoch is the greater of the shard's failover epoch and the slot map's version.
    /// </summary>
    public static string Node(ClusterState cluster, Shard shard, ShardNode node)
    {
        bool isMaster = node == shard.Master;
        string flags = (node.Id == cluster.Self.Id ? "myself," : "") + (isMaster ? "master" : "slave") + (node.IsDown ? ",fail" : "");
        string hostname = shard.HostnameOf(node) is { Length: > 0 } name ? $",{name}" : "";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{node.Id} {node.Host}:{node.Port}@0{hostname} {flags} {(isMaster ? "-" : shard.Master.Id)} 0 0 "
                + $"{Math.Max(cluster.View.Map!.Version, shard.Epoch)} {(node.IsDown ? "disconnected" : "connected")}");
    }
}
