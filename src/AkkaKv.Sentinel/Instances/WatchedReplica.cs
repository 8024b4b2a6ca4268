using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Instances;

/// <summary>A replica's progress in switching to a new master.</summary>
internal enum ReplicaReconfigurationState
{
    /// <summary>REPLICAOF has not been sent to the replica yet.</summary>
    None,

    /// <summary>REPLICAOF was sent to the replica.</summary>
    Sent,

    /// <summary>The replica reports that it now follows the new master, but its replication link is not up yet.</summary>
    InProgress,

    /// <summary>The replica's link to the new master is up, or the failover no longer waits for the replica.</summary>
    Done,
}

/// <summary>A known replica of the watched master.</summary>
internal sealed class WatchedReplica : WatchedInstance
{
    public WatchedReplica(MasterMonitorState monitor, HostPort address)
        : base(monitor, new InstanceLink(monitor, address), InstanceRole.Replica)
    {
    }

    /// <summary>Creates the sentinel's replica entry for a former master, reusing the existing connection to that process.</summary>
    public WatchedReplica(MasterMonitorState monitor, WatchedMaster former)
        : base(monitor, former.Link, InstanceRole.Replica)
    {
        Inherit(former);
        // The former master still reports the master role, or will once it is back. Flag it as a returning node, so that its role is not mistaken for a
        // promotion by a running failover.
        CameBack = true;
    }

    /// <summary>Copies the sentinel's state for a replica that stays a replica under a new master, leaving out its failover progress.</summary>
    public WatchedReplica(MasterMonitorState monitor, WatchedReplica former)
        : base(monitor, former.Link, InstanceRole.Replica)
    {
        Inherit(former);
        MasterAddress = former.MasterAddress;
        MasterLinkUp = former.MasterLinkUp;
        MasterLinkDownMs = former.MasterLinkDownMs;
        Priority = former.Priority;
        Offset = former.Offset;
        MayDiffer = former.MayDiffer;
        CannotWrite = former.CannotWrite;
        IsAnnounced = former.IsAnnounced;
        IsReported = former.IsReported;
        CameBack = former.CameBack;
    }

    /// <summary>The master that the replica reports following; null while unknown.</summary>
    public HostPort? MasterAddress { get; set; }

    public long MasterAddressSince { get; set; }

    public bool MasterLinkUp
    {
        get;
        set
        {
            field = value;
            HasSynchronized |= value;
        }
    }

    /// <summary>
    /// Whether the replica has been seen synchronised with its master since the replica last started. Its replication offset cannot show this if the master has
    /// had no writes.
    /// </summary>
    public bool HasSynchronized { get; private set; }

    /// <summary>Records that the replica has restarted, so it has only the data from its own files and no longer counts as synchronised.</summary>
    public void Restarted() => HasSynchronized = false;

    public long MasterLinkDownMs { get; set; }

    /// <summary>
    /// The replica's replica-priority. A failover prefers the replica with the lowest value, but never promotes one with 0. Redis's default is 100.
    /// </summary>
    public int Priority { get; set; } = 100;

    public long Offset { get; set; }

    /// <summary>The replica reports that it lacks some of its master's data. It is promoted only if no other replica can be.</summary>
    public bool MayDiffer { get; set; }

    /// <summary>Whether a disk error would make the replica refuse writes as a master.</summary>
    public bool CannotWrite { get; set; }

    public bool IsAnnounced { get; set; } = true;

    /// <summary>
    /// Whether this sentinel learned the replica's address from the replica itself or from its master, rather than from the configuration or another sentinel.
    /// </summary>
    public bool IsReported { get; set; }

    /// <summary>Whether this supposed replica is really the master itself, known under another address.</summary>
    public bool IsMasterItself => Monitor.Master is { IsDown: false, ReportedRole: InstanceRole.Master } master && IsSameProcess(master);

    public bool IsPromoted { get; set; }

    public ReplicaReconfigurationState Reconfiguration { get; set; }

    public long ReconfigurationSentAt { get; set; }

    /// <inheritdoc/>
    public override string Details
    {
        get
        {
            var (address, master) = (ShownAddress, Monitor.Master.ShownAddress);
            return $"slave {address} {address.Host} {address.Port} @ {Monitor.Settings.Name} {master.Host} {master.Port}";
        }
    }
}
