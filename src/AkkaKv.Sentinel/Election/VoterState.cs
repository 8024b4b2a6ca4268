using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Election;

/// <summary>The voter's side of an election: epochs only grow, there is one vote per epoch, and a vote is durable before it is used.</summary>
/// <remarks>
/// Two rules that Redis lacks keep elections stable. A sentinel does not vote for another candidate while an elected leader is active (Raft's leader
/// stickiness), nor for a candidate with an older configuration, which would fail over a former master. A sentinel that lost its state waits until it has heard
/// from every voter, and then votes only in epochs after the newest one seen. If a voter stays unreachable, the sentinel instead skips more epochs than the two
/// of them could plausibly have started unnoticed by the other voters.
/// </remarks>
internal sealed class VoterState(MasterMonitorState monitor)
{
    /// <summary>Whether this sentinel may vote, for others or for itself.</summary>
    public bool MayVote => !monitor.MayHaveForgotten;

    /// <summary>
    /// Lets a sentinel that lost its saved state vote again, once that is safe. It does not vote in the newest known epoch, because it may have done so before
    /// the loss.
    /// </summary>
    public void ResumeVotingIfSafe()
    {
        if (!monitor.MayHaveForgotten)
        {
            return;
        }

        if (!HasHeardFromEveryVoter())
        {
            if (monitor.Now - monitor.StartedAt < monitor.Timings.LostStateGraceMs)
            {
                return;
            }

            AdoptEpoch(monitor.CurrentEpoch + monitor.Timings.LostStateEpochs);
        }

        monitor.MayHaveForgotten = false;
        if (monitor.LeaderEpoch < monitor.CurrentEpoch)
        {
            (monitor.Leader, monitor.LeaderEpoch) = ("", monitor.CurrentEpoch);
        }

        monitor.Persist();
    }

    /// <summary>Advances to a newer epoch, which ends voting in older ones.</summary>
    public void AdoptEpoch(long epoch)
    {
        if (!TryRaise(epoch))
        {
            return;
        }

        monitor.Persist();
        monitor.Event(SentinelEventSeverity.Warning, "+new-epoch", $"{epoch}");
    }

    /// <summary>Opens a new election epoch in which this sentinel is the candidate and votes for itself. Returns the epoch.</summary>
    public long OpenEpoch()
    {
        monitor.CurrentEpoch++;
        monitor.Event(SentinelEventSeverity.Warning, "+new-epoch", $"{monitor.CurrentEpoch}");
        monitor.Event(SentinelEventSeverity.Warning, "+try-failover", monitor.Master.Details);
        Grant(monitor.Identity.Id, monitor.CurrentEpoch);
        return monitor.CurrentEpoch;
    }

    /// <summary>Votes for the candidate if that is still possible. Returns true if this call cast the vote.</summary>
    /// <param name="candidate">The id of the sentinel that asks for the vote.</param>
    /// <param name="epoch">The election epoch in which the candidate asks for the vote.</param>
    public bool TryVote(string candidate, long epoch)
    {
        if (!MayVote)
        {
            return false;
        }

        // Epoch and vote are persisted in one write, because the voter's disk is on the critical path of every failover.
        var isNew = TryRaise(epoch);
        if (isNew)
        {
            monitor.Event(SentinelEventSeverity.Warning, "+new-epoch", $"{epoch}");
        }

        if (monitor.LeaderEpoch >= epoch || monitor.CurrentEpoch > epoch)
        {
            if (isNew)
            {
                monitor.Persist();
            }

            return false;
        }
        Grant(candidate, epoch);
        return true;
    }

    private bool TryRaise(long epoch)
    {
        if (epoch <= monitor.CurrentEpoch)
        {
            return false;
        }

        monitor.CurrentEpoch = epoch;
        return true;
    }

    private void Grant(string candidate, long epoch)
    {
        monitor.Leader = candidate;
        monitor.LeaderEpoch = epoch;
        monitor.Persist();
        monitor.Event(SentinelEventSeverity.Warning, "+vote-for-leader", $"{candidate} {epoch}");
    }

    /// <summary>
    /// Whether every voting sentinel has sent a hello since this process started. If voters are discovered rather than configured, this also requires that
    /// enough time has passed for unknown ones to send a hello.
    /// </summary>
    public bool HasHeardFromEveryVoter()
    {
        if (monitor.Voters.AreDiscovered && monitor.Now - monitor.StartedAt < monitor.Timings.FirstHellosMs)
        {
            return false;
        }

        var others = monitor.Voters.Count - (monitor.Voters.Includes(monitor.Identity.Id) ? 1 : 0);
        return monitor.Peers.Count(peer => peer.IsVoter && peer.Hello is not null) >= others;
    }
}
