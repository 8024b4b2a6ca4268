using AkkaKv.Cluster;
using AkkaKv.Sentinel.Fencing;
using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Failover;

/// <summary>Works out the outcome of <c>SENTINEL ACCEPT-DATA-LOSS</c>: which data node will be the master, and which writes may be lost.</summary>
internal static class AcceptDataLossPlan
{
    /// <summary>
    /// When an operator accepts a data loss, the master epoch jumps to the next multiple of this number. This jump is the only way for data nodes to tell that
    /// the loss was accepted, rather than that the sentinels have lost their state; see <c>EpochGeneration</c>.
    /// </summary>
    private const long GenerationLength = 1_000_000_000;

    /// <summary>
    /// Text that tells the operator how to use SENTINEL ACCEPT-DATA-LOSS, with and without DRYRUN. It is added to messages that explain why a shard has no
    /// master.
    /// </summary>
    public static string Advice(MasterMonitorState monitor) =>
        $"If the missing data is gone for good, SENTINEL ACCEPT-DATA-LOSS {monitor.Settings.Name} DRYRUN shows which node would lead and what may be lost, "
        + $"and SENTINEL ACCEPT-DATA-LOSS {monitor.Settings.Name} lets it lead";

    /// <summary>
    /// Computes the master epoch to use after an operator has accepted a data loss. Epochs are grouped into ranges called generations, and the result is in a
    /// later generation than any epoch that this sentinel or a data node knows.
    /// </summary>
    public static MasterEpoch Accept(MasterMonitorState monitor)
    {
        var newest = Math.Max(monitor.MasterEpoch.Number, monitor.Instances.Max(instance => instance.Quorum?.Epoch ?? 0));
        var lastOfGeneration = (((newest / GenerationLength) + 1) * GenerationLength) - 1;
        return (monitor.MasterEpoch with { Number = lastOfGeneration }).AfterLoss();
    }

    /// <summary>Why accepting a loss would not make a shard of <c>akkakv start</c> serve; null if it would.</summary>
    public static string? FindObstacleForMachines(MasterMonitorState monitor)
    {
        const string Advice = "so accepting a loss would not help. Start the missing machines with their directories. "
            + "If they are gone for good, stop the others, and run akkakv recover --data-dir DIR on one of them";
        if (1 + monitor.LiveVotingPeers < monitor.Voters.Majority)
        {
            return $"No majority of the voting machines runs, {Advice}";
        }

        var majority = QuorumReplicaSelection.Newest(monitor)?.Majority ?? 1;
        return Reachable(monitor, QuorumReplicaSelection.BootstrapMembers(monitor)).Count() < majority
            ? $"No majority of the machines of {monitor.Settings.Name} runs, {Advice}"
            : null;
    }

    /// <summary>Whether a node's data date from before a data loss that a user has accepted with SENTINEL ACCEPT-DATA-LOSS.</summary>
    public static bool Covers(MasterMonitorState monitor, QuorumReport report) =>
        monitor.MasterEpoch.Number / GenerationLength > report.Epoch / GenerationLength;

    /// <summary>
    /// After a user has accepted a data loss, finds a quorum member that has more data than the master, or may have more once it has loaded its files. Returns
    /// null if there is none.
    /// </summary>
    public static WatchedReplica? FindMemberAhead(MasterMonitorState monitor)
    {
        if (monitor.MasterEpoch.IsEstablished || monitor.Master.Quorum is not { IsLoading: false } own || !Covers(monitor, own))
        {
            return null;
        }

        return Reachable(monitor, QuorumReplicaSelection.BootstrapMembers(monitor)).OfType<WatchedReplica>()
            .FirstOrDefault(replica => Covers(monitor, replica.Quorum!) && (replica.Quorum!.IsLoading || Outranks(replica, monitor.Master)));
    }

    /// <summary>Describes the effects of accepting a data loss, line by line, from the data nodes' last reports.</summary>
    public static List<string> Describe(MasterMonitorState monitor)
    {
        var members = QuorumReplicaSelection.Newest(monitor)?.Members ?? [];
        var founders = QuorumReplicaSelection.BootstrapMembers(monitor);
        var reachable = Reachable(monitor, founders).ToList();
        List<string> lines = [.. founders.Select(name => DescribeMember(monitor, name, reachable))];
        if (monitor.Master.SupportedLevel is not null && !reachable.Contains(monitor.Master) && 2 * reachable.Count <= members.Count)
        {
            lines.Add("Make sure that the unreachable nodes are stopped: a master that is only cut off, together with a majority, goes on serving.");
        }

        if (reachable.Count == 0)
        {
            lines.Add("Will lead: unknown, because no member of a quorum can be reached. The node with the most data leads when a majority is back.");
            lines.Add("May be lost: every acknowledged write that this node lacks.");
            return lines;
        }

        var masterStays = monitor.Master.ReportedRole == InstanceRole.Master && reachable.Contains(monitor.Master)
            && !reachable.Exists(other => Outranks(other, monitor.Master));
        var best = masterStays ? monitor.Master : QuorumReplicaSelection.MostUpToDate(monitor, reachable);
        var (epoch, _, offset) = QuorumReplicaSelection.LogPositionOf(best);
        var majority = (members.Count / 2) + 1;
        var condition = reachable.Exists(instance => instance.Quorum!.IsLoading) ? ", unless a node that is still loading has more"
            : reachable.Count < majority ? $", once {majority} of the data nodes run (empty ones count), unless one of them has more"
            : "";
        lines.Add($"Will lead: {best.Quorum!.Name}{condition}.");
        lines.Add(Reachable(monitor, members).Count(instance => instance.Quorum!.IsWhole) >= majority
            ? "May be lost: nothing, as long as these nodes stay up. A majority of the data nodes has lost no writes, so there is no loss to accept."
            : $"May be lost: every acknowledged write after epoch {epoch}, offset {offset}. Nodes whose keys are overwritten keep their old files in the "
                + $"directory 'kept'.");
        return lines;
    }

    private static string DescribeMember(MasterMonitorState monitor, string name, List<WatchedInstance> reachable)
    {
        if (reachable.Find(instance => instance.Quorum!.Name == name) is not { Quorum: { } report } member)
        {
            return monitor.Instances.FirstOrDefault(instance => instance.Quorum?.Name == name) is { } known
                ? $"{name}: unreachable, last seen at epoch {known.Quorum!.Epoch}, offset {QuorumReplicaSelection.LogPositionOf(known).Offset}"
                : $"{name}: unreachable";
        }

        var state = report switch
        {
            { IsLoading: true } => "still loading its files",
            { IsWhole: true } => "has lost no writes",
            { HasUnmarkedKeys: true } => "has keys of unknown age",
            { Epoch: 0 } => "has no data of this shard",
            _ => "may have lost writes that it confirmed",
        };
        return $"{name}: epoch {report.Epoch}, offset {QuorumReplicaSelection.LogPositionOf(member).Offset}, {state}";
    }

    /// <summary>
    /// Whether another node has more data than the master, by the same rule that the master applies in <c>QuorumLeadership</c>. If the master loaded its keys
    /// from a file without a replication offset, only a node with a nonzero epoch counts as having more.
    /// </summary>
    private static bool Outranks(WatchedInstance other, WatchedMaster master) => master is { Offset: 0, Quorum.HasUnmarkedKeys: true }
        ? other.Quorum!.Epoch > 0
        : QuorumReplicaSelection.LogPositionOf(other).CompareTo(QuorumReplicaSelection.LogPositionOf(master)) > 0;

    /// <summary>
    /// Whether a monitored server is connected and responds. This differs from not being marked down: a responding master is still marked down if it is judged
    /// unfit to serve, or has restarted as a replica.
    /// </summary>
    private static bool Answers(MasterMonitorState monitor, WatchedInstance instance) =>
        instance.Link.IsUp && !(monitor.Now - instance.Link.SilentSince > monitor.DownTimeout.LimitMs);

    private static IEnumerable<WatchedInstance> Reachable(MasterMonitorState monitor, IReadOnlyList<string> members) => monitor.Instances
        .Where(instance => Answers(monitor, instance) && instance.Quorum is { } report && members.Contains(report.Name))
        .DistinctBy(instance => instance.Quorum!.Name);
}
