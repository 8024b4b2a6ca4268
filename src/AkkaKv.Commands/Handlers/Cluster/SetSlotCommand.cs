using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.Cluster;

/// <summary>
/// CLUSTER SETSLOT, which tools such as <c>redis-cli --cluster reshard</c> use to move a slot key by key. In AkkaKv, SETSLOT MIGRATING starts moving the whole
/// slot, together with any slots requested shortly afterwards. The tool therefore finds no keys to migrate, and SETSLOT NODE only confirms the move.
/// </summary>
internal sealed class SetSlotCommand(IServerControl server)
{
    public void Run(CommandContext context)
    {
        // Valkey replicates a slot's state with CLUSTER SETSLOT, which changes no key.
        if (context.IsFromMaster)
        {
            context.Reply.Ok();
            return;
        }

        if (ClusterCommands.FindKnown(context) is not { } cluster || !ClusterCommands.TryReadSlot(context, "ERR Invalid or out of range slot"u8, out int slot)
            || !TryReadTimeouts(context, out int count))
        {
            return;
        }

        if (context.IsWord(3, "STABLE"u8) && count == 4)
        {
            if (cluster.Owns(slot))
            {
                server.CancelSlotMove(slot);
            }

            context.Reply.Ok();
            return;
        }

        bool isMigrating = context.IsWord(3, "MIGRATING"u8);
        if (count != 5 || !(isMigrating || context.IsWord(3, "IMPORTING"u8) || context.IsWord(3, "NODE"u8)))
        {
            context.Reply.Error("ERR Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP"u8);
            return;
        }

        string id = Encoding.Latin1.GetString(context.Args[4]);
        if (cluster.View.Shards.FirstOrDefault(shard => shard.Nodes.Any(node => node.Id == id)) is not { } named)
        {
            context.Reply.Error($"ERR I don't know about node {CommonErrorReplies.Shown(context.Args[4])}");
            return;
        }

        if (isMigrating)
        {
            Migrate(context, cluster, slot, named);
        }
        else if (context.IsWord(3, "NODE"u8) && cluster.Owns(slot) && named.Name != cluster.ShardName)
        {
            ConfirmMove(context, slot);
        }
        else
        {
            context.Reply.Ok();
        }
    }

    /// <summary>
    /// Validates Valkey's TIMEOUT option and counts the arguments before it. The option limits the wait for replicas to learn the slot's state. It has no
    /// effect here, because they learn it from the sentinels.
    /// </summary>
    private static bool TryReadTimeouts(CommandContext context, out int count)
    {
        count = context.Args.Count;
        int first = context.IsWord(3, "STABLE"u8) ? 4 : 5;
        int at = first;
        for (; at < count && context.IsWord(at, "TIMEOUT"u8); at += 2)
        {
            if (at + 1 == count)
            {
                return context.Refuse("ERR Missing timeout value"u8);
            }

            bool isNumber = DecimalNumber.TryParse(context.Args[at + 1], out long timeoutMs);
            if (!isNumber || timeoutMs < 0)
            {
                return context.Refuse(isNumber ? "ERR timeout is negative"u8 : "ERR timeout is not an integer or out of range"u8);
            }
        }

        count = at == count ? first : count;
        return true;
    }

    /// <summary>
    /// SETSLOT NODE is a resharding tool's last command for a slot, so it waits until the target has accepted the move, and fails if the target has not.
    /// </summary>
    private void ConfirmMove(CommandContext context, int slot)
    {
        SlotMoveReport? newest = server.GetSlotMoves().FirstOrDefault(report => report.Move.Has(slot));
        if (newest is { IsBeingChecked: true } && !context.IsInTransaction && !context.IsInScript)
        {
            context.Block(new BlockedBySlotMove(new OwnedRequestArguments(context.Args)) { DeadlineMs = long.MaxValue });
        }
        else if (server.IsMoving(slot))
        {
            context.Reply.Ok();
        }
        else if (newest is { State: "failed" })
        {
            context.Reply.Error($"ERR Slot {slot} has not moved: {newest.Message}");
        }
        else
        {
            context.Reply.Error(
                "ERR A slot can only be moved together with its keys. Run CLUSTER SETSLOT MIGRATING or CLUSTER MIGRATESLOTS on the master that owns it"u8);
        }
    }

    private void Migrate(CommandContext context, ClusterState cluster, int slot, Shard target)
    {
        if (!cluster.Owns(slot))
        {
            context.Reply.Error($"ERR I'm not the owner of hash slot {slot}");
        }
        else
        {
            context.ReplyOkUnless(server.MoveSlots([([new SlotRange(slot, slot)], target.Name)], joinsWaiting: true));
        }
    }
}
