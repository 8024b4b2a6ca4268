using AkkaKv.Node.Operations;
using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Reports;

/// <summary>Builds a <see cref="MasterReport"/> from a monitor's state.</summary>
public static class MasterReportBuilder
{
    /// <summary>Builds the report on the master that a monitor watches.</summary>
    /// <param name="monitor">The monitor of the master to report on.</param>
    /// <param name="now">The current time in monotonic milliseconds.</param>
    public static MasterReport Of(MasterMonitor monitor, long now)
    {
        var state = monitor.State;
        var master = state.Master;
        var (_, problems) = SentinelQuorumCheck.Of(state);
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
            [Of(state, master, now),
                .. state.Replicas.Where(replica => replica.IsAnnounced).Select(replica => Of(state, replica, now))],
            [new PeerSentinelReport(state.Identity.Id, state.Identity.Address, IsDown: false, master.IsDown),
                // A peer that is known only from the state file must not count as running in the status.
                .. state.Peers.Select(peer => Of(peer) with { SilentMs = peer.Hello is null ? int.MaxValue : state.Now - peer.HeardAt })],
            [.. Enumerable.Reverse(state.Timelines).Select(timeline => Of(timeline, now))])
        {
            DataNodesCounting = master.Quorum?.Members.Count ?? 0,
            HasPast = state.MasterEpoch.IsEstablished
                || (QuorumReplicaSelection.Newest(state) is { Epoch: > 0 } marked && !AcceptDataLossPlan.Covers(state, marked)),
        };
    }

    private static InstanceReport Of(MasterMonitorState state, WatchedInstance instance, long now) => Of(instance, now + state.AheadOfHostMs) with
    {
        Contact = new InstanceConnectionReport(
            instance.InfoText ?? "", state.Now - instance.InfoAt, instance.Link.IsUp, RefusesLogin: instance.Link is { IsUp: true, IsLoginRefused: true },
            AwaitsInfo: instance.Link.IsUp && instance.Link.InfoRequestedAt != instance.Link.InfoAnswerAskedAt)
        {
            InfoRoundTripMs = instance.InfoAt - instance.Link.InfoAnswerAskedAt ?? long.MaxValue,
        },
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

    private static PeerSentinelReport Of(PeerSentinel peer) => new(peer.Id, peer.Address, peer.IsDown, peer.SeesMasterDown);

    /// <summary>Builds the report on one failover, given the time of the host's clock.</summary>
    internal static FailoverReport Of(FailoverTimeline timeline, long hostNow)
    {
        var now = hostNow + timeline.AheadOfHostMs;
        var reached = timeline.Phases().Where(phase => phase.At is not null).Select(phase => (phase.Name, At: phase.At!.Value)).ToList();
        var began = (timeline.Manual ? timeline.TriedAt : timeline.LastReplyAt) ?? (reached.Count > 0 ? reached[0].At : now);
        return new FailoverReport(
            timeline.Epoch, timeline.From, timeline.To, timeline.Manual, timeline.Outcome, now - began,
            [.. reached.Select(step => (step.Name, step.At - began))]);
    }
}
