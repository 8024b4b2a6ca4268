using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using AkkaKv.Definitions;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.Cluster;

/// <summary>
/// The commands with which <c>redis-cli --cluster create</c> bootstraps a cluster, with Redis's error texts; see <see cref="ClusterBootstrap"/>. They change
/// nothing in an existing cluster.
/// </summary>
internal sealed class ClusterBootstrapCommands(IServerControl server)
{
    /// <summary>CLUSTER ADDSLOTS slot [slot …].</summary>
    public static void AddSlots(CommandContext context) => Change(context, inRanges: false, adds: true);

    /// <summary>CLUSTER ADDSLOTSRANGE first last [first last …].</summary>
    public static void AddSlotRanges(CommandContext context) => Change(context, inRanges: true, adds: true);

    /// <summary>CLUSTER DELSLOTS slot [slot …].</summary>
    public static void DeleteSlots(CommandContext context) => Change(context, inRanges: false, adds: false);

    /// <summary>CLUSTER DELSLOTSRANGE first last [first last …].</summary>
    public static void DeleteSlotRanges(CommandContext context) => Change(context, inRanges: true, adds: false);

    /// <summary>CLUSTER FLUSHSLOTS.</summary>
    public static void FlushSlots(CommandContext context)
    {
        if (Find(context) is not var (cluster, gathering))
        {
            return;
        }

        gathering.TryRelease([.. gathering.Own.Slots.SelectMany(range => Enumerable.Range(range.First, range.Count))], context.NowMs, out _);
        PublishView(cluster, gathering);
        context.Reply.Ok();
    }

    /// <summary>
    /// CLUSTER SET-CONFIG-EPOCH epoch: validates the epoch and ignores it. Redis needs configuration epochs to resolve conflicts between nodes, but AkkaKv's
    /// sentinels prevent such conflicts.
    /// </summary>
    public static void SetEpoch(CommandContext context)
    {
        if (Find(context) is null)
        {
            return;
        }

        if (!DecimalNumber.TryParse(context.Args[2], out long epoch))
        {
            context.Reply.Error(CommonErrorReplies.NotAnInteger);
        }
        else if (epoch < 0)
        {
            context.Reply.Error($"ERR Invalid config epoch specified: {epoch}");
        }
        else
        {
            context.Reply.Ok();
        }
    }

    /// <summary>CLUSTER BUMPEPOCH: accepted during cluster creation for compatibility with Redis, but changes nothing.</summary>
    public static void BumpEpoch(CommandContext context)
    {
        if (Find(context) is not null)
        {
            context.Reply.SimpleString("STILL 0"u8);
        }
    }

    /// <summary>
    /// CLUSTER GATHER nodes: exchanges bootstrap state between nodes. A node that has already bootstrapped a cluster replies with that cluster.
    /// </summary>
    public static void Gather(CommandContext context)
    {
        if (ClusterCommands.Find(context) is not { } cluster)
        {
            return;
        }

        if (cluster.Bootstrapped is { } founded)
        {
            JsonObject answer = founded.ToJson();
            answer["nodes"] = cluster.DescribeNodes();
            context.Reply.Bulk(answer.ToJsonString());
        }
        else if (cluster.Bootstrap is not { } gathering)
        {
            ClusterCommands.RefuseManualSetup(context);
        }
        else
        {
            try
            {
                if (gathering.MergeGossip(Encoding.UTF8.GetString(context.Args[2]), null, context.NowMs))
                {
                    PublishView(cluster, gathering);
                }

                context.Reply.Bulk(gathering.ToGossip());
            }
            catch (FormatException)
            {
                context.Reply.Error(CommonErrorReplies.Syntax);
            }
        }
    }

    /// <summary>Introduces another node to this one. If the cluster already exists, the other node joins it.</summary>
    public void Meet(CommandContext context, ClusterState cluster, ShardNode other)
    {
        if (cluster.Bootstrap is { } gathering)
        {
            gathering.Meet(other, context.NowMs);
        }
        else if (cluster.Bootstrapped is not null)
        {
            server.Greet(other);
        }
    }

    /// <summary>
    /// Learns this node's address from a client's connection. Nodes are identified by the address at which clients and other nodes reach them.
    /// </summary>
    public static void LearnOwnAddress(CommandContext context, ClusterState cluster, ClusterBootstrap gathering)
    {
        if (gathering.IsAnnounced || !IPEndPoint.TryParse(context.Session.LocalAddress, out IPEndPoint? local) || IPAddress.IsLoopback(local.Address))
        {
            return;
        }

        if (gathering.TrySetHost((local.Address.IsIPv4MappedToIPv6 ? local.Address.MapToIPv4() : local.Address).ToString(), context.NowMs))
        {
            PublishView(cluster, gathering);
        }
    }

    /// <summary>Shows clients the nodes and slots that have been set up so far for a cluster that is still being created.</summary>
    public static void PublishView(ClusterState cluster, ClusterBootstrap gathering) => cluster.Learn(gathering.View());

    private static (ClusterState Cluster, ClusterBootstrap Gathering)? Find(CommandContext context)
    {
        if (ClusterCommands.Find(context) is not { } cluster)
        {
            return null;
        }

        if (cluster.Bootstrap is { } gathering)
        {
            return (cluster, gathering);
        }

        ClusterCommands.RefuseManualSetup(context);
        return null;
    }

    private static void Change(CommandContext context, bool inRanges, bool adds)
    {
        if (Find(context) is not var (cluster, gathering) || !TryReadSlots(context, inRanges, out List<int> slots))
        {
            return;
        }

        int wrong = -1;
        if (slots.GroupBy(slot => slot).FirstOrDefault(same => same.Count() > 1) is { } twice)
        {
            context.Reply.Error($"ERR Slot {twice.Key} specified multiple times");
        }
        else if (adds ? gathering.TryClaim(slots, context.NowMs, out wrong) : gathering.TryRelease(slots, context.NowMs, out wrong))
        {
            PublishView(cluster, gathering);
            context.Reply.Ok();
        }
        else
        {
            context.Reply.Error($"ERR Slot {wrong} is already {(adds ? "busy" : "unassigned")}");
        }
    }

    private static bool TryReadSlots(CommandContext context, bool inRanges, out List<int> slots)
    {
        slots = [];
        if (inRanges && context.Args.Count % 2 != 0)
        {
            context.WrongArgumentCount();
            return false;
        }

        for (int i = 2; i < context.Args.Count; i += inRanges ? 2 : 1)
        {
            if (!TryReadSlot(context, i, out int first) | !TryReadSlot(context, inRanges ? i + 1 : i, out int last))
            {
                return context.Refuse("ERR Invalid or out of range slot"u8);
            }

            if (first > last)
            {
                return context.Refuse($"ERR start slot number {first} is greater than end slot number {last}");
            }

            slots.AddRange(Enumerable.Range(first, last - first + 1));
        }

        return true;
    }

    private static bool TryReadSlot(CommandContext context, int argument, out int slot)
    {
        bool isSlot = DecimalNumber.TryParse(context.Args[argument], out long number) && number is >= 0 and < KeySlot.Count;
        slot = isSlot ? (int)number : 0;
        return isSlot;
    }
}
