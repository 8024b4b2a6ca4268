using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Roles;

/// <summary>
/// Removes duplicate entries for a node that is watched under both its configured name and its reported address. Otherwise one entry would be ordered to follow
/// the other, and a master that follows itself accepts no writes.
/// </summary>
/// <remarks>
/// Duplicate entries for one data node are recognised by its run id, which is random and new at every start, and never by DNS, which may be stale. The entry
/// with the reported address is kept rather than the one with the configured name, because it would be rediscovered anyway, and because all sentinels get the
/// same reports.
/// </remarks>
internal sealed class DuplicateInstanceRemover(MasterMonitorState monitor)
{
    /// <summary>
    /// Removes duplicate entries from the master's list of replicas. Call only while no failover runs, because a failover may have chosen one of those entries
    /// for promotion.
    /// </summary>
    public void Forget()
    {
        while (monitor.Replicas.Find(IsDuplicate) is { } second)
        {
            second.Link.Close();
            monitor.Replicas.Remove(second);
            monitor.Event(SentinelEventSeverity.Notice, "-slave", second.Details);
            monitor.Persist();
        }
    }

    private bool IsDuplicate(WatchedReplica replica) => replica.IsMasterItself
        || (!replica.IsReported && monitor.Replicas.Exists(other => other != replica && !other.IsDown && other.IsSameProcess(replica)));
}
