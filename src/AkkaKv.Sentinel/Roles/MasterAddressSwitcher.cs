using AkkaKv.Protocol;
using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Roles;

/// <summary>
/// Switches to a new master address, at the end of this sentinel's failover or on learning of a newer configuration. Links and their state are kept, so
/// monitoring has no gap.
/// </summary>
internal sealed class MasterAddressSwitcher(MasterMonitorState monitor)
{
    /// <summary>Switches this sentinel to a new master address.</summary>
    /// <param name="address">The new master's address.</param>
    /// <param name="keepsFormer">
    /// Whether the former master and its replicas become replicas of the new master. False if no other sentinel ever reported the former master: those nodes
    /// may then belong to another cluster, and reconfiguring them would destroy their data, so they are no longer monitored.
    /// </param>
    public void SwitchTo(HostPort address, bool keepsFormer = true)
    {
        var former = monitor.Master;
        var name = monitor.Settings.Name;
        var (from, to) = (monitor.Shown(former.Address), monitor.Shown(address));
        monitor.Event(SentinelEventSeverity.Warning, "+switch-master", $"{name} {from.Host} {from.Port} {to.Host} {to.Port}");
        if (address == former.Address)
        {
            return;
        }

        var promoted = monitor.FindReplica(address);
        var others = monitor.Replicas.Where(replica => replica != promoted).ToList();
        monitor.Master = promoted is null ? new WatchedMaster(monitor, address) : new WatchedMaster(monitor, promoted);
        monitor.Replicas.Clear();
        if (keepsFormer)
        {
            foreach (var replica in others)
            {
                Add(new WatchedReplica(monitor, replica));
            }

            Add(new WatchedReplica(monitor, former));
        }
        else
        {
            StopMonitoring(others.Append<WatchedInstance>(former));
        }
        monitor.Persist();
        monitor.Announce(address);
        foreach (var instance in monitor.Instances)
        {
            // After a master failure, delay INFO to the nodes that push their own status reports. Clients are waiting for those nodes right now, and INFO would
            // only repeat the reports.
            if (former.IsDown && instance.PushesStatus)
            {
                instance.Link.RequestInfoBy(monitor.Now + monitor.Timings.UrgentInfoPeriodMs);
            }
            else
            {
                instance.Link.RequestInfoSoon();
            }
        }
    }

    private void StopMonitoring(IEnumerable<WatchedInstance> strangers)
    {
        foreach (var stranger in strangers)
        {
            stranger.Link.Close();
        }

        monitor.Outbox.Add(new WriteLog(
            SentinelEventSeverity.Warning,
            $"No other sentinel knew the former master of '{monitor.Settings.Name}': it is not reconfigured as a replica. Correct the declared address."));
    }

    private void Add(WatchedReplica replica)
    {
        monitor.Replicas.Add(replica);
        monitor.Event(SentinelEventSeverity.Notice, "+slave", replica.Details);
    }
}
