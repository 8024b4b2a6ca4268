using AkkaKv.Protocol;
using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Failover;

/// <summary>
/// State reconf_slaves: points the other replicas at the new master, not more than parallel-syncs of them at a time, until all that are
/// alive follow it or failover-timeout is over.
/// </summary>
internal sealed class ReplicaReconfigurator(MasterMonitorState monitor, FailoverStateMachine failover)
{
    public void Advance()
    {
        var promoted = failover.Promoted ?? throw new InvalidOperationException("Replicas are reconfigured without a promoted one.");
        TimeOutSlowReplicas();
        Observe(promoted.Address);
        // If the new master fails, or has resigned and so refuses its replicas, end this failover at once and monitor that node as the master. Reconfiguring
        // the remaining replicas would only delay the next failover.
        var isCutShort = promoted.IsDown || failover.MasterResignedAt > failover.StateSince;
        var isTimedOut = monitor.Now - failover.StateSince > monitor.Settings.FailoverTimeoutMs;
        if (!isCutShort && !isTimedOut)
        {
            Order(promoted.Address);
        }

        if (isTimedOut)
        {
            monitor.Event(SentinelEventSeverity.Warning, "+failover-end-for-timeout", monitor.Master.Details);
        }

        if (isTimedOut || isCutShort || !monitor.Replicas.Exists(IsAwaited))
        {
            monitor.Event(SentinelEventSeverity.Warning, "+failover-end", monitor.Master.Details);
            failover.Enter(FailoverState.UpdateConfiguration);
        }
        if (isTimedOut)
        {
            ReconfigureRemaining(promoted.Address);
        }
    }

    public long NextDeadline()
    {
        var next = failover.StateSince + monitor.Settings.FailoverTimeoutMs + 1;
        foreach (var replica in monitor.Replicas)
        {
            if (replica.Reconfiguration == ReplicaReconfigurationState.Sent)
            {
                next = Math.Min(next, replica.ReconfigurationSentAt + monitor.Timings.ReplicaReconfigurationTimeoutMs + 1);
            }
        }
        return next;
    }

    /// <summary>
    /// Whether a monitored replica is in fact the newly promoted master, possibly listed under another address. It must not be told to replicate from itself.
    /// </summary>
    private bool IsNewMaster(WatchedReplica replica) => replica.IsPromoted || (failover.Promoted is { } promoted && replica.IsSameProcess(promoted));

    private bool IsAwaited(WatchedReplica replica) =>
        !IsNewMaster(replica) && !replica.IsDown && replica.Reconfiguration != ReplicaReconfigurationState.Done;

    private void TimeOutSlowReplicas()
    {
        foreach (var replica in monitor.Replicas)
        {
            if (replica.Reconfiguration != ReplicaReconfigurationState.Sent
                || monitor.Now - replica.ReconfigurationSentAt <= monitor.Timings.ReplicaReconfigurationTimeoutMs)
            {
                continue;
            }
            monitor.Event(SentinelEventSeverity.Notice, "-slave-reconf-sent-timeout", replica.Details);
            replica.Reconfiguration = ReplicaReconfigurationState.Done;
        }
    }

    private void Observe(HostPort newMaster)
    {
        foreach (var replica in monitor.Replicas)
        {
            if (replica.ReportedRole != InstanceRole.Replica || replica.MasterAddress != newMaster)
            {
                continue;
            }

            if (replica.Reconfiguration == ReplicaReconfigurationState.Sent)
            {
                replica.Reconfiguration = ReplicaReconfigurationState.InProgress;
                monitor.Event(SentinelEventSeverity.Notice, "+slave-reconf-inprog", replica.Details);
            }
            if (replica.Reconfiguration == ReplicaReconfigurationState.InProgress && replica.MasterLinkUp)
            {
                replica.Reconfiguration = ReplicaReconfigurationState.Done;
                failover.Clock.LastReconfiguredAt = monitor.Now;
                monitor.Event(SentinelEventSeverity.Notice, "+slave-reconf-done", replica.Details);
            }
        }
    }

    private void Order(HostPort newMaster)
    {
        var underWay = monitor.Replicas.Count(replica => replica.Reconfiguration is ReplicaReconfigurationState.Sent or ReplicaReconfigurationState.InProgress);
        foreach (var replica in monitor.Replicas)
        {
            if (underWay >= monitor.Settings.ParallelSyncs)
            {
                return;
            }

            if (IsNewMaster(replica) || replica.Reconfiguration != ReplicaReconfigurationState.None || !replica.Link.IsUp || replica.IsDown)
            {
                continue;
            }

            Order(replica, newMaster, "+slave-reconf-sent");
            underWay++;
        }
    }

    /// <summary>After failover-timeout, sends REPLICAOF to all connected replicas that have not been sent it yet, without waiting for the result.</summary>
    private void ReconfigureRemaining(HostPort newMaster)
    {
        foreach (var replica in monitor.Replicas)
        {
            if (!IsNewMaster(replica) && replica.Reconfiguration == ReplicaReconfigurationState.None && replica.Link.IsUp)
            {
                Order(replica, newMaster, "+slave-reconf-sent-be");
            }
        }
    }

    private void Order(WatchedReplica replica, HostPort newMaster, string eventName)
    {
        RoleChangeCommands.Follow(replica.Link, newMaster);
        replica.Reconfiguration = ReplicaReconfigurationState.Sent;
        replica.ReconfigurationSentAt = monitor.Now;
        monitor.Event(SentinelEventSeverity.Notice, eventName, replica.Details);
    }
}
