namespace AkkaKv.Sentinel;

/// <summary>
/// Removes duplicate entries for a node that is watched under both its configured name and its reported address. Otherwise one entry would be ordered to follow
/// the other, and a master that follows itself accepts no writes.
/// </summary>
/// <remarks>
/// Duplicates are identified by run id, which is random and new at every start, and never by DNS, which may be stale. The reported entry is kept, because it
/// would be rediscovered, and because all sentinels get the same reports.
/// </remarks>
internal sealed class DuplicateInstanceRemover(MonitorState monitor)
{
    /// <summary>Removes the duplicates. Call only while no failover runs, because a failover may have chosen one of them.</summary>
    public void Forget()
    {
        while (monitor.Replicas.Find(IsSecond) is { } second)
        {
            second.Link.Close();
            monitor.Replicas.Remove(second);
            monitor.Event(EventLevel.Notice, "-slave", second.Details);
            monitor.Persist();
        }
    }

    private bool IsSecond(WatchedReplica replica) => replica.IsMasterItself
        || (!replica.IsReported && monitor.Replicas.Exists(other => other != replica && !other.IsDown && other.IsSameProcess(replica)));
}
