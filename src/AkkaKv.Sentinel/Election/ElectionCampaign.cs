using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Election;

/// <summary>
/// Runs a failover election on the candidate sentinel (failover state wait_start): requests votes, counts them, and ends the election as soon as the outcome is
/// certain.
/// </summary>
internal sealed class ElectionCampaign(MasterMonitorState monitor, VoterState votes, FailoverStateMachine failover, ElectionSchedule schedule)
{
    private readonly Dictionary<string, bool> _answers = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _votesForOthers = new(StringComparer.Ordinal);
    private long _askedAt;

    public long NextDeadline => Math.Min(schedule.Pacing.DeadlineOf(failover.StateSince), _askedAt + monitor.Timings.VoteRequestPeriodMs);

    /// <summary>Starts an election: opens a new epoch, votes for this sentinel, and asks the other sentinels for their votes.</summary>
    public long Open()
    {
        _answers.Clear();
        _votesForOthers.Clear();
        // Announce the candidacy before this sentinel votes for itself. The vote must first be written to disk, and another sentinel could become a candidate
        // in that time.
        monitor.Outbox.Add(new BroadcastToSentinels(new ElectionCandidacyAnnouncement(monitor.Settings.Name, monitor.Identity.Id)));
        var epoch = votes.OpenEpoch();
        Ask(epoch);
        return epoch;
    }

    public void OnVote(VoteReply reply)
    {
        if (failover.State != FailoverState.WaitStart || reply.RequestedEpoch != failover.Epoch)
        {
            return;
        }

        if (!monitor.Voters.Includes(reply.SenderId))
        {
            return;
        }

        var isGranted = reply.Leader == monitor.Identity.Id && reply.LeaderEpoch == failover.Epoch;
        if (!isGranted && reply.Leader.Length > 0 && reply.LeaderEpoch == failover.Epoch)
        {
            _votesForOthers[reply.SenderId] = reply.Leader;
        }

        // Vote requests are repeated, so the same answer may arrive more than once.
        if (_answers.TryGetValue(reply.SenderId, out var known) && known == isGranted)
        {
            return;
        }

        if (reply.Leader.Length > 0 && reply.LeaderEpoch == failover.Epoch)
        {
            monitor.Outbox.Add(new WriteLog(SentinelEventSeverity.Warning, $"{reply.SenderId} voted for {reply.Leader} {reply.LeaderEpoch}"));
        }

        _answers[reply.SenderId] = isGranted;
    }

    public void Advance()
    {
        var won = (monitor.Voters.Includes(monitor.Identity.Id) ? 1 : 0) + CountAnswers(granted: true);
        if (monitor.LeaderEpoch != failover.Epoch || monitor.Leader != monitor.Identity.Id)
        {
            // Abandon the election, because this sentinel has since voted for a candidate in a newer epoch.
            failover.Abort("-failover-abort-not-elected");
        }
        else if (won >= monitor.NeededVotes || IsOverriddenByUser())
        {
            failover.Clock.ElectedAt = monitor.Now;
            monitor.Event(SentinelEventSeverity.Warning, "+elected-leader", monitor.Master.Details);
            monitor.CrashIfSimulated(1);
            failover.Enter(FailoverState.SelectReplica);
            monitor.Event(SentinelEventSeverity.Warning, "+failover-state-select-slave", monitor.Master.Details);
        }
        else if (IsLost(won) || monitor.Now >= schedule.Pacing.DeadlineOf(failover.StateSince))
        {
            var durationMs = monitor.Now - failover.StateSince;
            failover.Abort("-failover-abort-not-elected");
            if (HasAnotherWon())
            {
                schedule.LostTo(failover.Epoch);
            }
            else
            {
                schedule.Pacing.Lost(durationMs, wasContested: _votesForOthers.Count > 0);
            }
        }
        else if (monitor.Now - _askedAt >= monitor.Timings.VoteRequestPeriodMs)
        {
            Ask(failover.Epoch);
        }
    }

    private void Ask(long epoch)
    {
        _askedAt = monitor.Now;
        monitor.Outbox.Add(new BroadcastToSentinels(new VoteRequest(monitor.Settings.Name, monitor.Identity.Id, epoch, monitor.ConfigEpoch)
        {
            SparesLease = failover.IsManual || monitor.Master.FollowedAddress is not null || IsMasterWaitingForAnother,
        }));
    }

    /// <summary>
    /// Whether the shard uses a write quorum and its configured master now reports being a replica. The old master's replication link stays down until the new
    /// master has verified that it has every acknowledged write. A down link therefore does not show whether the new master holds a write lease.
    /// </summary>
    private bool IsMasterWaitingForAnother => QuorumReplicaSelection.IsNeeded(monitor) && monitor.Master.ReportedRole == InstanceRole.Replica;

    /// <summary>
    /// Whether this candidate has lost the election: it cannot get enough votes even if every sentinel that has not answered yet votes for it.
    /// </summary>
    private bool IsLost(int won)
    {
        var total = monitor.Voters.Count;
        var refused = CountAnswers(granted: false);
        return total - refused < monitor.NeededVotes && won < monitor.NeededVotes;
    }

    /// <summary>
    /// Counts the granted or refused votes of current voters only. A discovered voter may have restarted with another id since it answered, and must not count
    /// twice.
    /// </summary>
    private int CountAnswers(bool granted) => _answers.Count(answer => answer.Value == granted && monitor.Voters.Includes(answer.Key));

    /// <summary>
    /// Whether the vote replies show that another candidate has won this epoch. This matters when voters are discovered as in Redis Sentinel: a winner is then
    /// not announced until it has promoted a replica, and a new election before that would create a second leader.
    /// </summary>
    private bool HasAnotherWon() => monitor.Voters.AreDiscovered
        && _votesForOthers.Values.CountBy(leader => leader).Any(votes => votes.Value >= monitor.NeededVotes);

    /// <summary>
    /// Whether a manual SENTINEL FAILOVER proceeds without a majority of votes. Redis never asks for votes in this case. AkkaKv does, and goes ahead without a
    /// majority only if none is reachable, at the user's own risk.
    /// </summary>
    private bool IsOverriddenByUser() =>
        failover is { IsManual: true, IsCoordinated: false, IsAskedByMaster: false } && monitor.LiveVotingPeers + 1 < monitor.NeededVotes;
}
