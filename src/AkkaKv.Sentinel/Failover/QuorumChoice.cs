namespace AkkaKv.Sentinel;

/// <summary>
/// Which replica is promoted where a shard has a quorum: of those that have every write that a client was told of, the one that has taken over already, then the one with the smallest priority, then the one with
/// the most data, then the one with the smallest run id. Priority 0 comes last. Who has every such write follows from what a majority of the members says.
/// </summary>
/// <remarks>The new master makes sure of that itself (QuorumLeadership); a choice that could not hold is not made in the first place, and the operator is told why.</remarks>
internal static class QuorumChoice
{
    /// <summary>Whether the shard has a quorum. A mark on a data node proves it to sentinels that lost their state.</summary>
    public static bool IsNeeded(MonitorState monitor) =>
        monitor.MasterEpoch.IsEstablished || (Newest(monitor) is { } newest && (monitor.MasterEpoch.Number > 0 || newest.Epoch > 0));

    /// <summary>The report with the latest mark, which names the members; null if no data node has reported.</summary>
    /// <remarks>The members also change within an epoch, and a node that lags or has restarted from an old snapshot names the former ones. Offsets are comparable only behind a mark.</remarks>
    public static QuorumReport? Newest(MonitorState monitor) => monitor.Instances
        .Where(instance => instance.Quorum is not null)
        .MaxBy(instance => AmountOf(instance) is { Epoch: > 0 } amount ? amount : default)?.Quorum;

    /// <summary>Who may found the shard anew: the newest members, and those that the master knows, since it waits for any of them that has more than itself.</summary>
    public static IReadOnlyList<string> Founders(MonitorState monitor) => [.. (Newest(monitor)?.Members ?? []).Union(monitor.Master.Quorum?.Members ?? [])];

    /// <summary>The node to promote; null: that cannot be known, and the text says why. It may be the configured master, which was told to follow another one, or started as a replica.</summary>
    /// <param name="monitor">The master's state here.</param>
    /// <param name="since">What was asked for before may be out of date.</param>
    /// <param name="problem">Why there is none.</param>
    public static WatchedInstance? Choose(MonitorState monitor, long since, out string problem)
    {
        var newest = Newest(monitor);

        // Where the sentinels know of no acknowledged write, the node with the most is promoted, and finds out itself whether it may lead.
        var isEstablished = monitor.MasterEpoch.IsEstablished;
        var members = isEstablished ? newest?.Members ?? [] : Founders(monitor);
        var heard = monitor.Instances
            .Where(instance => IsHeard(instance, since) && instance.Quorum is { } report && (report.IsWhole || !isEstablished) && members.Contains(report.Name))
            .Where(instance => instance is not WatchedMaster { IsBlocked: true })
            .DistinctBy(instance => instance.Quorum!.Name)
            .ToList();
        var needed = isEstablished ? newest?.Majority ?? 1 : 1;
        if (newest is null || heard.Count < needed)
        {
            problem = newest is null
                ? "no data node says what it has"
                : $"{heard.Count} of {members.Count} data nodes say that they have everything they ever confirmed, and {needed} are needed to know who has every acknowledged write. {LossPlan.Advice(monitor)}";
            return null;
        }

        if (!isEstablished && heard.Find(instance => instance.Quorum!.IsLoading) is { } loading)
        {
            problem = $"{loading.Address} is still loading its files, and may have the most data";
            return null;
        }

        problem = "";
        if (!isEstablished)
            return WithMost(monitor, heard);

        // An acknowledged write is with a majority. Whoever has as much as a majority, itself among it, has it as well.
        return Prefer(monitor, heard, heard.Select(AmountOf).Order().ElementAt(newest.Majority - 1));
    }

    /// <summary>The preferred one of the nodes that have the most.</summary>
    public static WatchedInstance WithMost(MonitorState monitor, List<WatchedInstance> nodes) => Prefer(monitor, nodes, nodes.Max(AmountOf));

    /// <summary>How much a member has, in the order of comparison.</summary>
    public static (long Epoch, bool HasUnmarkedKeys, long Offset) AmountOf(WatchedInstance instance) =>
        (instance.Quorum!.Epoch, instance.Quorum.HasUnmarkedKeys, instance is WatchedReplica replica ? replica.Offset : ((WatchedMaster)instance).Offset);

    /// <summary>Why the master could not be replaced if it were lost now, by what the data nodes said last; null: it could.</summary>
    public static string? Shortage(MonitorState monitor)
    {
        if (!monitor.MasterEpoch.IsEstablished && !(Newest(monitor) is { Epoch: > 0 } marked && !LossPlan.Covers(monitor, marked)))
            return null;
        var reports = monitor.Replicas.Where(replica => !replica.IsDown && replica.Link.IsUp).Select(replica => replica.Quorum).OfType<QuorumReport>().ToList();
        if ((monitor.Master.Quorum ?? reports.MaxBy(report => report.Epoch)) is not { } newest)
            return "no data node says what it has";
        var whole = reports.Where(report => report.IsWhole && newest.Members.Contains(report.Name)).DistinctBy(report => report.Name).Count();
        return whole >= newest.Majority ? null
            : $"{whole} replicas of {newest.Members.Count} data nodes say that they have everything they ever confirmed, and {newest.Majority} are needed. {LossPlan.Advice(monitor)}";
    }

    /// <summary>One that has answered is there, whatever else is wrong with it.</summary>
    private static bool IsHeard(WatchedInstance instance, long since) => instance.Link.IsUp && instance.RefreshAskedAt >= since;

    private static WatchedInstance Prefer(MonitorState monitor, List<WatchedInstance> nodes, (long, bool, long) amountMin) => nodes
        .Where(instance => AmountOf(instance).CompareTo(amountMin) >= 0)
        .OrderByDescending(instance => instance is WatchedReplica replica ? ReplicaSelection.RankOfRole(monitor.Master, replica) : 0)
        .ThenBy(instance => instance is WatchedMaster)
        .ThenBy(instance => instance is WatchedReplica { Priority: 0 })
        .ThenBy(instance => (instance as WatchedReplica)?.Priority)
        .ThenByDescending(AmountOf)
        .ThenBy(instance => instance.RunId, StringComparer.Ordinal)
        .First();
}
