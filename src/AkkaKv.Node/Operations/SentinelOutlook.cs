using AkkaKv.Node.Cluster;
using AkkaKv.Sentinel;
using AkkaKv.Slots;

namespace AkkaKv.Node.Operations;

/// <summary>What a sentinel sees, for the page that any node of the cluster shows. Nothing secret is in it.</summary>
/// <remarks>
/// These records travel by Hyperion, which sends their names and then their fields without names. Both sides must therefore have the same records: a sentinel sends them only to a node that has asked
/// with the same <see cref="Version"/>, and a <see cref="SentinelView"/> to any other.
/// </remarks>
/// <param name="Masters">The masters that it watches.</param>
/// <param name="Events">Its latest events.</param>
public sealed record SentinelOutlook(MasterOutlook[] Masters, EventOutlook[] Events)
{
    /// <summary>Goes up with each change of a name, a field or the namespace in this file.</summary>
    public const int Version = 1;

    /// <summary>Failovers of each master that are shown.</summary>
    private const int FailoversMax = 10;

    /// <summary>One of each record.</summary>
    internal static SentinelOutlook Example => new(
        [
            new MasterOutlook(
                "shard1", "0-16383", "ok", "10.0.0.1:6379", 3, 2, "", 3, [new InstanceOutlook("10.0.0.1:6379", true, "ok", 42)], [new PeerOutlook("10.0.0.2:26379", false, true)],
                [new FailoverOutlook(3, "10.0.0.3:6379", null, true, "aborted", 1_000, [new StepOutlook("elected", 5)])]),
        ],
        [new EventOutlook(2_000, "+sdown", "master shard1 10.0.0.3 6379")]);

    /// <summary>Takes what the page shows from a sentinel's report.</summary>
    /// <param name="sentinel">What it says.</param>
    /// <param name="now">The time, from which those of failovers are counted back.</param>
    internal static SentinelOutlook Of(SentinelReport sentinel, DateTimeOffset now) => new(
        [.. sentinel.Masters.Select(master => Of(master, sentinel.Slots, now))],
        [.. sentinel.Events.Select(happened => new EventOutlook(happened.At.ToUnixTimeMilliseconds(), happened.Channel, happened.Message))]);

    private static MasterOutlook Of(MasterReport master, SlotMap? slots, DateTimeOffset now) => new(
        master.Name, slots is null ? null : string.Join(' ', slots.RangesOf(master.Name)), master.Status, master.Address.ToString(), master.ConfigEpoch, master.Quorum, master.QuorumProblem,
        master.DataNodesCounting,
        [.. master.Instances.Select(node => new InstanceOutlook(node.Address.ToString(), node.Address == master.Address, node.IsDown ? "down" : node.IsInStep ? "ok" : "behind", node.Offset))],
        [.. master.Sentinels.Select(peer => new PeerOutlook(peer.Address.ToString(), peer.IsDown, peer.SeesMasterDown))],
        [.. master.Failovers.Take(FailoversMax).Select(failover => Of(failover, now))]);

    private static FailoverOutlook Of(FailoverReport failover, DateTimeOffset now) => new(
        failover.Epoch, failover.From.ToString(), failover.To?.ToString(), failover.Manual, failover.Outcome, now.ToUnixTimeMilliseconds() - failover.BeganMsAgo,
        [.. failover.Steps.Select(step => new StepOutlook(step.Name, step.Ms))]);
}

/// <summary>A watched master; see <see cref="MasterReport"/>. Its slots are null in a cluster without shards.</summary>
public sealed record MasterOutlook(
    string Name, string? Slots, string Status, string Address, long Epoch, int Quorum, string QuorumProblem, int DataNodesCounting, InstanceOutlook[] Nodes, PeerOutlook[] Sentinels,
    FailoverOutlook[] Failovers);

/// <summary>A data node, whose state is <c>ok</c>, <c>behind</c> or <c>down</c>.</summary>
public sealed record InstanceOutlook(string Address, bool IsMaster, string State, long Offset);

/// <summary>Another sentinel of the same master.</summary>
public sealed record PeerOutlook(string Address, bool IsDown, bool SeesMasterDown);

/// <summary>A failover; see <see cref="FailoverReport"/>.</summary>
public sealed record FailoverOutlook(long Epoch, string From, string? To, bool IsManual, string Outcome, long AtUnixMs, StepOutlook[] Steps);

/// <summary>A phase of a failover, and how long after its beginning it was reached.</summary>
public sealed record StepOutlook(string Name, long Ms);

/// <summary>An event that the sentinel has published.</summary>
public sealed record EventOutlook(long AtUnixMs, string Name, string Text);
