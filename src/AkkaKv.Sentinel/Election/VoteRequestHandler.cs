namespace AkkaKv.Sentinel;

/// <summary>Answers vote requests, which arrive as messages or as SENTINEL IS-MASTER-DOWN-BY-ADDR.</summary>
internal sealed class VoteRequestHandler(MonitorState monitor, VoterState votes, FailoverStateMachine failover, ElectionSchedule schedule, LeaseGrantor leases)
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
        // A candidate whose master configuration is outdated learns this sentinel's newer one from the reply to its hello message.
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

    /// <summary>Answers the request that had to wait for the end of the master's lease.</summary>
    public void AnswerPostponed()
    {
        if (_postponed is not { } postponed || !leases.IsFree)
        {
            return;
        }

        _postponed = null;
        // After the postponed vote request's deadline, the candidate has given up and needs no answer.
        if (monitor.Now < postponed.Until)
        {
            OnRequest(postponed.Request);
        }
    }

    /// <summary>Votes if the rules allow it; the resulting vote is in the monitor's state. Returns true if this call voted for another sentinel.</summary>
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
