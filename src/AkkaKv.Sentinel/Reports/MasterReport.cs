using AkkaKv.Protocol;

namespace AkkaKv.Sentinel;

/// <summary>A snapshot of a sentinel's view of one master: the data of SENTINEL MASTER, REPLICAS, SENTINELS, CKQUORUM and TIMELINE, as records.</summary>
/// <param name="Name">The master's name.</param>
/// <param name="Status"><c>ok</c>, <c>sdown</c>, <c>odown</c> or <c>failover</c>.</param>
/// <param name="Address">The master address that clients are given.</param>
/// <param name="ConfigEpoch">The epoch in which that was decided.</param>
/// <param name="Quorum">How many sentinels must find it down.</param>
/// <param name="DownAfterMs">Silence after which it counts as down.</param>
/// <param name="FailoverTimeoutMs">How long one failover may take.</param>
/// <param name="ParallelSyncs">How many replicas are pointed at a new master at a time.</param>
/// <param name="QuorumProblem">Why the living sentinels could not fail it over; empty when they could.</param>
/// <param name="Instances">The master, then its replicas.</param>
/// <param name="Sentinels">This sentinel, then its peers.</param>
/// <param name="Failovers">The last ones that this sentinel ran, newest first.</param>
public sealed record MasterReport(
    string Name,
    string Status,
    HostPort Address,
    long ConfigEpoch,
    int Quorum,
    long DownAfterMs,
    long FailoverTimeoutMs,
    int ParallelSyncs,
    string QuorumProblem,
    IReadOnlyList<InstanceReport> Instances,
    IReadOnlyList<PeerReport> Sentinels,
    IReadOnlyList<FailoverReport> Failovers)
{
    /// <summary>The number of quorum members, of which a majority confirms each write; 0 without a quorum.</summary>
    public int DataNodesCounting { get; init; }

    /// <summary>Whether the quorum may have acknowledged writes that no accepted loss covers.</summary>
    public bool HasPast { get; init; }

    /// <summary>Describes the master of a monitor.</summary>
    /// <param name="monitor">The monitor.</param>
    /// <param name="now">Monotonic milliseconds.</param>
    public static MasterReport Of(MasterMonitor monitor, long now)
    {
        var state = monitor.State;
        var master = state.Master;
        var (_, problems) = QuorumCheck.Of(state);
        return new MasterReport(
            state.Settings.Name,
            monitor.Failover.IsRunning ? "failover" : master.IsObjectivelyDown ? "odown" : master.IsDown ? "sdown" : "ok",
            state.CurrentAddress,
            state.ConfigEpoch,
            state.Settings.Quorum,
            state.Settings.DownAfterMs,
            state.Settings.FailoverTimeoutMs,
            state.Settings.ParallelSyncs,
            string.Join(". ", problems),
            [InstanceReport.Of(state, master, now),
                .. state.Replicas.Where(replica => replica.IsAnnounced).Select(replica => InstanceReport.Of(state, replica, now))],
            [new PeerReport(state.Identity.Id, state.Identity.Address, IsDown: false, master.IsDown),
                .. state.Peers.Select(peer => PeerReport.Of(peer) with { SilentMs = state.Now - peer.HeardAt })],
            [.. Enumerable.Reverse(state.Timelines).Select(timeline => FailoverReport.Of(timeline, now))])
        {
            DataNodesCounting = master.Quorum?.Members.Count ?? 0,
            HasPast = state.MasterEpoch.IsEstablished || (QuorumReplicaSelection.Newest(state) is { Epoch: > 0 } marked && !DataLossPlan.Covers(state, marked)),
        };
    }
}

/// <summary>A watched data node.</summary>
/// <param name="Address">Its address.</param>
/// <param name="IsMaster">Whether the configuration names it as the master.</param>
/// <param name="IsDown">This sentinel finds it down.</param>
/// <param name="IsInStep">It serves: as a master, or as a replica whose link to its master is up.</param>
/// <param name="Offset">Its replication offset, as it said last.</param>
/// <param name="Priority">Which replica is promoted first: the smallest; 0 never. 0 for the master.</param>
/// <param name="SilentMs">Time since its last valid reply.</param>
public sealed record InstanceReport(HostPort Address, bool IsMaster, bool IsDown, bool IsInStep, long Offset, int Priority, long SilentMs)
{
    /// <summary>The node's last INFO and connection state.</summary>
    public InstanceContact Contact { get; init; } = new("", 0, false, false, false);

    /// <summary>Whether a failover without a quorum could choose it.</summary>
    public bool IsPromotable { get; init; }

    internal static InstanceReport Of(MonitorState state, WatchedInstance instance, long now) => Of(instance, now) with
    {
        Contact = new InstanceContact(
            instance.InfoText ?? "", state.Now - instance.InfoAt, instance.Link.IsUp, RefusesLogin: instance.Link is { IsUp: true, IsLoginRefused: true },
            AwaitsInfo: instance.Link.IsUp && instance.Link.InfoRequestedAt != instance.Link.InfoAnswerAskedAt),
        IsPromotable = instance is WatchedReplica replica && ReplicaSelection.IsEligible(state, replica),
    };

    private static InstanceReport Of(WatchedInstance instance, long now)
    {
        var silentMs = Math.Max(0, now - (instance.Link.LastOkReplyAt ?? instance.Link.CreatedAt));
        return instance is WatchedReplica replica
            ? new InstanceReport(replica.Address, false, replica.IsDown, replica.MasterLinkUp, replica.Offset, replica.Priority, silentMs)
            : new InstanceReport(
                instance.Address, true, instance.IsDown, instance.ReportedRole == InstanceRole.Master, ((WatchedMaster)instance).Offset, 0, silentMs);
    }
}

/// <summary>A data node's last INFO, which is empty if it has never answered, and the state of the connection to it.</summary>
public sealed record InstanceContact(string Info, long InfoAgeMs, bool IsConnected, bool RefusesLogin, bool AwaitsInfo);

/// <summary>A sentinel that watches the same master.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Address">Its RESP port.</param>
/// <param name="IsDown">It has been silent for too long.</param>
/// <param name="SeesMasterDown">Its opinion of the master.</param>
public sealed record PeerReport(string Id, HostPort Address, bool IsDown, bool SeesMasterDown)
{
    /// <summary>Time since the peer's last message.</summary>
    public long SilentMs { get; init; }

    internal static PeerReport Of(PeerSentinel peer) => new(peer.Id, peer.Address, peer.IsDown, peer.SeesMasterDown);
}

/// <summary>A failover, with relative times that are meaningful outside the monitor.</summary>
/// <param name="Epoch">Its epoch.</param>
/// <param name="From">The old master.</param>
/// <param name="To">The promoted replica; null when none was chosen.</param>
/// <param name="Manual">Whether a user asked for it.</param>
/// <param name="Outcome"><c>switched</c>, or the name of the event that ended it.</param>
/// <param name="BeganMsAgo">Time since it started: at the old master's last reply or, for a manual failover, at the request.</param>
/// <param name="Steps">The steps that were reached, in order, in milliseconds from the beginning.</param>
public sealed record FailoverReport(
    long Epoch, HostPort From, HostPort? To, bool Manual, string Outcome, long BeganMsAgo, IReadOnlyList<(string Name, long Ms)> Steps)
{
    internal static FailoverReport Of(FailoverTimeline timeline, long now)
    {
        var reached = timeline.Phases().Where(phase => phase.At is not null).Select(phase => (phase.Name, At: phase.At!.Value)).ToList();
        var began = (timeline.Manual ? timeline.TriedAt : timeline.LastReplyAt) ?? (reached.Count > 0 ? reached[0].At : now);
        return new FailoverReport(
            timeline.Epoch, timeline.From, timeline.To, timeline.Manual, timeline.Outcome, now - began,
            [.. reached.Select(step => (step.Name, step.At - began))]);
    }
}
