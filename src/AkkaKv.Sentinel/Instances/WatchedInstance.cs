using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Instances;

/// <summary>
/// The state that a sentinel keeps for any monitored instance, master or replica: its connection, run id, reported role, and whether it is down.
/// </summary>
internal abstract class WatchedInstance
{
    protected WatchedInstance(MasterMonitorState monitor, InstanceLink link, InstanceRole expectedRole)
    {
        Monitor = monitor;
        Link = link;
        ExpectedRole = expectedRole;
        ReportedRole = expectedRole;
        RoleReportedSince = monitor.Now;
    }

    protected MasterMonitorState Monitor { get; }

    public InstanceLink Link { get; }

    public HostPort Address => Link.Address;

    /// <summary>The instance's address as reported to clients.</summary>
    public HostPort ShownAddress => Monitor.Shown(Address);

    public string RunId { get; set; } = "";

    /// <summary>The instance's role according to the configuration.</summary>
    public InstanceRole ExpectedRole { get; }

    /// <summary>The role that the instance last reported; until then, the expected role.</summary>
    public InstanceRole ReportedRole { get; private set; }

    public long RoleReportedSince { get; private set; }

    /// <summary>When the instance's state was last learned, from INFO or from a status that it pushed.</summary>
    public long? RefreshedAt { get; set; }

    /// <summary>When the instance last pushed its status; null for a server that only answers INFO.</summary>
    public long? StatusAt { get; set; }

    /// <summary>Whether the instance has recently pushed its status.</summary>
    public bool PushesStatus => StatusAt is { } at && Monitor.Now - at <= 3 * Monitor.Timings.StatusPeriodMs;

    /// <summary>
    /// The instance's latest known state was requested by the sentinel at this time or later. A failover uses this time to decide whether the instance's
    /// replication offset is recent enough to compare.
    /// </summary>
    public long? RefreshAskedAt { get; set; }

    /// <summary>The instance's quorum member state; null if the shard has no quorum.</summary>
    public QuorumReport? Quorum { get; set; }

    /// <summary>The text of the last INFO, for SENTINEL INFO-CACHE.</summary>
    public string? InfoText { get; set; }

    /// <summary>When <see cref="InfoText"/> arrived.</summary>
    public long InfoAt { get; set; }

    /// <summary>The feature level that the instance is known to support; null if its INFO shows a server outside of the cluster, such as Redis.</summary>
    public int? SupportedLevel { get; set; } = FeatureLevels.Initial;

    public bool IsDown { get; private set; }

    public long DownSince { get; private set; }

    /// <summary>
    /// Whether the instance has been down or has restarted since it last reported its configured role. If so, a different role that it reports now is not the
    /// result of a failover in progress.
    /// </summary>
    public bool CameBack { get; set; }

    public bool ScriptKillSent => ScriptKillSentAt is not null;

    /// <summary>When SCRIPT KILL was sent during the current down period; null if it was not.</summary>
    public long? ScriptKillSentAt { get; private set; }

    /// <summary>The description of the instance in Redis Sentinel's events.</summary>
    public abstract string Details { get; }

    /// <summary>Whether two monitored instances are the same process, judging by their run ids. Their addresses may differ.</summary>
    public bool IsSameProcess(WatchedInstance other) => RunId.Length > 0 && RunId == other.RunId;

    public void ReportRole(InstanceRole role)
    {
        if (role == ReportedRole)
        {
            return;
        }

        ReportedRole = role;
        RoleReportedSince = Monitor.Now;
        var isExpected = role == ExpectedRole;
        Monitor.Event(
            SentinelEventSeverity.Verbose,
            isExpected ? "+role-change" : "-role-change",
            $"{Details} new reported role is {(role == InstanceRole.Master ? "master" : "slave")}");
    }

    public void MarkDown()
    {
        IsDown = true;
        DownSince = Monitor.Now;
        CameBack = true;
        Monitor.Event(SentinelEventSeverity.Warning, "+sdown", Details);
        if (Link.IsUp)
        {
            KillBusyScript();
        }
    }

    public void MarkUp()
    {
        IsDown = false;
        ScriptKillSentAt = null;
        Monitor.Event(SentinelEventSeverity.Warning, "-sdown", Details);
    }

    /// <summary>Sends SCRIPT KILL, once, to an instance that is down because of a long script.</summary>
    public void KillBusyScript()
    {
        if (!IsDown || ScriptKillSent || !Link.IsInScript)
        {
            return;
        }

        ScriptKillSentAt = Monitor.Now;
        Link.Send(SentCommandPurpose.Discard, "SCRIPT", "KILL");
    }

    /// <summary>
    /// Copies what the sentinel knows about a node from the object that tracked the node in its former role. Used when a master becomes a replica or a replica
    /// becomes a master.
    /// </summary>
    protected void Inherit(WatchedInstance former)
    {
        RunId = former.RunId;
        InfoText = former.InfoText;
        InfoAt = former.InfoAt;
        RefreshedAt = former.RefreshedAt;
        StatusAt = former.StatusAt;
        Quorum = former.Quorum;
    }
}
