using AkkaKv.Protocol;

namespace AkkaKv.Sentinel;

/// <summary>
/// Puts another address in the master's place: at the end of an own failover, or because a newer configuration was heard of. Links and
/// what they know are carried over, so the switch opens no blind window.
/// </summary>
internal sealed class ConfigurationSwitch(MonitorState monitor)
{
    /// <summary>Another address is the master.</summary>
    /// <param name="address">The new master's.</param>
    /// <param name="keepsFormer">
    /// False for a former master that was only declared here and that no other sentinel ever named: it and its replicas may be another
    /// cluster's, and are let go. To make them replicas of this cluster's master would destroy their data.
    /// </param>
    public void SwitchTo(HostPort address, bool keepsFormer = true)
    {
        var former = monitor.Master;
        var name = monitor.Settings.Name;
        var (from, to) = (monitor.Shown(former.Address), monitor.Shown(address));
        monitor.Event(EventLevel.Warning, "+switch-master", $"{name} {from.Host} {from.Port} {to.Host} {to.Port}");
        if (address == former.Address)
            return;

        var promoted = monitor.FindReplica(address);
        var others = monitor.Replicas.Where(replica => replica != promoted).ToList();
        monitor.Master = promoted is null ? new WatchedMaster(monitor, address) : new WatchedMaster(monitor, promoted);
        monitor.Replicas.Clear();
        if (keepsFormer)
        {
            foreach (var replica in others)
                Add(new WatchedReplica(monitor, replica));
            Add(new WatchedReplica(monitor, former));
        }
        else
        {
            LetGo(others.Append<WatchedInstance>(former));
        }
        monitor.Persist();
        monitor.Announce(address);
        foreach (var instance in monitor.Instances)
        {
            // Clients wait for these nodes right now, and INFO would only repeat their own reports.
            if (former.IsDown && instance.TellsItsState)
                instance.Link.RequestInfoBy(monitor.Now + monitor.Timings.UrgentInfoPeriodMs);
            else
                instance.Link.RequestInfoSoon();
        }
    }

    private void LetGo(IEnumerable<WatchedInstance> strangers)
    {
        foreach (var stranger in strangers)
            stranger.Link.Close();
        monitor.Outbox.Add(new WriteLog(
            EventLevel.Warning,
            $"No other sentinel knew the former master of '{monitor.Settings.Name}': it is left alone. Correct the declared address."));
    }

    private void Add(WatchedReplica replica)
    {
        monitor.Replicas.Add(replica);
        monitor.Event(EventLevel.Notice, "+slave", replica.Details);
    }
}
