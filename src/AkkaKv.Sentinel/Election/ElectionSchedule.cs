namespace AkkaKv.Sentinel;

/// <summary>
/// When this sentinel becomes a candidate. Redis waits a random second so that candidates do not split the votes; here they are ranked:
/// of the live voters, the one with the smallest id starts at once, each next one a stagger later, and none
/// while another one leads. A lost election is repeated after a short growing pause.
/// </summary>
internal sealed class ElectionSchedule(MonitorState monitor, VoteBook votes)
{
    private long? _candidateAt;
    private long _notBefore;
    private long _replicasNotBefore;
    private readonly FutileFailovers _futile = new(monitor);
    private (long Epoch, long Until) _redisLeader;

    /// <summary>When <see cref="IsDue"/> may change by time alone.</summary>
    public long NextDeadline => _candidateAt ?? (monitor.Master.IsObjectivelyDown && _notBefore > monitor.Now ? _notBefore : long.MaxValue);

    /// <summary>Whether to start an election now. To be asked only while the master is objectively down and no failover runs here.</summary>
    public bool IsDue()
    {
        // What a leader tries in vain takes its time, and the pause comes after that.
        if (LeaderAtWork() is not null)
            _notBefore = Math.Max(_notBefore, monitor.Now + _futile.PauseMs);
        if (_futile.HaveChancesRisen() && _notBefore > monitor.Now + monitor.Timings.ElectionTimeoutMs)
            (_notBefore, _candidateAt) = (monitor.Now + monitor.Timings.ElectionTimeoutMs, null);
        if (!CanWin() || MayOthersBeBound() || LeaderAtWork() is not null || IsAnotherCandidate() || !votes.MayVote || IsWaitingForReplica() || IsRedisLeaderAtWork() || IsMasterStarting() || IsScriptBeingKilled())
        {
            _candidateAt = null;
            return false;
        }
        _candidateAt ??= Math.Max(monitor.Now, _notBefore) + Rank() * monitor.Timings.ElectionStaggerMs;
        return monitor.Now >= _candidateAt;
    }

    /// <summary>The peer that was elected and is heard at work; null when there is none.</summary>
    public PeerSentinel? LeaderAtWork() => monitor.Peers.Find(peer => !peer.IsDown
        && peer.Hello is { Phase: FailoverPhase.Leading }
        && monitor.Now - peer.HelloAt <= Math.Max(5 * PeerBook.LeadingHelloPeriodMs, monitor.HelloPeriodMs));

    /// <summary>The master is not objectively down, or another one is master now.</summary>
    public void Reset()
    {
        _candidateAt = null;
        _notBefore = 0;
        _replicasNotBefore = 0;
        _futile.Reset();
    }

    /// <summary>
    /// The vote went to somebody else, who now gets the time to use it. A Redis Sentinel takes longer, and is not heard at work until its
    /// replica is promoted.
    /// </summary>
    public void VotedForOther(string candidate)
    {
        _candidateAt = null;
        _futile.Count();
        _notBefore = Math.Max(_notBefore, monitor.Now + Math.Max(monitor.Timings.ElectionTimeoutMs, _futile.PauseMs));
        if (!ReplicaSelection.IsAnyEligible(monitor))
            _replicasNotBefore = monitor.Now + _futile.CountWantOfReplica();
        if (monitor.Voters.IsRedisSentinel(candidate))
            LostTo(monitor.LeaderEpoch);
    }

    /// <summary>Another one leads since this epoch, and is not heard of until its replica is promoted.</summary>
    public void LostTo(long epoch) =>
        _redisLeader = (epoch, monitor.Now + Math.Min(monitor.Timings.RedisLeaderPatienceMs, monitor.Settings.FailoverTimeoutMs));

    /// <summary>The own candidacy, or the failover after it, came to nothing.</summary>
    public void Failed(bool forWantOfReplica)
    {
        _candidateAt = null;
        _futile.Count();
        _notBefore = monitor.Now + _futile.PauseMs + monitor.Jitter(monitor.Timings.ElectionStaggerMs);
        if (forWantOfReplica)
            _replicasNotBefore = monitor.Now + _futile.CountWantOfReplica();
    }

    /// <summary>Somebody else asks for votes, and gets half of an election's time before he is given up.</summary>
    private bool IsAnotherCandidate() => monitor.Peers.Exists(peer => peer.IsVoter && !peer.IsDown
        && monitor.Now - peer.CandidacyHeardAt < monitor.Timings.ElectionTimeoutMs / 2);

    /// <summary>A sentinel that is spoken to by RESP has this one's vote or has won against it, and what it was elected for is not heard of yet.</summary>
    private bool IsRedisLeaderAtWork() => monitor.Now < _redisLeader.Until && monitor.ConfigEpoch < _redisLeader.Epoch;

    /// <summary>
    /// Sentinels and nodes that are started together come up one after the other. A master that has not answered this sentinel since its own start gets more time than its silence would,
    /// and while none of its replicas has answered either there is nothing to elect a leader for.
    /// </summary>
    private bool IsMasterStarting() => monitor.Master.Link.LastOkReplyAt is null
        && (monitor.Now - monitor.StartedAt < monitor.Timings.FirstContactMs || monitor.Replicas.TrueForAll(replica => replica.Link.LastOkReplyAt is null));

    /// <summary>The master answers nobody because of a script, and is told to end it: it will be back in a moment, or cannot be helped.</summary>
    private bool IsScriptBeingKilled() => monitor.Master is { Link.IsInScript: true } master
        && monitor.Now - (master.ScriptKillSentAt ?? master.DownSince) < monitor.Timings.ScriptKillGraceMs;

    /// <summary>Too few voters are alive: an election would only burn epochs.</summary>
    private bool CanWin() => monitor.Voters.Includes(monitor.Identity.Id) && monitor.LiveVotingPeers + 1 >= monitor.NeededVotes;

    /// <summary>
    /// With a quorum, a master that refuses connections is down before its lease is over. Voters agree that it is down when their
    /// promises have ended, so an election that starts before a majority agrees would only burn an epoch.
    /// </summary>
    private bool MayOthersBeBound() => monitor.MasterEpoch.Number > 0
        && monitor.Master.Link.IsRefusedAfterLoss
        && monitor.Now - monitor.Master.DownSince < monitor.Timings.LeaseMaxMs
        && monitor.Peers.Count(peer => peer.IsVoter && peer.SeesMasterDown) + 1 < monitor.NeededVotes;

    private bool IsWaitingForReplica() => monitor.Now < _replicasNotBefore && !ReplicaSelection.IsAnyEligible(monitor);

    private int Rank() => monitor.Peers.Count(peer => peer.IsVoter && !peer.IsDown
        && string.CompareOrdinal(peer.Id, monitor.Identity.Id) < 0);
}
