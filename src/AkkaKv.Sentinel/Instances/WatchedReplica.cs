using AkkaKv.Protocol;

namespace AkkaKv.Sentinel;

/// <summary>How far a replica has come in being pointed at a new master.</summary>
internal enum Reconfiguration
{
    /// <summary>Nothing was ordered.</summary>
    None,

    /// <summary>REPLICAOF was sent.</summary>
    Sent,

    /// <summary>It names the new master as its own.</summary>
    InProgress,

    /// <summary>Its link to the new master is up, or it is no longer waited for.</summary>
    Done,
}

/// <summary>A known replica of the watched master.</summary>
internal sealed class WatchedReplica : WatchedInstance
{
    public WatchedReplica(MonitorState monitor, HostPort address)
        : base(monitor, new InstanceLink(monitor, address), InstanceRole.Replica)
    {
    }

    /// <summary>The master that is one no longer: same process, same connection.</summary>
    public WatchedReplica(MonitorState monitor, WatchedMaster former)
        : base(monitor, former.Link, InstanceRole.Replica)
    {
        Inherit(former);
        // It still says that it is a master, or will when it returns, and nobody ordered that in the present configuration.
        CameBack = true;
    }

    /// <summary>A replica that stays one, under a new master: its failover state is forgotten.</summary>
    public WatchedReplica(MonitorState monitor, WatchedReplica former)
        : base(monitor, former.Link, InstanceRole.Replica)
    {
        Inherit(former);
        MasterAddress = former.MasterAddress;
        MasterLinkUp = former.MasterLinkUp;
        MasterLinkDownMs = former.MasterLinkDownMs;
        Priority = former.Priority;
        Offset = former.Offset;
        MayDiffer = former.MayDiffer;
        IsAnnounced = former.IsAnnounced;
        IsReported = former.IsReported;
        CameBack = former.CameBack;
    }

    /// <summary>The master it says it follows; null while unknown.</summary>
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

    /// <summary>Its process has been seen with everything that its master had. An offset says so, too, but that of a master without writes is 0.</summary>
    public bool HasSynchronized { get; private set; }

    /// <summary>Its process is a new one, and has what its files have.</summary>
    public void Restarted() => HasSynchronized = false;

    public long MasterLinkDownMs { get; set; }

    /// <summary>replica-priority: the smallest is promoted first, 0 never. Redis's default is 100.</summary>
    public int Priority { get; set; } = 100;

    public long Offset { get; set; }

    /// <summary>It lacks something that its master has, as it says itself: promoted only where no other one can be.</summary>
    public bool MayDiffer { get; set; }

    public bool IsAnnounced { get; set; } = true;

    /// <summary>The node itself or its master calls it by this address; otherwise it was declared, or heard of from another sentinel.</summary>
    public bool IsReported { get; set; }

    /// <summary>It is the master's process under another name.</summary>
    public bool IsMasterItself => Monitor.Master is { IsDown: false, ReportedRole: InstanceRole.Master } master && IsSameProcess(master);

    public bool IsPromoted { get; set; }

    public Reconfiguration Reconfiguration { get; set; }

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
