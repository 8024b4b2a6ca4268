using AkkaKv.Protocol;

namespace AkkaKv.Sentinel;

/// <summary>What the master and a replica have in common: a link, a run id, a reported role, and being down or not.</summary>
internal abstract class WatchedInstance
{
    protected WatchedInstance(MonitorState monitor, InstanceLink link, InstanceRole expectedRole)
    {
        Monitor = monitor;
        Link = link;
        ExpectedRole = expectedRole;
        ReportedRole = expectedRole;
        RoleReportedSince = monitor.Now;
    }

    protected MonitorState Monitor { get; }

    public InstanceLink Link { get; }

    public HostPort Address => Link.Address;

    /// <summary>The address that clients are told.</summary>
    public HostPort ShownAddress => Monitor.Shown(Address);

    public string RunId { get; set; } = "";

    /// <summary>What the configuration says it is.</summary>
    public InstanceRole ExpectedRole { get; }

    /// <summary>What it said last; before it said anything, what it should be.</summary>
    public InstanceRole ReportedRole { get; private set; }

    public long RoleReportedSince { get; private set; }

    /// <summary>When its state was last learned, by INFO or by its own message.</summary>
    public long? RefreshedAt { get; set; }

    /// <summary>When its own message came last; null from a server that only answers.</summary>
    public long? StatusAt { get; set; }

    /// <summary>It is a node that tells its state by itself, and still does.</summary>
    public bool TellsItsState => StatusAt is { } at && Monitor.Now - at <= 3 * Monitor.Timings.StatusPeriodMs;

    /// <summary>The newest state was asked for at this time or later; decides whether an offset is new enough to be compared.</summary>
    public long? RefreshAskedAt { get; set; }

    /// <summary>What it says as a member of a quorum; null: the shard has none.</summary>
    public QuorumReport? Quorum { get; set; }

    /// <summary>The text of the last INFO, for SENTINEL INFO-CACHE.</summary>
    public string? InfoText { get; set; }

    /// <summary>When that text arrived.</summary>
    public long InfoAt { get; set; }

    public bool IsDown { get; private set; }

    public long DownSince { get; private set; }

    /// <summary>It was down, or restarted, since it last behaved as configured: what it says it is was not ordered by anyone living.</summary>
    public bool CameBack { get; set; }

    public bool ScriptKillSent => ScriptKillSentAt is not null;

    /// <summary>When its script was killed for the present silence; null when it was not.</summary>
    public long? ScriptKillSentAt { get; private set; }

    /// <summary>The details that Redis's events show for it.</summary>
    public abstract string Details { get; }

    /// <summary>Whether both lead to the same process, be it by different names.</summary>
    public bool IsSameProcess(WatchedInstance other) => RunId.Length > 0 && RunId == other.RunId;

    public void ReportRole(InstanceRole role)
    {
        if (role == ReportedRole)
            return;
        ReportedRole = role;
        RoleReportedSince = Monitor.Now;
        var isExpected = role == ExpectedRole;
        Monitor.Event(
            EventLevel.Verbose,
            isExpected ? "+role-change" : "-role-change",
            $"{Details} new reported role is {(role == InstanceRole.Master ? "master" : "slave")}");
    }

    public void MarkDown()
    {
        IsDown = true;
        DownSince = Monitor.Now;
        CameBack = true;
        Monitor.Event(EventLevel.Warning, "+sdown", Details);
        if (Link.IsUp)
            KillBusyScript();
    }

    public void MarkUp()
    {
        IsDown = false;
        ScriptKillSentAt = null;
        Monitor.Event(EventLevel.Warning, "-sdown", Details);
    }

    /// <summary>A script that runs for too long makes an instance look down; once it does, the script is killed, once.</summary>
    public void KillBusyScript()
    {
        if (!IsDown || ScriptKillSent || !Link.IsInScript)
            return;
        ScriptKillSentAt = Monitor.Now;
        Link.Send(CommandTag.Discard, "SCRIPT", "KILL");
    }

    /// <summary>Takes over what is known of the same process under its former role.</summary>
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
