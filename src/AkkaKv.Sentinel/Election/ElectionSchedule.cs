using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.Peers;

namespace AkkaKv.Sentinel.Election;

/// <summary>
/// Decides when this sentinel stands for election as failover leader. To avoid split votes, live voters take turns in order of id, a fixed delay apart, where
/// Redis Sentinel waits a random time of up to a second. No sentinel stands while another leads a failover. A lost election is retried with a short, growing
/// back-off.
/// </summary>
internal sealed class ElectionSchedule(MasterMonitorState monitor, VoterState votes)
{
    private long? _candidateAt;
    private long _notBefore;
    private long _replicasNotBefore;
    private readonly FailoverBackOff _backOff = new(monitor);
    private (long Epoch, long Until) _redisLeader;

    /// <summary>The election timeout, and the delay between successive sentinels becoming candidates. Both grow while elections keep being lost.</summary>
    public ElectionPacing Pacing { get; } = new(monitor);

    /// <summary>The next time at which an election may become due (see <see cref="IsDue"/>) merely because time has passed.</summary>
    public long NextDeadline => _candidateAt ?? (monitor.Master.IsObjectivelyDown && _notBefore > monitor.Now ? _notBefore : long.MaxValue);

    /// <summary>Whether to start an election now. Call only while the master is objectively down and this sentinel runs no failover.</summary>
    public bool IsDue()
    {
        // While another sentinel leads a failover, keep postponing this sentinel's candidacy, so that the back-off starts only when that failover attempt has
        // ended.
        if (ActiveLeader() is not null)
        {
            _notBefore = Math.Max(_notBefore, monitor.Now + _backOff.PauseMs);
        }

        if (_backOff.HaveConditionsImproved() && _notBefore > monitor.Now + monitor.Timings.ElectionTimeoutMs)
        {
            (_notBefore, _candidateAt) = (monitor.Now + monitor.Timings.ElectionTimeoutMs, null);
        }

        // A vote leaves only when it is saved, and its candidate must have time to use it.
        if (monitor.IsSaveLate)
        {
            (_notBefore, _candidateAt) = (Math.Max(_notBefore, monitor.Now + monitor.Timings.ElectionTimeoutMs), null);
        }

        if (!CanWin() || MayPeersHaveLeaseGrants() || ActiveLeader() is not null || IsAnotherCandidate() || !votes.MayVote || IsWaitingForReplica()
            || MayRedisLeaderBeFailingOver() || IsMasterStarting() || IsScriptBeingKilled())
        {
            _candidateAt = null;
            return false;
        }
        _candidateAt ??= Math.Max(monitor.Now, _notBefore) + Rank() * Pacing.StaggerMs;
        return monitor.Now >= _candidateAt;
    }

    /// <summary>The elected peer that has recently reported leading a failover; null if there is none.</summary>
    public PeerSentinel? ActiveLeader() => monitor.Peers.Find(IsActiveLeader);

    /// <summary>
    /// Whether a peer leads a failover that would replace the current master. The failover that promoted that master does not count, although its leader
    /// stays active until it has reconfigured the replicas.
    /// </summary>
    public bool IsMasterBeingReplacedByPeer() => monitor.Peers.Exists(peer => IsActiveLeader(peer) && peer.Hello!.FailoverEpoch > monitor.ConfigEpoch);

    /// <summary>Clears the election back-off, because the master is not objectively down or has been replaced.</summary>
    public void Reset()
    {
        _candidateAt = null;
        _notBefore = 0;
        _replicasNotBefore = 0;
        _backOff.Reset();
        Pacing.ResetIfStale();
    }

    /// <summary>
    /// Postpones this sentinel's own candidacy after it has voted for another sentinel. If that candidate is a Redis Sentinel the wait is longer, because it
    /// reports no progress until it has promoted a replica.
    /// </summary>
    public void VotedForOther(string candidate)
    {
        _candidateAt = null;
        _backOff.Count();
        _notBefore = Math.Max(_notBefore, monitor.Now + Math.Max(monitor.Timings.ElectionTimeoutMs, _backOff.PauseMs));
        if (!ReplicaSelection.IsAnyEligible(monitor))
        {
            _replicasNotBefore = monitor.Now + _backOff.CountNoReplica();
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
        _backOff.Count();
        _notBefore = monitor.Now + _backOff.PauseMs + monitor.Jitter(monitor.Timings.ElectionStaggerMs);
        if (forWantOfReplica)
        {
            _replicasNotBefore = monitor.Now + _backOff.CountNoReplica();
        }
    }

    private bool IsActiveLeader(PeerSentinel peer) => !peer.IsDown
        && peer.Hello is { Phase: FailoverPhase.Leading }
        && monitor.Now - peer.HelloAt <= Math.Max(5 * PeerTracker.LeadingHelloPeriodMs, monitor.HelloPeriodMs);

    /// <summary>
    /// Whether another sentinel has asked for votes within the last half of the election timeout. This sentinel gives such a candidate that long to win.
    /// </summary>
    private bool IsAnotherCandidate() => monitor.Peers.Exists(peer => peer.IsVoter && !peer.IsDown
        && monitor.Now - peer.CandidacyHeardAt < monitor.Timings.ElectionTimeoutMs / 2);

    /// <summary>
    /// Whether a peer that is reached only over RESP, such as a Redis Sentinel, may still be running a failover: it got this sentinel's vote or beat it in an
    /// election, and has not announced a new master yet.
    /// </summary>
    private bool MayRedisLeaderBeFailingOver() => monitor.Now < _redisLeader.Until && monitor.ConfigEpoch < _redisLeader.Epoch;

    /// <summary>
    /// Whether the master may still be starting up, as happens when sentinels and data nodes are started together. If it has not answered since this sentinel
    /// started, the election waits for a grace period, and also until one of its replicas has answered.
    /// </summary>
    private bool IsMasterStarting() => monitor.Master.Link.LastOkReplyAt is null
        && (monitor is { AwaitsFirstContact: true, HasTakenOver: false } || monitor.Replicas.TrueForAll(replica => replica.Link.LastOkReplyAt is null));

    /// <summary>Whether the master is blocked by a script and is being sent SCRIPT KILL. It either recovers within the grace time or is replaced.</summary>
    private bool IsScriptBeingKilled() => monitor.Master is { Link.IsInScript: true } master
        && monitor.Now - (master.ScriptKillSentAt ?? master.DownSince) < monitor.Timings.ScriptKillGraceMs;

    /// <summary>Whether enough voters are alive. Otherwise an election would only waste epochs.</summary>
    private bool CanWin() => monitor.Voters.Includes(monitor.Identity.Id) && monitor.LiveVotingPeers + 1 >= monitor.NeededVotes;

    /// <summary>
    /// Whether the election should wait because other voters' lease grants to the master may still be valid. In a shard with a quorum, this sentinel sees a
    /// master that refuses connections as down before its lease expires. The other voters agree only once their grants have expired, so an earlier election
    /// would only waste an epoch.
    /// </summary>
    private bool MayPeersHaveLeaseGrants() => monitor.MasterEpoch.Number > 0
        && monitor.Master.Link.IsRefusedAfterLoss
        && monitor.Now - monitor.Master.DownSince < monitor.Timings.LeaseMaxMs
        && monitor.Peers.Count(peer => peer.IsVoter && peer.SeesMasterDown) + 1 < monitor.NeededVotes;

    private bool IsWaitingForReplica() => monitor.Now < _replicasNotBefore && !ReplicaSelection.IsAnyEligible(monitor);

    private int Rank() => monitor.Peers.Count(peer => peer.IsVoter && !peer.IsDown
        && string.CompareOrdinal(peer.Id, monitor.Identity.Id) < 0);
}
