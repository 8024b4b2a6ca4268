using AkkaKv.Protocol;
using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Instances;

/// <summary>The instance that this sentinel considers the master.</summary>
internal sealed class WatchedMaster : WatchedInstance
{
    public WatchedMaster(MasterMonitorState monitor, HostPort address)
        : base(monitor, new InstanceLink(monitor, address), InstanceRole.Master)
    {
    }

    /// <summary>
    /// Creates the sentinel's state for a new master from its state for the promoted replica, keeping the process identity and the connection.
    /// </summary>
    public WatchedMaster(MasterMonitorState monitor, WatchedReplica promoted)
        : base(monitor, promoted.Link, InstanceRole.Master)
    {
        Inherit(promoted);
        Offset = promoted.Offset;
    }

    /// <summary>The master's last reported replication offset.</summary>
    public long Offset { get; set; }

    /// <summary>
    /// Whether another sentinel has also reported this master, which shows that it belongs to this cluster. An address known only from this sentinel's
    /// configuration could be another cluster's master.
    /// </summary>
    public bool IsConfirmed { get; set; }

    /// <summary>
    /// Whether this sentinel has ever seen the node act as a master. If so, a different role now is a real role change and not a configuration mistake.
    /// </summary>
    public bool WasMaster { get; set; }

    /// <summary>The master's last report said that it refuses writes because it has no lease.</summary>
    public bool HasLostLease { get; set; }

    /// <summary>The node at the master's address reports that it does not belong to this shard.</summary>
    public bool HasLeftShard { get; set; }

    /// <summary>
    /// Whether the master counts as down although it answers PING, for example because it cannot serve clients; see <see cref="UnfitMasterDetector"/>.
    /// </summary>
    public bool IsUnfit { get; set; }

    /// <summary>The master counts as down because it is cut off from the data nodes or the sentinels, so the failover must not choose it again.</summary>
    public bool IsBlocked { get; set; }

    /// <summary>A quorum of sentinels sees the master down.</summary>
    public bool IsObjectivelyDown { get; set; }

    public long ObjectivelyDownSince { get; set; }

    /// <summary>
    /// When this sentinel detected that the master had restarted; null once the master serves clients again. Set only if master-reboot-down-after-period is
    /// configured.
    /// </summary>
    public long? RestartedAt { get; set; }

    /// <summary>Whether the master has restarted and is still loading after down-after-milliseconds plus master-reboot-down-after-period.</summary>
    public bool RestartsTooLong => RestartedAt is { } since
        && Monitor.Now - since > Monitor.Settings.DownAfterMs + Monitor.Settings.MasterRebootDownAfterMs;

    /// <summary>
    /// If the node that this sentinel considers the master reports that it is a replica with its replication link up, the address of the master it replicates;
    /// otherwise null.
    /// </summary>
    public HostPort? FollowedAddress { get; set; }

    /// <inheritdoc/>
    public override string Details => $"master {Monitor.Settings.Name} {ShownAddress.Host} {ShownAddress.Port}";
}
