namespace AkkaKv.Sentinel;

/// <summary>
/// Decides when this sentinel becomes a candidate. Redis waits a random second to avoid split votes. Here the live voters are ranked by id: the smallest starts
/// at once, each next one a stagger interval later, and none while another leads. A lost election is retried with a short, growing back-off.
/// </summary>
internal sealed class ElectionSchedule(MonitorState monitor, VoterState votes)
{
    private long? _candidateAt;
    private long _notBefore;
    private long _replicasNotBefore;
    private readonly FailoverBackOff _futile = new(monitor);
    private (long Epoch, long Until) _redisLeader;

    /// <summary>The next time at which <see cref="IsDue"/> may change without an input.</summary>
    public long NextDeadline => _candidateAt ?? (monitor.Master.IsObjectivelyDown && _notBefore > monitor.Now ? _notBefore : long.MaxValue);

    /// <summary>Whether to start an election now. Call only while the master is objectively down and this sentinel runs no failover.</summary>
    public bool IsDue()
    {
        // The back-off starts when the current leader's attempt has ended, however long that takes.
        if (ActiveLeader() is not null)
        {
            _notBefore = Math.Max(_notBefore, monitor.Now + _futile.PauseMs);
        }

        if (_futile.HaveConditionsImproved() && _notBefore > monitor.Now + monitor.Timings.ElectionTimeoutMs)
        {
            (_notBefore, _candidateAt) = (monitor.Now + monitor.Timings.ElectionTimeoutMs, null);
        }

        if (!CanWin() || MayPeersHaveLeaseGrants() || ActiveLeader() is not null || IsAnotherCandidate() || !votes.MayVote || IsWaitingForReplica()
            || IsRedisLeaderAtWork() || IsMasterStarting() || IsScriptBeingKilled())
        {
            _candidateAt = null;
            return false;
        }
        _candidateAt ??= Math.Max(monitor.Now, _notBefore) + Rank() * monitor.Timings.ElectionStaggerMs;
        return monitor.Now >= _candidateAt;
    }

    /// <summary>The elected peer that has recently reported leading a failover; null if there is none.</summary>
    public PeerSentinel? ActiveLeader() => monitor.Peers.Find(peer => !peer.IsDown
        && peer.Hello is { Phase: FailoverPhase.Leading }
        && monitor.Now - peer.HelloAt <= Math.Max(5 * PeerTracker.LeadingHelloPeriodMs, monitor.HelloPeriodMs));

    /// <summary>Clears the election back-off, because the master is not objectively down or has been replaced.</summary>
    public void Reset()
    {
        _candidateAt = null;
        _notBefore = 0;
        _replicasNotBefore = 0;
        _futile.Reset();
    }

    /// <summary>
    /// Gives the candidate that got this sentinel's vote time to act. A Redis Sentinel takes longer, and reports no progress until its replica is promoted.
    /// </summary>
    public void VotedForOther(string candidate)
    {
        _candidateAt = null;
        _futile.Count();
        _notBefore = Math.Max(_notBefore, monitor.Now + Math.Max(monitor.Timings.ElectionTimeoutMs, _futile.PauseMs));
        if (!ReplicaSelection.IsAnyEligible(monitor))
        {
            _replicasNotBefore = monitor.Now + _futile.CountNoReplica();
        }

        if (monitor.Voters.IsRedisSentinel(candidate))
        {
            LostTo(monitor.LeaderEpoch);
        }
    }

    /// <summary>
    /// Records that another sentinel has won the election in the given epoch. The winner is given time, because it reports no progress until it has promoted a
    /// replica.
    /// </summary>
    public void LostTo(long epoch) =>
        _redisLeader = (epoch, monitor.Now + Math.Min(monitor.Timings.RedisLeaderTimeoutMs, monitor.Settings.FailoverTimeoutMs));

    /// <summary>Records that this sentinel's candidacy, or the failover after it, has failed.</summary>
    public void Failed(bool forWantOfReplica)
    {
        _candidateAt = null;
        _futile.Count();
        _notBefore = monitor.Now + _futile.PauseMs + monitor.Jitter(monitor.Timings.ElectionStaggerMs);
        if (forWantOfReplica)
        {
            _replicasNotBefore = monitor.Now + _futile.CountNoReplica();
        }
    }

    /// <summary>Whether another sentinel is asking for votes. That candidate is given half of the election timeout.</summary>
    private bool IsAnotherCandidate() => monitor.Peers.Exists(peer => peer.IsVoter && !peer.IsDown
        && monitor.Now - peer.CandidacyHeardAt < monitor.Timings.ElectionTimeoutMs / 2);

    /// <summary>
    /// Whether a sentinel that is reached only over RESP has received this sentinel's vote or defeated it in an election, and has not announced a new master
    /// yet.
    /// </summary>
    private bool IsRedisLeaderAtWork() => monitor.Now < _redisLeader.Until && monitor.ConfigEpoch < _redisLeader.Epoch;

    /// <summary>
    /// Sentinels and nodes that are started together come up one by one. A master that has not answered since this sentinel started gets extra time, and no
    /// election is useful until one of its replicas has answered.
    /// </summary>
    private bool IsMasterStarting() => monitor.Master.Link.LastOkReplyAt is null
        && (monitor.Now - monitor.StartedAt < monitor.Timings.FirstContactMs || monitor.Replicas.TrueForAll(replica => replica.Link.LastOkReplyAt is null));

    /// <summary>Whether the master is blocked by a script and is being sent SCRIPT KILL. It either recovers within the grace time or is replaced.</summary>
    private bool IsScriptBeingKilled() => monitor.Master is { Link.IsInScript: true } master
        && monitor.Now - (master.ScriptKillSentAt ?? master.DownSince) < monitor.Timings.ScriptKillGraceMs;

    /// <summary>Whether enough voters are alive. Otherwise an election would only waste epochs.</summary>
    private bool CanWin() => monitor.Voters.Includes(monitor.Identity.Id) && monitor.LiveVotingPeers + 1 >= monitor.NeededVotes;

    /// <summary>
    /// With a quorum, a master that refuses connections is down before its lease expires. Voters agree that it is down only when their lease grants have
    /// expired, so an earlier election would only waste an epoch.
    /// </summary>
    private bool MayPeersHaveLeaseGrants() => monitor.MasterEpoch.Number > 0
        && monitor.Master.Link.IsRefusedAfterLoss
        && monitor.Now - monitor.Master.DownSince < monitor.Timings.LeaseMaxMs
        && monitor.Peers.Count(peer => peer.IsVoter && peer.SeesMasterDown) + 1 < monitor.NeededVotes;

    private bool IsWaitingForReplica() => monitor.Now < _replicasNotBefore && !ReplicaSelection.IsAnyEligible(monitor);

    private int Rank() => monitor.Peers.Count(peer => peer.IsVoter && !peer.IsDown
        && string.CompareOrdinal(peer.Id, monitor.Identity.Id) < 0);
}
