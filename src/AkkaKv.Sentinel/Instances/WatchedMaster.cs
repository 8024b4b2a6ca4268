using AkkaKv.Protocol;

namespace AkkaKv.Sentinel;

/// <summary>The instance that this sentinel takes for the master.</summary>
internal sealed class WatchedMaster : WatchedInstance
{
    public WatchedMaster(MonitorState monitor, HostPort address)
        : base(monitor, new InstanceLink(monitor, address), InstanceRole.Master)
    {
    }

    /// <summary>The replica that became the master: same process, same connection.</summary>
    public WatchedMaster(MonitorState monitor, WatchedReplica promoted)
        : base(monitor, promoted.Link, InstanceRole.Master)
    {
        Inherit(promoted);
        Offset = promoted.Offset;
    }

    /// <summary>Its replication offset, as it said last.</summary>
    public long Offset { get; set; }

    /// <summary>
    /// Another sentinel named it as the master too, so it belongs to this cluster. A declaration that nobody shares may mean the master of
    /// another one.
    /// </summary>
    public bool IsConfirmed { get; set; }

    /// <summary>It was seen as a master: what it is now is news, and not a mistake of the declaration.</summary>
    public bool WasMaster { get; set; }

    /// <summary>Its last INFO said that it refuses writes for want of a lease.</summary>
    public bool HasLostLease { get; set; }

    /// <summary>The node at its address says that it does not belong to this shard.</summary>
    public bool IsElsewhere { get; set; }

    /// <summary>It answers, but counts as down (<see cref="UnfitMaster"/>).</summary>
    public bool IsDeposed { get; set; }

    /// <summary>It is deposed because it is cut off from the data nodes or the sentinels, so it cannot be its own successor.</summary>
    public bool IsBlocked { get; set; }

    /// <summary>A quorum of sentinels sees it down.</summary>
    public bool IsObjectivelyDown { get; set; }

    public long ObjectivelyDownSince { get; set; }

    /// <summary>When it was seen to have restarted, until it serves again; only where master-reboot-down-after-period limits that time.</summary>
    public long? RestartedAt { get; set; }

    /// <summary>It restarted and is not done with loading within the time that master-reboot-down-after-period grants.</summary>
    public bool RestartsTooLong => RestartedAt is { } since
        && Monitor.Now - since > Monitor.Settings.DownAfterMs + Monitor.Settings.MasterRebootDownAfterMs;

    /// <summary>The master it follows itself, with its link up, when it is a replica in truth; otherwise null.</summary>
    public HostPort? RefersTo { get; set; }

    /// <inheritdoc/>
    public override string Details => $"master {Monitor.Settings.Name} {ShownAddress.Host} {ShownAddress.Port}";
}
