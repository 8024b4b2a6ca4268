using System.Text;
using AkkaKv.Commands.Handlers.Search;
using AkkaKv.Definitions;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Ownership;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.Cluster;

/// <summary>The commands that move slots to other shards, named as in Valkey 9, and the command with which the target imports them.</summary>
internal sealed class SlotMoveCommands(
    IServerControl server, IReplicationControl replication, ForeignSlotKeys foreignKeys, SlotOwnership ownership, ConnectionAdmission admission)
{
    /// <summary>CLUSTER MIGRATESLOTS SLOTSRANGE first last [first last ...] NODE id [SLOTSRANGE ... NODE id ...].</summary>
    public void Move(CommandContext context)
    {
        if (ClusterCommands.FindKnown(context) is not { } cluster || RefusesAsReplica(context))
        {
            return;
        }

        var wanted = new List<(IReadOnlyList<SlotRange> Slots, string ShardName)>();
        for (int at = 2; at < context.Args.Count;)
        {
            if (!TryReadJob(context, cluster, ref at, out (IReadOnlyList<SlotRange> Slots, string ShardName) job))
            {
                return;
            }

            wanted.Add(job);
        }

        if (server.MoveSlots(wanted) is { } error)
        {
            context.Reply.Error(error);
            return;
        }

        context.Reply.Ok();
    }

    /// <summary>CLUSTER GETSLOTMIGRATIONS: the moves that this node has begun, the newest one first.</summary>
    public void Show(CommandContext context)
    {
        if (ClusterCommands.Find(context) is not { } cluster)
        {
            return;
        }

        // Include slot moves that have not begun yet, as Valkey does. valkey-cli gives up if the move that it requested is not listed.
        IReadOnlyList<SlotMoveReport>? waiting = context.Settings.RepliesAsRedis8 ? server.SlotTasks?.GetWaitingMoves() : null;
        IReadOnlyList<SlotMoveReport> reports = [.. waiting ?? [], .. server.GetSlotMoves()];
        ReplyWriter reply = context.Reply;
        reply.Array(reports.Count);
        foreach (SlotMoveReport report in reports)
        {
            reply.Map(13);
            reply.Field("name"u8, report.Move.Id);
            reply.Field("operation"u8, "EXPORT");
            reply.Field("slot_ranges"u8, string.Join(' ', report.Move.Slots.Select(range => $"{range.First}-{range.Last}")));
            reply.Field("target_node"u8, cluster.View.Find(report.Move.To)?.Master.Id ?? "");
            reply.Field("source_node"u8, cluster.Self.Id);
            reply.Field("create_time"u8, report.CreatedAtMs / 1000);
            reply.Field("last_update_time"u8, report.ChangedAtMs / 1000);
            reply.Field("last_ack_time"u8, report.ChangedAtMs / 1000);
            reply.Field("state"u8, report.State);
            reply.Field("message"u8, report.Message);
            reply.Field("keys_sent"u8, report.KeysSent);
            reply.Field("remaining_repl_size"u8, report.BytesLeft);
            reply.Field("write_pause_ms"u8, report.PauseMs);
        }
    }

    /// <summary>CLUSTER CANCELSLOTMIGRATIONS.</summary>
    public void Cancel(CommandContext context)
    {
        if (ClusterCommands.Find(context) is not null)
        {
            server.CancelSlotMoves();
            context.Reply.Ok();
        }
    }

    /// <summary>CLUSTER LEAVE ON or OFF.</summary>
    public void Leave(CommandContext context)
    {
        if (ClusterCommands.FindKnown(context) is null || RefusesAsReplica(context))
        {
            return;
        }

        bool leaves = context.IsWord(2, "ON"u8);
        if (!leaves && !context.IsWord(2, "OFF"u8))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
            return;
        }

        if (leaves && server.MoveRefusal is { } refusal)
        {
            context.Reply.Error(refusal);
            return;
        }

        server.LeaveCluster(leaves);
        context.Reply.Ok();
    }

    /// <summary>CLUSTER IMPORTSLOTS CLOCK id lead-ms: before its keys, the source says how far this node's clock is ahead of its own.</summary>
    private static void SetClockLead(CommandContext context, string id)
    {
        if (context.Args.Count != 5 || context.Session.Import is not { } import || import.Move.Id != id
            || !DecimalNumber.TryParse(context.Args[4], out long leadMs) || leadMs is < -ImportedDeadlines.LeadMaxMs or > ImportedDeadlines.LeadMaxMs)
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
            return;
        }

        import.Deadlines = new ImportedDeadlines(leadMs, context.NowMs);
        context.Reply.Ok();
    }

    /// <summary>
    /// CLUSTER IMPORTSLOTS START id [placement-generation] and END id. The source of a slot move sends them before and after the keys that it transfers on
    /// this connection.
    /// </summary>
    public void Import(CommandContext context)
    {
        if (ClusterCommands.Find(context) is null || RefusesAsReplica(context))
        {
            return;
        }

        string id = Encoding.Latin1.GetString(context.Args[3]);
        if (context.IsWord(2, "CLOCK"u8))
        {
            SetClockLead(context, id);
            return;
        }

        bool isStart = context.IsWord(2, "START"u8);
        long generation = 0;
        if ((!isStart && !context.IsWord(2, "END"u8)) || context.Args.Count > 5
            || (context.Args.Count == 5 && !DecimalNumber.TryParse(context.Args[4], out generation)))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
            return;
        }

        admission.Recognize(context.Session);
        if ((isStart ? ownership.BeginImport(context.Session, id, generation) : ownership.Imports.Complete(context.Session, id)) is { } error)
        {
            context.Reply.Error(error);
            return;
        }

        if (isStart)
        {
            RestoreIndexDefinitionsCommand.DropStale(context);
        }
        else if (server.TryFsyncImport() && server.GetAof() is var aof && (!aof.IsComplete || aof.FsyncedOffset < aof.EndOffset))
        {
            // The source is about to delete the keys, however old they are. One fsynced copy is enough, because a shard resumes from the best of all its logs.
            // The deadline is the source's: it closes this connection when it has held its clients for too long.
            context.Block(new BlockedForFsync(Local: true, Replicas: 0, aof.EndOffset, context.Session.WriteOffset) { DeadlineMs = long.MaxValue });
            return;
        }

        context.Reply.Ok();
    }

    /// <summary>
    /// CLUSTER DELSTRAYKEYS: removes, in the background, the keys of other shards' slots that no move accounts for. Answers how many there are.
    /// </summary>
    public void DeleteStrayKeys(CommandContext context)
    {
        if (ClusterCommands.FindKnown(context) is null)
        {
            return;
        }

        // Refuse unless this node is a master with a valid lease. Otherwise its slot map may be stale, and keys that seem to belong to other shards may be part
        // of a slot import.
        if (context.IsOnReplica || replication.IsFenced)
        {
            context.Reply.Error("ERR Only a master that holds its lease can remove stray keys. Run this command on the shard's current master"u8);
            return;
        }

        List<int> slots = [.. foreignKeys.StraySlots];
        if (ownership.DiscardKeys(slots) is { } error)
        {
            context.Reply.Error(error);
            return;
        }

        context.Reply.Integer(slots.Sum(foreignKeys.CountOf));
    }

    private static bool RefusesAsReplica(CommandContext context)
    {
        if (context.IsOnReplica)
        {
            context.Reply.Error("ERR Slots are moved by masters, and this node is a replica"u8);
            return true;
        }

        return false;
    }

    private static bool TryReadJob(CommandContext context, ClusterState cluster, ref int at, out (IReadOnlyList<SlotRange> Slots, string ShardName) job)
    {
        job = default;
        var slots = new List<SlotRange>();

        // valkey-cli 9.1 sends SLOTSRANGE with a terminating NUL, which Valkey's string comparison ignores.
        if (!context.IsWord(at, "SLOTSRANGE"u8) && !context.IsWord(at, "SLOTSRANGE\0"u8))
        {
            return context.Refuse(CommonErrorReplies.Syntax);
        }

        for (at++; at + 1 < context.Args.Count && !context.IsWord(at, "NODE"u8); at += 2)
        {
            if (!DecimalNumber.TryParse(context.Args[at], out long first) || !DecimalNumber.TryParse(context.Args[at + 1], out long last)
                || first < 0 || last >= KeySlot.Count)
            {
                return context.Refuse("ERR Invalid or out of range slot"u8);
            }

            if (first > last)
            {
                return context.Refuse($"ERR start slot number {first} is greater than end slot number {last}");
            }

            slots.Add(new SlotRange((int)first, (int)last));
        }

        if (slots.Count == 0 || at + 1 >= context.Args.Count || !context.IsWord(at, "NODE"u8))
        {
            return context.Refuse(CommonErrorReplies.Syntax);
        }

        ReadOnlySpan<byte> id = context.Args[at + 1];
        string nodeId = Encoding.Latin1.GetString(id);
        at += 2;
        if (cluster.View.Shards.FirstOrDefault(shard => shard.Nodes.Any(node => node.Id == nodeId)) is not { } target)
        {
            return context.Refuse($"ERR Unknown node {CommonErrorReplies.Shown(id)}");
        }

        job = (slots.OrderBy(range => range.First).ToList(), target.Name);
        return true;
    }
}
