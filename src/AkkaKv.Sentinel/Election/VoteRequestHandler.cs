using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Fencing;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Election;

/// <summary>Answers vote requests, which arrive as messages or as SENTINEL IS-MASTER-DOWN-BY-ADDR.</summary>
internal sealed class VoteRequestHandler(
    MasterMonitorState monitor, VoterState votes, FailoverStateMachine failover, ElectionSchedule schedule, LeaseGrantor leases)
{
    private (VoteRequest Request, long Until)? _postponed;

    public void OnRequest(VoteRequest request)
    {
        if (request.SenderId == monitor.Identity.Id || !monitor.Voters.Includes(request.SenderId))
        {
            return;
        }

        if (monitor.FindPeer(request.SenderId) is { } peer)
        {
            peer.HeardAt = monitor.Now;
        }

        if (!request.SparesLease && !leases.IsFree)
        {
            // The master still holds this sentinel's lease grant. Answer the vote request when the grant expires, or when this sentinel also sees that the
            // master's process is dead.
            _postponed = (request, monitor.Now + monitor.Timings.ElectionTimeoutMs);
            return;
        }
        // Do not vote for a candidate whose master configuration is older than this sentinel's. The candidate learns the newer configuration from the reply to
        // its hello message.
        if (request.ConfigEpoch >= monitor.ConfigEpoch && Vote(request.SenderId, request.Epoch))
        {
            leases.VotedForReplacement(isDead: !request.SparesLease);
        }

        if (!votes.MayVote)
        {
            return;
        }

        monitor.Outbox.Add(new SendToPeerSentinel(
            request.SenderId,
            new VoteReply(monitor.Settings.Name, monitor.Identity.Id, request.Epoch, monitor.Leader, monitor.LeaderEpoch)));
    }

    /// <summary>Answers the vote request that was postponed until the master's write lease had expired.</summary>
    public void AnswerPostponed()
    {
        if (_postponed is not { } postponed || !leases.IsFree)
        {
            return;
        }

        _postponed = null;
        // Answer the postponed vote request only before its deadline, because the candidate has given up after that.
        if (monitor.Now < postponed.Until)
        {
            OnRequest(postponed.Request);
        }
    }

    /// <summary>
    /// Votes for a failover candidate if the election rules allow it, and stores the vote in the monitor's state. Returns true if this call voted for a
    /// sentinel other than this one.
    /// </summary>
    public bool Vote(string candidate, long epoch)
    {
        if (failover.Phase == FailoverPhase.Leading)
        {
            return false;
        }

        if (schedule.ActiveLeader() is { } leader && leader.Id != candidate)
        {
            return false;
        }

        if (!votes.TryVote(candidate, epoch) || candidate == monitor.Identity.Id)
        {
            return false;
        }

        schedule.VotedForOther(candidate);
        return true;
    }
}
