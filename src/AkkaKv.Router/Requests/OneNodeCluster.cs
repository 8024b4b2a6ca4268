using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Router.Requests;

/// <summary>Writes the replies that show Cluster clients a router as the only node of a cluster, with all slots.</summary>
internal static class OneNodeCluster
{
    private const int LastSlot = KeySlot.Count - 1;

    private static readonly string[] InfoLines =
    [
        "cluster_state:ok", $"cluster_slots_assigned:{KeySlot.Count}", $"cluster_slots_ok:{KeySlot.Count}", "cluster_slots_pfail:0", "cluster_slots_fail:0",
        "cluster_known_nodes:1", "cluster_size:1", "cluster_current_epoch:1", "cluster_my_epoch:1",
    ];

    /// <summary>Whether <see cref="Describe"/> answers the command.</summary>
    public static bool Answers(RoutedCommand command) => command.Name is "cluster|slots" or "cluster|shards" or "cluster|nodes" or "cluster|info";

    /// <summary>The reply to CLUSTER SLOTS, SHARDS, NODES or INFO.</summary>
    public static byte[] Describe(RoutedCommand command, HostPort router, bool isResp3)
    {
        var (reply, node) = (new ReplyWriter(new OutputBuffer()) { RespVersion = isResp3 ? 3 : 2 }, new ShardNode(router));
        switch (command.Name)
        {
            case "cluster|slots":
                WriteSlots(reply, node);
                break;
            case "cluster|shards":
                WriteShards(reply, node);
                break;
            case "cluster|nodes":
                reply.Verbatim(Encoding.UTF8.GetBytes($"{node.Id} {node.Host}:{node.Port}@0 myself,master - 0 0 1 connected 0-{LastSlot}\n"), "txt"u8);
                break;
            default:
                reply.Verbatim(Encoding.UTF8.GetBytes(string.Concat(InfoLines.Select(line => line + "\r\n"))), "txt"u8);
                break;
        }

        var bytes = reply.Output.ToArray();
        reply.Output.Clear();
        return bytes;
    }

    private static void WriteSlots(ReplyWriter reply, ShardNode node)
    {
        reply.Array(1);
        reply.Array(3);
        reply.Integer(0);
        reply.Integer(LastSlot);
        reply.Array(4);
        reply.Bulk(node.Host);
        reply.Integer(node.Port);
        reply.Bulk(node.Id);
        reply.Map(0);
    }

    private static void WriteShards(ReplyWriter reply, ShardNode node)
    {
        reply.Array(1);
        reply.Map(2);
        reply.Bulk("slots"u8);
        reply.Array(2);
        reply.Integer(0);
        reply.Integer(LastSlot);
        reply.Bulk("nodes"u8);
        reply.Array(1);
        reply.Map(7);
        reply.Field("id"u8, node.Id);
        reply.Field("port"u8, node.Port);
        reply.Field("ip"u8, node.Host);
        reply.Field("endpoint"u8, node.Host);
        reply.Field("role"u8, "master"u8);
        reply.Field("replication-offset"u8, 0);
        reply.Field("health"u8, "online"u8);
    }
}
