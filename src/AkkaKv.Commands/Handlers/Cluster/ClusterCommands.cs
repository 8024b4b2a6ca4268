using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.Cluster;

/// <summary>
/// CLUSTER, READONLY, READWRITE and ASKING. A node without shards replies that cluster support is disabled, in the wording that clients check for. A router's
/// client gets that reply too, because it must see a single server. The router itself may show a cluster of one node.
/// </summary>
internal sealed class ClusterCommands(IServerControl server, IReplicationControl replication, ClusterInfoFormatter clusterInfoFormatter)
{
    private static ReadOnlySpan<byte> NotKnownYet => "CLUSTERDOWN This node has not heard yet which shard has which slots"u8;

    public static void Help(CommandContext context)
    {
        if (Find(context) is not null)
        {
            HelpCommand.Run(context);
        }
    }

    public void Info(CommandContext context)
    {
        if (FindKnown(context) is { } cluster)
        {
            string info = ClusterInfoFormatter.Info(cluster, context.Settings.RequiresFullCoverage)
                + (context.Settings.RepliesAsRedis8 ? clusterInfoFormatter.MigrationInfo() : "");
            context.Reply.Verbatim(Encoding.ASCII.GetBytes(info), "txt"u8);
        }
    }

    public static void Nodes(CommandContext context)
    {
        if (FindKnown(context) is { } cluster)
        {
            context.Reply.Verbatim(Encoding.UTF8.GetBytes(string.Concat(ClusterInfoFormatter.Nodes(cluster).Select(line => line + "\n"))), "txt"u8);
        }
    }

    public static void Slots(CommandContext context)
    {
        if (FindKnown(context) is not { } cluster)
        {
            return;
        }

        ReplyWriter reply = context.Reply;
        var ranges = cluster.View.Map!.Shards.SelectMany(
            name => cluster.View.Map.RangesOf(name).Select(range => (Shard: cluster.View.Find(name)!, Range: range)))
            .OrderBy(owned => owned.Range.First).ToList();
        reply.Array(ranges.Count);
        foreach ((Shard shard, SlotRange range) in ranges)
        {
            List<ShardNode> nodes = [shard.Master, .. shard.Replicas.Where(node => !node.IsDown)];
            reply.Array(2 + nodes.Count);
            reply.Integer(range.First);
            reply.Integer(range.Last);
            foreach (ShardNode node in nodes)
            {
                WriteEndpoint(reply, context.Settings.PreferredEndpoint, shard, node);
            }
        }
    }

    public void Shards(CommandContext context)
    {
        if (FindKnown(context) is not { } cluster)
        {
            return;
        }

        ReplyWriter reply = context.Reply;
        IReadOnlyList<ConnectedReplicaInfo> replicas = replication.GetFacts().Replicas;
        reply.Array(cluster.View.Shards.Count);
        foreach (Shard shard in cluster.View.Shards)
        {
            IReadOnlyList<SlotRange> ranges = cluster.View.Map!.RangesOf(shard.Name);
            reply.Map(2);
            reply.Bulk("slots"u8);
            reply.Array(2 * ranges.Count);
            foreach (SlotRange range in ranges)
            {
                reply.Integer(range.First);
                reply.Integer(range.Last);
            }

            reply.Bulk("nodes"u8);
            reply.Array(1 + shard.Replicas.Count);
            foreach (ShardNode node in shard.Nodes)
            {
                string hostname = shard.HostnameOf(node);
                reply.Map(hostname.Length > 0 ? 8 : 7);
                reply.Field("id"u8, node.Id);
                reply.Field("port"u8, node.Port);
                reply.Field("ip"u8, node.Host);
                reply.Field("endpoint"u8, context.Settings.PreferredEndpoint.HostOf(shard, node) ?? "");
                if (hostname.Length > 0)
                {
                    reply.Field("hostname"u8, hostname);
                }

                reply.Field("role"u8, node == shard.Master ? "master"u8 : "replica"u8);
                reply.Field("replication-offset"u8, node.Id == cluster.Self.Id ? replication.Offset : OffsetOf(node, replicas));
                reply.Field("health"u8, node.IsDown ? "fail"u8 : "online"u8);
            }
        }
    }

    public static void MyId(CommandContext context)
    {
        if (Find(context) is { } cluster)
        {
            context.Reply.Bulk(cluster.Self.Id);
        }
    }

    public static void MyShardId(CommandContext context)
    {
        if (Find(context) is { } cluster)
        {
            context.Reply.Bulk(Shard.IdOf(cluster.ShardName));
        }
    }

    /// <summary>CLUSTER LINKS. There is no cluster bus: nodes get the topology from the sentinels.</summary>
    public static void Links(CommandContext context)
    {
        if (Find(context) is not null)
        {
            context.Reply.Array(0);
        }
    }

    public static void Replicas(CommandContext context)
    {
        if (FindKnown(context) is not { } cluster)
        {
            return;
        }

        string id = Encoding.Latin1.GetString(context.Args[2]);
        if (cluster.View.Shards.FirstOrDefault(shard => shard.Nodes.Any(node => node.Id == id)) is not { } found)
        {
            context.Reply.Error($"ERR Unknown node {CommonErrorReplies.Shown(context.Args[2])}");
        }
        else if (found.Master.Id != id)
        {
            context.Reply.Error("ERR The specified node is not a master"u8);
        }
        else
        {
            context.Reply.Array(found.Replicas.Count);
            foreach (ShardNode replica in found.Replicas)
            {
                context.Reply.Bulk(ClusterInfoFormatter.Node(cluster, found, replica));
            }
        }
    }

    /// <summary>CLUSTER COUNT-FAILURE-REPORTS. Nodes never report each other's failures; the sentinels decide whether a node is down.</summary>
    public static void CountFailureReports(CommandContext context)
    {
        if (Find(context) is not null)
        {
            context.Reply.Integer(0);
        }
    }

    public static void GetKeySlot(CommandContext context)
    {
        if (Find(context) is { } cluster)
        {
            context.Reply.Integer(cluster.SlotOf(context.Args[2]));
        }
    }

    public static void CountKeys(CommandContext context)
    {
        if (Find(context) is null || !TryReadSlot(context, "ERR Invalid slot"u8, out int slot))
        {
            return;
        }

        context.Reply.Integer(context.Cluster!.Owns(slot) ? context.Database.CountOfGroup(slot) : 0);
    }

    public void GetKeys(CommandContext context)
    {
        if (Find(context) is null || !TryReadSlot(context, "ERR Invalid slot or number of keys"u8, out int slot))
        {
            return;
        }

        if (!DecimalNumber.TryParse(context.Args[3], out long max) || max < 0)
        {
            context.Reply.Error("ERR Invalid slot or number of keys"u8);
            return;
        }

        var found = new List<byte[]>();
        var keys = new SlotKeyCollector { Placement = context.Cluster!.Placement, Slot = slot, NowMs = context.NowMs, CountMax = max, Found = found };
        // Keys of a slot that is being moved are not listed, so that tools do not also migrate them key by key.
        if (max > 0 && context.Cluster!.Owns(slot) && context.Database.MayHaveKeysOf(slot) && !server.IsMoving(slot))
        {
            keys.Walk(context.Database);
        }

        context.Reply.Array(found.Count);
        foreach (byte[] key in found)
        {
            context.Reply.Bulk(key);
        }
    }

    /// <summary>CLUSTER SAVECONFIG does nothing, because the sentinels store the configuration.</summary>
    public static void SaveConfiguration(CommandContext context)
    {
        if (Find(context) is not null)
        {
            context.Reply.Ok();
        }
    }

    /// <summary>Rejects a CLUSTER subcommand for assembling a Redis Cluster by hand, because the sentinels manage this cluster's shards.</summary>
    internal static void RefuseManualSetup(CommandContext context) => context.Reply.Error(context.Cluster!.IsAssignedBySentinels
        ? "ERR The sentinels manage the shards and their slots, so this command is not supported"u8
        : "ERR The shards and their nodes are declared in akkakv.shards, and the sentinels manage them, so this command is not supported"u8);

    public static void ReadOnly(CommandContext context) => SetReadsReplicas(context, true);

    public static void ReadWrite(CommandContext context) => SetReadsReplicas(context, false);

    /// <summary>ASKING has no effect, because nodes never reply with ASK.</summary>
    public static void Asking(CommandContext context)
    {
        if (Find(context) is not null)
        {
            context.Reply.Ok();
        }
    }

    /// <summary>The offset that a replica of this node has confirmed; 0 for other nodes, whose offsets are unknown here.</summary>
    private static long OffsetOf(ShardNode node, IReadOnlyList<ConnectedReplicaInfo> replicas) =>
        replicas.FirstOrDefault(replica => replica.Port == node.Port && replica.Host == node.Host)?.Offset ?? 0;

    /// <summary>Writes a node for CLUSTER SLOTS: its preferred endpoint, its id, and then its other addresses.</summary>
    private static void WriteEndpoint(ReplyWriter reply, ClusterEndpointType preferred, Shard shard, ShardNode node)
    {
        reply.Array(4);
        if (preferred.HostOf(shard, node) is { } host)
        {
            reply.Bulk(host);
        }
        else
        {
            reply.NullBulk();
        }

        reply.Integer(node.Port);
        reply.Bulk(node.Id);
        bool addsAddress = preferred != ClusterEndpointType.Ip;
        string hostname = preferred == ClusterEndpointType.Hostname ? "" : shard.HostnameOf(node);
        reply.Map((addsAddress ? 1 : 0) + (hostname.Length > 0 ? 1 : 0));
        if (addsAddress)
        {
            reply.Field("ip"u8, node.Host);
        }

        if (hostname.Length > 0)
        {
            reply.Field("hostname"u8, hostname);
        }
    }

    private static void SetReadsReplicas(CommandContext context, bool reads)
    {
        if (context.Session.TakesRedirects || Find(context) is not null)
        {
            context.Session.ReadsReplicas = reads;
            context.Reply.Ok();
        }
    }

    /// <summary>The cluster state visible to this client. If there is none, writes the error and returns null.</summary>
    internal static ClusterState? Find(CommandContext context)
    {
        ClusterState? cluster = context.VisibleCluster;
        if (cluster is null)
        {
            context.Reply.Error("ERR This instance has cluster support disabled"u8);
        }
        else if (cluster.Bootstrap is { } gathering)
        {
            ClusterBootstrapCommands.LearnOwnAddress(context, cluster, gathering);
        }

        return cluster;
    }

    internal static ClusterState? FindKnown(CommandContext context)
    {
        ClusterState? cluster = Find(context);
        if (cluster is not { IsKnown: false })
        {
            return cluster;
        }

        context.Reply.Error(NotKnownYet);
        return null;
    }

    internal static bool TryReadSlot(CommandContext context, ReadOnlySpan<byte> error, out int slot)
    {
        bool isNumber = DecimalNumber.TryParse(context.Args[2], out long number);
        slot = (int)Math.Clamp(number, -1, KeySlot.Count);
        if (!isNumber)
        {
            return context.Refuse(CommonErrorReplies.NotAnInteger);
        }

        if (slot is >= 0 and < KeySlot.Count)
        {
            return true;
        }

        return context.Refuse(error);
    }

    /// <summary>Scans all keys of a database and collects those that belong to one hash slot.</summary>
    private struct SlotKeyCollector
    {
        public KeyPlacement Placement;
        public int Slot;
        public long NowMs;
        public long CountMax;
        public long Count;
        public List<byte[]>? Found;

        public void Walk(Database database)
        {
            ulong cursor = 0;
            do
            {
                cursor = database.Scan(cursor, ref this, Visit);
            }
            while (cursor != 0 && (Found is null || Count < CountMax));
        }

        private static void Visit(ref SlotKeyCollector keys, KeyValueEntry entry)
        {
            if (keys.Placement.SlotOf(entry.Key) != keys.Slot || entry.IsExpired(keys.NowMs))
            {
                return;
            }

            keys.Count++;
            if (keys.Found is { } found && found.Count < keys.CountMax)
            {
                found.Add(entry.Key.ToArray());
            }
        }
    }
}
