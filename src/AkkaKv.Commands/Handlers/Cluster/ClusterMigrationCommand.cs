using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.Cluster;

/// <summary>
/// Redis's atomic slot migration, which an operator starts at the target. The target only requests an ordinary slot move from the source and reports its
/// progress, so the source still decides when the slots change owner.
/// </summary>
internal sealed class ClusterMigrationCommand(IServerControl server)
{
    private const int TaskIdLength = 40;

    private static ReadOnlySpan<byte> UnknownArgument => "ERR unknown argument"u8;

    private static ReadOnlySpan<byte> NotOnReplica => "ERR slot migration not allowed on replica."u8;

    /// <summary>CLUSTER MIGRATION IMPORT first last [first last ...], CANCEL ID id | ALL, or STATUS ID id | ALL.</summary>
    public void Run(CommandContext context)
    {
        if (ClusterCommands.FindKnown(context) is not { } cluster)
        {
            return;
        }

        ISlotMigrationTasks? tasks = server.SlotTasks;
        bool isCancel = context.IsWord(2, "CANCEL"u8);
        if (context.IsWord(2, "IMPORT"u8))
        {
            Import(context, cluster);
        }
        else if (!isCancel && !context.IsWord(2, "STATUS"u8))
        {
            context.Reply.Error(UnknownArgument);
        }
        else if (TryReadTaskSelector(context, out string? id))
        {
            if (isCancel)
            {
                context.Reply.Integer(tasks?.Cancel(id) ?? 0);
            }
            else
            {
                Show(context.Reply, cluster, [.. (tasks?.GetAll() ?? []).Where(task => id is null || task.Id == id)]);
            }
        }
    }

    /// <summary>
    /// Handles CLUSTER EXPORTSLOTS task-id shard first last [first last ...], with which the target of a slot migration asks the source to move the slots.
    /// </summary>
    public void Export(CommandContext context)
    {
        if (ClusterCommands.FindKnown(context) is not { } cluster || FindTasks(context) is not { } tasks || ReadSlots(context, 4) is not { } slots)
        {
            return;
        }

        string shard = Encoding.UTF8.GetString(context.Args[3]);
        if (context.Args[2].Length != TaskIdLength)
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
        }
        else if (cluster.View.Find(shard) is null)
        {
            context.Reply.Error($"ERR Unknown shard {CommonErrorReplies.Shown(context.Args[3])}");
        }
        else
        {
            context.ReplyOkUnless(tasks.BeginExport(Encoding.Latin1.GetString(context.Args[2]), slots, shard));
        }
    }

    /// <summary>
    /// Handles CLUSTER SYNCSLOTS, with which a Redis or Valkey master tells its replicas about a slot import. From a master it is accepted and ignored, because
    /// the imported keys arrive as ordinary writes.
    /// </summary>
    public static void SyncSlots(CommandContext context)
    {
        if (context.IsFromMaster)
        {
            context.Reply.Ok();
        }
        else if (ClusterCommands.Find(context) is not null)
        {
            context.Reply.Error("ERR CLUSTER SYNCSLOTS is internal to Redis and Valkey. Slots move only between AkkaKv nodes, by CLUSTER MIGRATION IMPORT or "u8
                + "CLUSTER MIGRATESLOTS"u8);
        }
    }

    private ISlotMigrationTasks? FindTasks(CommandContext context)
    {
        ISlotMigrationTasks? tasks = server.SlotTasks;
        if (tasks is null)
        {
            context.Reply.Error("ERR This host moves no slots"u8);
        }

        return tasks;
    }

    private static List<SlotRange>? ReadSlots(CommandContext context, int first)
    {
        if ((context.Args.Count - first) % 2 != 0)
        {
            context.WrongArgumentCount();
            return null;
        }

        List<SlotRange>? slots = SlotArguments.ReadRanges(context, first);
        if (slots is not null && context.IsOnReplica)
        {
            context.Reply.Error(NotOnReplica);
            return null;
        }

        return slots;
    }

    private void Import(CommandContext context, ClusterState cluster)
    {
        if (ReadSlots(context, 3) is not { } slots)
        {
            return;
        }

        if (FindRefusal(cluster, server.SlotTasks, slots) is { } refusal)
        {
            context.Reply.Error(refusal);
        }
        else if (FindTasks(context) is { } tasks)
        {
            context.Reply.Bulk(tasks.BeginImport(slots, cluster.View.Map!.OwnerOf(slots[0].First)!));
        }
    }

    private static string? FindRefusal(ClusterState cluster, ISlotMigrationTasks? tasks, List<SlotRange> slots)
    {
        SlotMap map = cluster.View.Map!;
        string? source = map.OwnerOf(slots[0].First);
        foreach (int slot in SlotArguments.Each(slots))
        {
            if (map.OwnerOf(slot) is not { } owner)
            {
                return $"ERR slot has no owner: {slot}";
            }

            if (owner != source)
            {
                return "ERR slots belong to different source nodes";
            }
        }

        if (source == cluster.ShardName)
        {
            return "ERR this node is already the owner of the slot range";
        }

        if (cluster.Bootstrap is not null || cluster.ShardName.Length == 0)
        {
            return "ERR This node belongs to no shard yet";
        }

        if (tasks?.GetAll().FirstOrDefault(task => task.EndedAtMs is null && task.To == cluster.ShardName) is not { } running)
        {
            return null;
        }

        int overlap = slots.FindIndex(range => running.Slots.Any(other => other.First <= range.Last && range.First <= other.Last));
        return overlap < 0
            ? "ERR another ASM task is already in progress"
            : $"ERR overlapping import exists for slot range: {slots[overlap].First}-{slots[overlap].Last}";
    }

    /// <summary>Parses the "ID id" or "ALL" arguments that select the tasks of CLUSTER MIGRATION. For ALL, the id is null.</summary>
    private static bool TryReadTaskSelector(CommandContext context, out string? id)
    {
        id = null;
        bool isOne = context.IsWord(3, "ID"u8);
        if (!isOne && !context.IsWord(3, "ALL"u8))
        {
            return context.Refuse(UnknownArgument);
        }

        if (context.Args.Count != (isOne ? 5 : 4))
        {
            context.WrongArgumentCount();
            return false;
        }

        id = isOne ? Encoding.Latin1.GetString(context.Args[4]) : null;
        return true;
    }

    private static void Show(ReplyWriter reply, ClusterState cluster, List<SlotMigrationTask> tasks)
    {
        reply.Array(tasks.Count);
        foreach (SlotMigrationTask task in tasks)
        {
            reply.Map(12);
            reply.Field("id"u8, task.Id);
            reply.Field("slots"u8, task.SlotText);
            reply.Field("source"u8, cluster.View.Find(task.From)?.Master.Id ?? "");
            reply.Field("dest"u8, cluster.View.Find(task.To)?.Master.Id ?? "");
            reply.Field("operation"u8, task.To == cluster.ShardName ? "import" : "migrate");
            reply.Field("state"u8, task.State);
            reply.Field("last_error"u8, task.Error);
            reply.Field("retries"u8, 0);
            reply.Field("create_time"u8, task.CreatedAtMs);
            reply.Field("start_time"u8, task.CreatedAtMs);
            reply.Field("end_time"u8, task.EndedAtMs ?? -1);
            reply.Field("write_pause_ms"u8, task.PauseMs);
        }
    }
}
