using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Detection;

/// <summary>
/// Detects ODOWN (objectively down): this sentinel and enough of its peers see the master down. Peers send their own verdict when it changes, and repeat it
/// periodically.
/// </summary>
internal sealed class ObjectiveDownDetector(MasterMonitorState monitor)
{
    public void Check()
    {
        var master = monitor.Master;
        var agreeing = 0;
        if (master.IsDown)
        {
            agreeing = monitor.Peers.Count(peer => peer.IsVoter && (peer.SeesMasterDown || SeesDifferentMaster(peer)));
            if (monitor.Voters.Includes(monitor.Identity.Id))
            {
                agreeing++;
            }
        }
        var isDown = master.IsDown && agreeing >= monitor.Settings.Quorum;
        if (isDown && !master.IsObjectivelyDown)
        {
            master.IsObjectivelyDown = true;
            master.ObjectivelyDownSince = monitor.Now;
            monitor.Event(SentinelEventSeverity.Warning, "+odown", $"{master.Details} #quorum {agreeing}/{monitor.Settings.Quorum}");
        }
        else if (!isDown && master.IsObjectivelyDown)
        {
            master.IsObjectivelyDown = false;
            monitor.Event(SentinelEventSeverity.Warning, "-odown", master.Details);
        }
    }

    /// <summary>
    /// Whether a peer sentinel that has a different node as the shard's master counts as agreeing that our master is down. It does if our master reports itself
    /// as a replica and the peer has the same config epoch. Which node the peer has does not matter: planned failovers before the first election, while
    /// sentinels are paused, can leave each sentinel with a different master.
    /// </summary>
    private bool SeesDifferentMaster(PeerSentinel peer) => monitor.Master.ReportedRole == InstanceRole.Replica
        && peer.Hello is { } hello
        && hello.MasterAddress != monitor.Master.Address
        && hello.ConfigEpoch == monitor.ConfigEpoch
        && monitor.Now - peer.HelloAt <= 5 * monitor.Timings.AskPeriodMs;
}
