using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Instances;

namespace AkkaKv.Sentinel.Failover;

/// <summary>
/// Chooses the replica to promote in a shard with a quorum. The reports of a majority of the members show which nodes have every acknowledged write. Among
/// those it prefers one that has already taken over, then one that can write, then one with room for the data, then the smallest priority (0 last),
/// the most data and the smallest run id.
/// </summary>
/// <remarks>
/// The new master verifies for itself that it has every acknowledged write (QuorumLeadership). Checking at the sentinel as well avoids a promotion that must
/// fail, and tells the operator why.
/// </remarks>
internal static class QuorumReplicaSelection
{
    /// <summary>
    /// Whether the shard uses quorum writes, which a majority of its nodes must confirm. Sentinels that lost their state can tell because a data node reports a
    /// master epoch.
    /// </summary>
    public static bool IsNeeded(MasterMonitorState monitor) =>
        monitor.MasterEpoch.IsEstablished || (Newest(monitor) is { } newest && (monitor.MasterEpoch.Number > 0 || newest.Epoch > 0));

    /// <summary>The data node report with the most recent list of quorum members; null if no data node has reported.</summary>
    /// <remarks>
    /// The quorum's member list is taken from the node with the most data, because members can change within an epoch, and a node that lags or has restarted
    /// from an old snapshot reports an outdated list. Nodes whose data have no master epoch rank last, whatever their replication offset.
    /// </remarks>
    public static QuorumReport? Newest(MasterMonitorState monitor) => monitor.Instances
        .Where(instance => instance.Quorum is not null)
        .MaxBy(instance => LogPositionOf(instance) is { Epoch: > 0 } amount ? amount : default)?.Quorum;

    /// <summary>
    /// The nodes that may re-establish the shard's quorum: those in the most recent member list, plus those in the master's own member list. The master's list
    /// counts because the master waits for any node on it that has more data than the master.
    /// </summary>
    public static IReadOnlyList<string> BootstrapMembers(MasterMonitorState monitor) =>
        [.. (Newest(monitor)?.Members ?? []).Union(monitor.Master.Quorum?.Members ?? [])];

    /// <summary>
    /// Chooses the node to promote in a failover; null if no safe choice is known. The choice may be the configured master itself, if it was told to replicate
    /// another node or was started as a replica.
    /// </summary>
    /// <param name="monitor">This sentinel's state for the master.</param>
    /// <param name="since">Data nodes' status reports that were requested before this time are ignored as stale.</param>
    /// <param name="problem">Receives the reason if no node can be promoted.</param>
    public static WatchedInstance? Choose(MasterMonitorState monitor, long since, out string problem)
    {
        var newest = Newest(monitor);

        // If the sentinels have no record that the shard ever acknowledged a write, they promote the node with the most data. The promoted node then checks for
        // itself whether it may safely act as master.
        var isEstablished = monitor.MasterEpoch.IsEstablished;
        var members = isEstablished ? newest?.Members ?? [] : BootstrapMembers(monitor);
        var heard = monitor.Instances
            .Where(instance => HasAnsweredInfo(instance, since) && instance.Quorum is { } report && (report.IsWhole || !isEstablished)
                && members.Contains(report.Name))
            .Where(instance => instance is not WatchedMaster { IsBlocked: true })
            .DistinctBy(instance => instance.Quorum!.Name)
            .ToList();
        var needed = isEstablished ? newest?.Majority ?? 1 : 1;
        if (heard.Count < needed && ChooseAfterPowerLoss(monitor, members, since) is { } best)
        {
            problem = "";
            return best;
        }

        // A node knows whether it has lost writes only when it has loaded its files. Until then, advice on lost data would be wrong and dangerous.
        if (heard.Count < needed && monitor.Instances.FirstOrDefault(node => node is { Link.IsUp: true, Quorum.IsLoading: true }) is { } starting)
        {
            problem = $"{starting.Address} is still loading its files. Wait until it has finished";
            return null;
        }

        if (newest is null || heard.Count < needed)
        {
            problem = newest is null
                ? "no data node has reported its quorum state yet. If this lasts, start the shard's data nodes, and check that this sentinel can reach them"
                : $"{heard.Count} of {members.Count} data nodes answer and have lost no writes, but a safe promotion needs {needed}. "
                    + $"Start the missing nodes with their files. {AcceptDataLossPlan.Advice(monitor)}{(heard.Count == 0 ? RemovalAdvice(monitor) : "")}";
            return null;
        }

        if (!isEstablished && heard.Find(instance => instance.Quorum!.IsLoading) is { } loading)
        {
            problem = $"{loading.Address} is still loading its files, and may have the most data";
            return null;
        }

        problem = "";
        if (!isEstablished)
        {
            return MostUpToDate(monitor, heard);
        }

        // Every acknowledged write is stored on a majority of the quorum. So a node has all acknowledged writes if it belongs to some majority in which no
        // member has more data than it does.
        return Prefer(monitor, heard, heard.Select(LogPositionOf).Order().ElementAt(newest.Majority - 1));
    }

    /// <summary>The preferred node to promote among the nodes with the most data.</summary>
    public static WatchedInstance MostUpToDate(MasterMonitorState monitor, List<WatchedInstance> nodes) => Prefer(monitor, nodes, nodes.Max(LogPositionOf));

    /// <summary>A sort key that orders the members of a quorum by how up to date their data is.</summary>
    public static (long Epoch, bool HasUnmarkedKeys, long Offset) LogPositionOf(WatchedInstance instance) =>
        (instance.Quorum!.Epoch, instance.Quorum.HasUnmarkedKeys, instance is WatchedReplica replica ? replica.Offset : ((WatchedMaster)instance).Offset);

    /// <summary>Why the master could not be replaced if it failed now, judged by the data nodes' last reports; null if it could.</summary>
    public static string? FailoverBlocker(MasterMonitorState monitor)
    {
        if (!monitor.MasterEpoch.IsEstablished && !(Newest(monitor) is { Epoch: > 0 } marked && !AcceptDataLossPlan.Covers(monitor, marked)))
        {
            return null;
        }

        var reports = monitor.Replicas.Where(replica => !replica.IsDown && replica.Link.IsUp).Select(replica => replica.Quorum).OfType<QuorumReport>().ToList();
        if ((monitor.Master.Quorum ?? reports.MaxBy(report => report.Epoch)) is not { } newest)
        {
            return "no data node has reported its quorum state";
        }

        var whole = reports.Where(report => report.IsWhole && newest.Members.Contains(report.Name)).DistinctBy(report => report.Name).Count();
        return whole >= newest.Majority ? null
            : $"replicas that are up and have lost no writes: {whole}; a shard of {Plural.Of(newest.Members.Count, "data node")} needs {newest.Majority}. "
                + $"{AcceptDataLossPlan.Advice(monitor)}";
    }

    /// <summary>The member with the best log, if all are back and may resume after a loss of power. It checks that again itself (PowerLossVotes).</summary>
    private static WatchedInstance? ChooseAfterPowerLoss(MasterMonitorState monitor, IReadOnlyList<string> members, long since)
    {
        var back = monitor.Instances
            .Where(node => HasAnsweredInfo(node, since) && node.Quorum is { IsWhole: true } or { MayResume: true } && members.Contains(node.Quorum.Name))
            .DistinctBy(node => node.Quorum!.Name)
            .ToList();
        return back.Count == members.Count && back.Exists(node => node.Quorum!.MayResume) ? MostUpToDate(monitor, back) : null;
    }

    private static string RemovalAdvice(MasterMonitorState monitor) =>
        $". With automatic shards, if no node has its files, send each sentinel SENTINEL REMOVE {monitor.Settings.Name} instead, and restore a backup";

    /// <summary>Whether a node has answered an INFO request sent since the given time, even if it is marked down for another reason.</summary>
    private static bool HasAnsweredInfo(WatchedInstance instance, long since) => instance.Link.IsUp && instance.RefreshAskedAt >= since;

    private static WatchedInstance Prefer(MasterMonitorState monitor, List<WatchedInstance> nodes, (long, bool, long) amountMin) => nodes
        .Where(instance => LogPositionOf(instance).CompareTo(amountMin) >= 0)
        .OrderByDescending(instance => instance is WatchedReplica replica ? ReplicaSelection.RankOfRole(monitor.Master, replica) : 0)
        .ThenBy(instance => instance is WatchedMaster)
        .ThenBy(instance => instance is WatchedReplica { Priority: 0 })
        .ThenBy(instance => instance is WatchedReplica { CannotWrite: true })
        .ThenBy(instance => ReplicaSelection.IsTooSmall(monitor.Master, instance))
        .ThenBy(instance => (instance as WatchedReplica)?.Priority)
        .ThenByDescending(LogPositionOf)
        .ThenBy(instance => instance.RunId, StringComparer.Ordinal)
        .First();
}
