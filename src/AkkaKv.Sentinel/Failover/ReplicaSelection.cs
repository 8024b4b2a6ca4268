using AkkaKv.Client;
using AkkaKv.Node.Health;
using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Failover;

/// <summary>
/// Chooses the replica to promote. A replica is excluded if it is down, disconnected or silent for five ping periods; has priority 0 or a stale report; lost
/// its master link long before the master went down; has never synchronised (until failover-timeout); or became a master by itself (unless the configured
/// master follows it). The rest are ranked: the one that the master handed over to, then one that a failed leader already promoted, then those that executed
/// the whole stream, then those that can write, then those with room for the data, then by smallest priority, largest offset, smallest run id and address.
/// </summary>
/// <remarks>
/// Redis Sentinel compares replication offsets that may be 30 s old, so it may promote a replica that lacks writes which another replica has. This sentinel
/// asks every candidate for its offset when the election starts, and considers replicas with older reports only if no fresh report arrives in time.
/// </remarks>
internal static class ReplicaSelection
{
    /// <summary>Whether any replica could be promoted now.</summary>
    public static bool IsAnyEligible(MasterMonitorState monitor) => monitor.Replicas.Exists(replica => IsEligible(monitor, replica));

    /// <summary>The replicas that are eligible for promotion, best first.</summary>
    public static List<WatchedReplica> Rank(MasterMonitorState monitor)
    {
        var eligible = monitor.Replicas.FindAll(replica => IsEligible(monitor, replica));
        eligible.Sort((left, right) => Compare(monitor.Master, left, right));
        return eligible;
    }

    /// <summary>
    /// Whether the sentinel asked for the replica's state at or after the given time, so that the reported replication offset is recent enough to compare with
    /// other replicas.
    /// </summary>
    public static bool IsFresh(WatchedReplica replica, long since) => replica.RefreshAskedAt >= since;

    /// <summary>Whether this replica could be promoted now.</summary>
    public static bool IsEligible(MasterMonitorState monitor, WatchedReplica replica)
    {
        var now = monitor.Now;
        var master = monitor.Master;
        var pingPeriods = 5 * monitor.Timings.PingPeriodMs;
        if (replica.IsDown || !replica.Link.IsUp || replica.Priority == 0)
        {
            return false;
        }

        if (replica.Link.LastOkReplyAt is not { } aliveAt || now - aliveAt > pingPeriods)
        {
            return false;
        }

        // A replica that cannot write is better than no master, but worse than one that works.
        if (replica is { CannotWrite: true, ReportedRole: InstanceRole.Replica } && !master.IsDown)
        {
            return false;
        }

        var infoValidity = master.IsDown ? pingPeriods : 3 * monitor.Timings.InfoPeriodMs;
        if (replica.RefreshedAt is not { } refreshedAt || now - refreshedAt > infoValidity)
        {
            return false;
        }

        // A node that claims to be a master although no known sentinel promoted it has a diverged history, and is not eligible. The exception is when the
        // configured master replicates from it, which means that all nodes restarted with their roles from before the last failover.
        if (replica.ReportedRole == InstanceRole.Master && replica.CameBack)
        {
            return master.ReportedRole == InstanceRole.Replica && master.FollowedAddress == replica.Address;
        }

        // Do not promote a node that claims to be a master while the configured master is up and also reports the master role.
        if (replica.ReportedRole == InstanceRole.Master && master is { IsDown: false, ReportedRole: InstanceRole.Master })
        {
            return false;
        }

        // If the configured master now reports being a replica, the candidate's replication link may have been down for any length of time, so skip the checks
        // of that link.
        if (master.ReportedRole == InstanceRole.Replica)
        {
            return true;
        }

        // Do not promote a replica that has never synchronised, unless the master has been down for failover-timeout. Such a replica would serve an empty
        // keyspace and make the old master discard its files. In a shard with a quorum, the members' reports decide instead.
        if (replica is { ReportedRole: InstanceRole.Replica, Offset: 0, HasSynchronized: false } && !QuorumReplicaSelection.IsNeeded(monitor)
            && !(master.IsDown && now - master.DownSince >= monitor.Settings.FailoverTimeoutMs))
        {
            return false;
        }

        var linkDownMax = 10 * monitor.Settings.DownAfterMs + (master.IsDown ? now - master.DownSince : 0);
        return replica.MasterLinkDownMs <= linkDownMax;
    }

    /// <summary>Whether a node would have to evict keys or refuse writes as the master, by its last INFO.</summary>
    public static bool IsTooSmall(WatchedMaster master, WatchedInstance node) =>
        ReplicaMemory.IsTooSmall(new ParsedInfoReply(node.InfoText ?? ""), new ParsedInfoReply(master.InfoText ?? ""));

    private static int Compare(WatchedMaster master, WatchedReplica left, WatchedReplica right)
    {
        var order = RankOfRole(master, right) - RankOfRole(master, left);
        if (order == 0)
        {
            order = left.MayDiffer.CompareTo(right.MayDiffer);
        }

        if (order == 0)
        {
            order = left.CannotWrite.CompareTo(right.CannotWrite);
        }

        if (order == 0)
        {
            order = IsTooSmall(master, left).CompareTo(IsTooSmall(master, right));
        }

        if (order == 0)
        {
            order = left.Priority.CompareTo(right.Priority);
        }

        if (order == 0)
        {
            order = right.Offset.CompareTo(left.Offset);
        }

        if (order == 0)
        {
            order = CompareRunIds(left.RunId, right.RunId);
        }

        return order != 0 ? order : string.CompareOrdinal(left.Address.ToString(), right.Address.ToString());
    }

    /// <summary>
    /// If two replicas have both become masters, prefer the one that the old master now follows, because it has the old master's data. The other may have taken
    /// over before the old master restarted, and lack later writes. Their offsets belong to different histories and cannot be compared.
    /// </summary>
    public static int RankOfRole(WatchedMaster master, WatchedReplica replica) =>
        replica.ReportedRole != InstanceRole.Master ? 0 : master.FollowedAddress == replica.Address ? 2 : 1;

    /// <summary>Orders replicas by run id; those without a run id (very old Redis) come last.</summary>
    private static int CompareRunIds(string left, string right) => (left.Length == 0, right.Length == 0) switch
    {
        (true, true) => 0,
        (true, false) => 1,
        (false, true) => -1,
        _ => string.Compare(left, right, StringComparison.OrdinalIgnoreCase),
    };
}
