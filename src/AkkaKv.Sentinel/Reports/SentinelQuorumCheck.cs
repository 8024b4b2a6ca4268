using AkkaKv.Sentinel.Failover;

namespace AkkaKv.Sentinel.Reports;

/// <summary>Whether the living sentinels could agree that a master is down and elect a leader: SENTINEL CKQUORUM.</summary>
internal static class SentinelQuorumCheck
{
    /// <summary>The number of usable sentinels, and the obstacles to a failover in Redis's wording; none if a failover is possible.</summary>
    public static (int Usable, IReadOnlyList<string> Problems) Of(MasterMonitorState state)
    {
        var voting = (state.Voters.Includes(state.Identity.Id) ? 1 : 0) + state.LiveVotingPeers;
        var problems = new List<string>();
        if (voting < state.Settings.Quorum)
        {
            problems.Add("Not enough available Sentinels to reach the specified quorum for this master");
        }

        if (voting < state.Voters.Majority)
        {
            problems.Add("Not enough available Sentinels to reach the majority and authorize a failover");
        }

        if (QuorumReplicaSelection.FailoverBlocker(state) is { } shortage)
        {
            problems.Add($"Not enough data nodes to replace this master without a loss: {shortage}");
        }

        return (1 + state.Peers.Count(peer => !peer.IsDown), problems);
    }
}
