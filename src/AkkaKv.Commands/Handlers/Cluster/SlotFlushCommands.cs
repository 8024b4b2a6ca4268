using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Cluster;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.Cluster;

/// <summary>
/// Implements CLUSTER FLUSHSLOT and TRIMSLOTS. A client can remove only keys in slots that this shard owns; <see cref="ForeignSlotKeys"/> handles the keys of
/// other slots. When the command comes from the replication stream or a file, it removes the keys of all named slots, even on a node that is not sharded.
/// </summary>
internal sealed class SlotFlushCommands(ForeignSlotKeys foreignKeys)
{
    private const int KeysPerCommand = 128;

    /// <summary>CLUSTER FLUSHSLOT slot [ASYNC | SYNC].</summary>
    public void FlushSlot(CommandContext context)
    {
        ClusterState? cluster = null;
        if (!context.IsFromMaster && (cluster = ClusterCommands.FindKnown(context)) is null)
        {
            return;
        }

        if (context.Args.Count > 4)
        {
            context.WrongSubcommand();
            return;
        }

        if (!SlotArguments.TryRead(context, 2, out int slot))
        {
            return;
        }

        bool inBackground = context.Args.Count == 3 ? context.Settings.LazyFreeLazyUserFlush : context.IsWord(3, "ASYNC"u8);
        if (context.Args.Count == 4 && !inBackground && !context.IsWord(3, "SYNC"u8))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
        }
        else if (cluster is not null && !cluster.Owns(slot))
        {
            ReplyForForeignSlots(context, cluster, [slot]);
        }
        else if (cluster is not null && cluster.Holds(slot))
        {
            // A command normally waits for the move, but not when it is called from a script that cannot be undone.
            context.Reply.Error("TRYAGAIN This slot is changing its shard; nothing was executed"u8, context.IfWholeReply(ErrorKind.NotExecuted));
        }
        else
        {
            Remove(context, [new SlotRange(slot, slot)], inBackground, publishesEvents: true);
            context.Reply.Ok();
        }
    }

    /// <summary>TRIMSLOTS RANGES count first last [first last ...].</summary>
    public void Trim(CommandContext context)
    {
        ClusterState? cluster = null;
        if ((!context.IsFromMaster && (cluster = ClusterCommands.FindKnown(context)) is null) || ReadRanges(context) is not { } ranges)
        {
            return;
        }

        if (cluster is null)
        {
            Remove(context, ranges, inBackground: true, publishesEvents: false);
            context.Reply.Ok();
        }
        else if (SlotArguments.Each(ranges).FirstOrDefault(cluster.Owns, -1) is var served and >= 0)
        {
            context.Reply.Error($"ERR the slot {served} is served by this node");
        }
        else
        {
            ReplyForForeignSlots(context, cluster, SlotArguments.Each(ranges));
        }
    }

    private static List<SlotRange>? ReadRanges(CommandContext context)
    {
        if (!context.IsWord(1, "RANGES"u8))
        {
            context.Reply.Error("ERR missing ranges argument"u8);
            return null;
        }

        if (!context.TryReadInteger(2, out long count))
        {
            return null;
        }

        if (count is < 1 or > KeySlot.Count || context.Args.Count != 3 + (2 * count))
        {
            context.Reply.Error("ERR invalid number of ranges"u8);
            return null;
        }

        return SlotArguments.ReadRanges(context, 3);
    }

    /// <summary>
    /// Replies to a request to flush slots that another shard owns. Keys left behind by a slot move are already being removed, so the reply is OK. Any other
    /// key in those slots may be the only copy, so it causes an error.
    /// </summary>
    private void ReplyForForeignSlots(CommandContext context, ClusterState cluster, IEnumerable<int> slots)
    {
        int needed = slots.FirstOrDefault(slot => foreignKeys.CountOf(slot) > 0 && !foreignKeys.DeletionTracker.AllowsRemoval(slot), -1);
        if (needed < 0)
        {
            context.Reply.Ok();
        }
        else if (cluster.View.Map!.MoveOf(needed)?.To == cluster.ShardName)
        {
            context.Reply.Error($"ERR Slot {needed} is being imported; cancel its move instead");
        }
        else
        {
            context.Reply.Error(
                $"ERR Slot {needed} has stray keys here, which may exist nowhere else. CLUSTER DELSTRAYKEYS keeps the data files aside and removes them");
        }
    }

    /// <summary>Removes all keys in the given slot ranges. Keys are not indexed by slot, so this scans every database that may have such keys.</summary>
    private static void Remove(CommandContext context, List<SlotRange> ranges, bool inBackground, bool publishesEvents)
    {
        context.PropagateNothing();
        var search = new FlushedKeyCollector(context.Cluster?.Placement ?? KeyPlacement.None, new bool[KeySlot.Count], []);
        foreach (SlotRange range in ranges)
        {
            search.IsWanted.AsSpan(range.First, range.Count).Fill(true);
        }

        for (int index = 0; index < context.Store.DatabaseCount; index++)
        {
            Database database = context.Store[index];
            if (database.Count == 0 || (context.Cluster is not null && !SlotArguments.Each(ranges).Any(database.MayHaveKeysOf)))
            {
                continue;
            }

            ulong cursor = 0;
            do
            {
                cursor = database.Scan(cursor, ref search, static (ref FlushedKeyCollector it, KeyValueEntry entry) => it.Visit(entry));
                if (search.Found.Count >= (cursor == 0 ? 1 : KeysPerCommand))
                {
                    RemoveFound(context, database, search.Found, inBackground, publishesEvents);
                }
            }
            while (cursor != 0);
        }
    }

    private static void RemoveFound(CommandContext context, Database database, List<byte[]> keys, bool inBackground, bool publishesEvents)
    {
        context.Effects.Propagate(database.Index, 1 + keys.Count);
        context.Effects.PropagateArgument(inBackground ? "UNLINK"u8 : "DEL"u8);
        foreach (byte[] key in keys)
        {
            context.Effects.PropagateArgument(key);
            if (!context.LazyFree.Remove(database, key, inBackground))
            {
                continue;
            }

            context.SignalModified(database, key);
            if (publishesEvents)
            {
                context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "del"u8, key, database);
            }
        }

        keys.Clear();
    }

    private readonly record struct FlushedKeyCollector(KeyPlacement Placement, bool[] IsWanted, List<byte[]> Found)
    {
        public void Visit(KeyValueEntry entry)
        {
            if (IsWanted[Placement.SlotOf(entry.Key)])
            {
                Found.Add(entry.Key.ToArray());
            }
        }
    }
}
