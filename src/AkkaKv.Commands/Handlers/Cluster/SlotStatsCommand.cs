using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Ownership;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.Cluster;

/// <summary>CLUSTER SLOT-STATS, for the slots of this node's shard.</summary>
internal sealed class SlotStatsCommand(ForeignSlotKeys foreignKeys, SlotOwnership ownership)
{
    /// <summary>The metrics of CLUSTER SLOT-STATS, in the order in which Redis lists them.</summary>
    private readonly SlotStatsMetric[] _metrics =
    [
        new("key-count", SlotMetrics.None, (_, slot) => foreignKeys.CountOf(slot)),
        new("memory-bytes", SlotMetrics.Memory, (bytes, slot) => bytes[slot]),
        new("cpu-usec", SlotMetrics.Cpu, (_, slot) => ownership.Usage.Of(slot).Nanoseconds / 1000),
        new("network-bytes-in", SlotMetrics.Network, (_, slot) => ownership.Usage.Of(slot).BytesIn),
        new("network-bytes-out", SlotMetrics.Network, (_, slot) => ownership.Usage.Of(slot).BytesOut),
    ];

    /// <summary>CLUSTER SLOT-STATS SLOTSRANGE first last, or ORDERBY metric [LIMIT n] [ASC | DESC].</summary>
    public void Run(CommandContext context)
    {
        if (ClusterCommands.FindKnown(context) is not { } cluster)
        {
            return;
        }

        SlotStatsMetric[] shown = Array.FindAll(_metrics, metric => context.Settings.SlotMetrics.HasFlag(metric.Needs));
        if (ReadQuery(context, shown) is not { } query)
        {
            return;
        }

        long[]? bytes = context.Settings.SlotMetrics.HasFlag(SlotMetrics.Memory) ? ownership.Memory.Find(context.NowMs, context.MayWait) : [];
        if (bytes is null)
        {
            context.Block(new BlockedBySlotMove(new OwnedRequestArguments(context.Args)) { DeadlineMs = long.MaxValue });
            return;
        }

        IEnumerable<int> owned = Enumerable.Range(query.Range.First, query.Range.Count).Where(cluster.Owns);
        List<int> slots = query.Order is { } order
            ? [.. owned.OrderBy(slot => (query.IsAscending ? 1 : -1) * order.Read(bytes, slot)).Take(query.Limit)]
            : [.. owned];
        ReplyWriter reply = context.Reply;
        reply.Array(slots.Count);
        foreach (int slot in slots)
        {
            reply.Array(2);
            reply.Integer(slot);
            reply.Map(shown.Length);
            foreach (SlotStatsMetric metric in shown)
            {
                reply.Bulk(metric.Name);
                reply.Integer(metric.Read(bytes, slot));
            }
        }
    }

    private static SlotStatsQuery? ReadQuery(CommandContext context, SlotStatsMetric[] shown)
    {
        if (context.IsWord(2, "ORDERBY"u8))
        {
            return ReadOrder(context, shown);
        }

        if (!context.IsWord(2, "SLOTSRANGE"u8) || context.Args.Count != 5)
        {
            context.WrongSubcommand();
            return null;
        }

        if (!SlotArguments.TryRead(context, 3, out int first) || !SlotArguments.TryRead(context, 4, out int last))
        {
            return null;
        }

        if (first > last)
        {
            context.Reply.Error($"ERR Start slot number {first} is greater than end slot number {last}");
            return null;
        }

        return new SlotStatsQuery(new SlotRange(first, last));
    }

    private static SlotStatsQuery? ReadOrder(CommandContext context, SlotStatsMetric[] shown)
    {
        if (Array.Find(shown, metric => Ascii.EqualsIgnoreCase(context.Args[3], metric.Name)) is not { } order)
        {
            context.Reply.Error("ERR Unrecognized sort metric for ORDERBY."u8);
            return null;
        }

        var query = new SlotStatsQuery(new SlotRange(0, KeySlot.Count - 1), order);
        (int limits, int directions) = (0, 0);
        for (int i = 4; i < context.Args.Count; i++)
        {
            if (context.IsWord(i, "LIMIT"u8) && i + 1 < context.Args.Count)
            {
                if (!DecimalNumber.TryParse(context.Args[++i], out long limit) || limit is < 1 or > KeySlot.Count)
                {
                    context.Reply.Error("ERR Limit has to lie in between 1 and 16384 (maximum number of slots)."u8);
                    return null;
                }

                query = query with { Limit = (int)limit };
                limits++;
            }
            else if (context.IsWord(i, "ASC"u8) || context.IsWord(i, "DESC"u8))
            {
                query = query with { IsAscending = context.IsWord(i, "ASC"u8) };
                directions++;
            }
            else
            {
                context.Reply.Error(CommonErrorReplies.Syntax);
                return null;
            }

            if (limits > 1 || directions > 1)
            {
                context.Reply.Error("ERR Multiple filters of the same type are disallowed."u8);
                return null;
            }
        }

        return query;
    }

    /// <param name="Name">The metric's field name in the reply.</param>
    /// <param name="Needs">The statistics that must be enabled for this metric.</param>
    /// <param name="Read">Computes the metric's value from the memory usage of all slots and the slot number.</param>
    private sealed record SlotStatsMetric(string Name, SlotMetrics Needs, Func<long[], int, long> Read);

    private sealed record SlotStatsQuery(SlotRange Range, SlotStatsMetric? Order = null, int Limit = KeySlot.Count, bool IsAscending = false);
}
