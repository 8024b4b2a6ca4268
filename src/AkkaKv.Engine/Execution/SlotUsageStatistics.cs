using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Execution;

/// <summary>The time and traffic of each slot's commands, for CLUSTER SLOT-STATS. It takes no memory until <c>cluster-slot-stats-enabled</c> is set.</summary>
internal sealed class SlotUsageStatistics(ServerSettings settings, ShardScope scope, SlotOwnershipCheck slotCheck)
{
    private SlotUsageCounters[]? _counters;

    /// <summary>A hash slot's usage counters, accumulated since this shard got the slot or since CONFIG RESETSTAT.</summary>
    public SlotUsageCounters Of(int slot) => _counters?[slot] ?? default;

    /// <summary>
    /// Adds an executed command to its hash slot's statistics. Commands in a transaction count individually; a script counts once, for the slot of its declared
    /// keys.
    /// </summary>
    public void Count(CommandContext context, CommandRow row, in RequestArguments request, long nanoseconds, long replyBytes)
    {
        if (row.Keys.Count == 0 || context.IsInScript || scope.Cluster is not { } cluster)
        {
            return;
        }

        int slot = slotCheck.SlotOf(cluster, row, request);
        if (slot < 0 || !cluster.Owns(slot))
        {
            return;
        }

        _counters ??= new SlotUsageCounters[KeySlot.Count];
        ref SlotUsageCounters counters = ref _counters[slot];
        SlotMetrics metrics = settings.SlotMetrics;
        if ((metrics & SlotMetrics.Cpu) != 0)
        {
            counters.Nanoseconds += nanoseconds;
        }

        if ((metrics & SlotMetrics.Network) != 0)
        {
            counters.BytesIn += request.Raw.IsEmpty ? EncodedLength(request) : request.Raw.Length;
            counters.BytesOut += context.IsFromMaster ? 0 : Math.Max(0, replyBytes);
        }
    }

    /// <summary>Clears the counters of all slots, for CONFIG RESETSTAT.</summary>
    public void Reset() => _counters.AsSpan().Clear();

    /// <summary>Clears the counters of slots that this shard has lost, so that a slot that returns later begins at zero.</summary>
    public void ForgetLostSlots(ClusterState cluster)
    {
        for (int slot = 0; slot < _counters?.Length; slot++)
        {
            if (!cluster.Owns(slot))
            {
                _counters[slot] = default;
            }
        }
    }

    /// <summary>Computes a request's length in RESP from its arguments, for when its raw bytes are not available.</summary>
    private static long EncodedLength(in RequestArguments request)
    {
        long length = HeaderLength(request.Count);
        for (int i = 0; i < request.Count; i++)
        {
            length += HeaderLength(request[i].Length) + request[i].Length + "\r\n".Length;
        }

        return length;
    }

    private static int HeaderLength(int number) => number < 10 ? "$0\r\n".Length : 1 + HeaderLength(number / 10);

    /// <summary>The command time and network traffic counters of one slot.</summary>
    internal struct SlotUsageCounters
    {
        public long Nanoseconds;
        public long BytesIn;
        public long BytesOut;
    }
}
