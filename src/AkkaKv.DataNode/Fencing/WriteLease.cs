using AkkaKv.Cluster;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.Fencing;

/// <summary>
/// A master's side of its lease: renews it in time, counts the sentinels' grants, and knows until when a majority's grants are valid. Any two majorities share
/// a sentinel, which grants to one node at a time, so two masters never hold a lease at once.
/// </summary>
/// <remarks>
/// The master measures each lease grant from the time it sent the request, and shortens it by 10 %. The grant therefore expires on the master before it does on
/// the sentinel, as long as no clock runs more than 5 % fast or slow. All times are milliseconds of the master's monotonic clock.
/// </remarks>
/// <param name="masterName">The name under which the sentinels watch the master.</param>
/// <param name="runId">The run id of the master's process.</param>
/// <param name="term">
/// The number of times that this process has become a master. Each such term has its own lease, and grants for earlier terms are invalid.
/// </param>
/// <param name="address">The master's address.</param>
/// <param name="now">When the node became the master.</param>
/// <param name="epoch">
/// The master epoch to request: a number that no earlier master of the shard has had, as far as this node knows. It is 0 if the shard does not use quorum
/// writes.
/// </param>
public sealed class WriteLease(string masterName, string runId, int term, HostPort address, long now, long epoch = 0)
{
    /// <summary>How long a master that has lost its lease delays writes, in the hope of regaining it, before it refuses them.</summary>
    public const long WriteWaitMs = 1_000;

    /// <summary>How long writes wait for the first lease. Sentinels that start at the same time must find each other first.</summary>
    public const long FirstWriteWaitMs = 5_000;

    private const long RetryMs = 100;

    private readonly Dictionary<string, (long Until, int Needed, bool IsEstablished, long SlotMap, long AskedAt)> _grants = new(StringComparer.Ordinal);
    private long _askAt = now;
    private long? _confirmedFrom;
    private long _generation;

    /// <summary>Whether no proxy or NAT is between the sentinels and the master; see <see cref="LeaseRequest.IsDirect"/>.</summary>
    public bool IsDirect { get; set; }

    /// <summary>The time until which the lease allows writes; in the past while the master has no lease.</summary>
    public long HeldUntil { get; private set; } = long.MinValue;

    /// <summary>
    /// The time from which a master without a lease refuses writes instead of delaying them. The countdown starts only when a lease request is sent, so a
    /// process that resumes after a pause asks for the lease before it refuses any write.
    /// </summary>
    public long RefusesFrom { get; private set; } = long.MaxValue;

    /// <summary>The epoch under which this master holds its lease; see <c>MasterEpoch</c>. It is 0 if the shard does not use quorum writes.</summary>
    public long Epoch { get; private set; } = epoch;

    /// <summary>
    /// The minimum slot map version that the master must know before it may serve, as reported in the grants with which its lease began. The minimum can drop
    /// again if only a minority accepted a map that was then abandoned.
    /// </summary>
    /// <remarks>
    /// Renewals never raise it. Slots leave a shard only by a move of its serving master, so the holder of an unbroken lease knows every such move: its
    /// predecessors' moves are in the map with which it began, and the later ones are its own.
    /// </remarks>
    public long SlotMap { get; private set; }

    /// <summary>Whether a grant of this term has had <see cref="LeaseGrant.IsPaired"/>.</summary>
    public bool IsPaired { get; private set; }

    /// <summary>
    /// Whether lease requests ask the sentinels to record that the shard's quorum holds acknowledged writes; see <see cref="LeaseRequest.Establishes"/>.
    /// </summary>
    public bool Establishes { get; set; }

    /// <summary>
    /// Whether any sentinel that currently grants the write lease has recorded that the shard's quorum has acknowledged writes. Once a majority of the
    /// sentinels has persisted that fact, every majority that grants a lease includes one of them.
    /// </summary>
    public bool IsEstablishedSomewhere(long now) => CountEstablished(now) > 0;

    /// <summary>Whether a majority of the sentinels has persisted that the shard's quorum has started to acknowledge writes.</summary>
    public bool IsEstablished(long now) => _grants.Count > 0 && CountEstablished(now) >= _grants.Values.Max(grant => grant.Needed);

    /// <summary>The number of sentinels whose lease grant to this master has not expired.</summary>
    public int CountGrants(long now) => _grants.Values.Count(grant => grant.Until > now);

    /// <summary>The time at which <see cref="Ask"/> should next be called to send a lease request.</summary>
    public long NextDeadline => _askAt;

    /// <summary>Makes the next lease request due at once, because a new sentinel was found.</summary>
    public void AskSoon(long now) => _askAt = now;

    /// <summary>The message that returns the lease when the node stops being master, so that its successor need not wait.</summary>
    public LeaseReturned Return() => new(masterName, runId, term);

    /// <summary>The handover request to send when the process is about to stop.</summary>
    public HandoverRequest HandOver() => new(masterName, runId, term);

    /// <summary>The lease request to send to all sentinels now; null if none is due.</summary>
    public LeaseRequest? Ask(long now)
    {
        if (now < _askAt)
        {
            return null;
        }

        if (now >= HeldUntil && RefusesFrom == long.MaxValue)
        {
            RefusesFrom = now + (HeldUntil == long.MinValue ? FirstWriteWaitMs : WriteWaitMs);
        }

        // Align lease renewals to the shared timer period. If the next request were simply scheduled relative to now, renewals would drift off that period
        // whenever the renewal interval equals the retry interval.
        _askAt = now < HeldUntil ? PeriodicWorkAligner.After(now, RetryMs) : now + RetryMs;
        return new LeaseRequest(masterName, runId, term, now, address, IsDirect) { Epoch = Epoch, Establishes = Establishes };
    }

    /// <summary>Records a sentinel's answer to a lease request.</summary>
    public void OnGrant(LeaseGrant grant, long now)
    {
        if (grant.RunId != runId || grant.Term != term || grant.Generation < _generation)
        {
            return;
        }

        IsPaired |= grant.IsPaired;
        if (grant.Generation > _generation)
        {
            _generation = grant.Generation;
            _grants.Clear();
        }

        if (grant.LengthMs == 0)
        {
            ClaimHigherEpoch(grant.Epoch, now);
            return;
        }

        if (Epoch > 0 && grant.Epoch != Epoch)
        {
            return;
        }

        var until = grant.AskedAt + grant.LengthMs - (grant.LengthMs / 10);
        if (_grants.TryGetValue(grant.SentinelId, out var known) && known.Until >= until)
        {
            return;
        }

        _grants[grant.SentinelId] = (until, grant.Needed, grant.IsEstablished, grant.SlotMap, grant.AskedAt);
        var slotMap = _grants.Values.Where(promise => promise.Until > now).Select(promise => promise.SlotMap).DefaultIfEmpty(0).Max();
        var end = MajorityExpiry(now);
        if (slotMap > 0 && now >= HeldUntil && end > now)
        {
            // A majority has just granted the lease, but another master may have held it until now and changed the slot map, so some grants may report an
            // outdated map version. Ask again, and use the lease only after a majority has granted it a second time.
            if (_confirmedFrom is null)
            {
                _confirmedFrom = _askAt = now + 1;
                return;
            }

            end = MajorityExpiry(now, _confirmedFrom.Value);
        }

        if (end <= now)
        {
            return;
        }

        SlotMap = now < HeldUntil ? Math.Min(SlotMap, slotMap) : slotMap;
        (HeldUntil, _confirmedFrom) = (end, null);
        RefusesFrom = long.MaxValue;
        _askAt = Math.Max(_askAt, Math.Min(PeriodicWorkAligner.After(grant.AskedAt, Math.Max(1, grant.LengthMs / 4)), HeldUntil));
    }

    /// <summary>
    /// Makes this master ask the sentinels for a higher epoch, because another master has already used its epoch or a later one. Does nothing while this master
    /// holds the lease, since the other master then cannot have had a majority.
    /// </summary>
    private void ClaimHigherEpoch(long taken, long now)
    {
        if (Epoch == 0 || taken < Epoch || now < HeldUntil)
        {
            return;
        }

        Epoch = taken + 1;
        // Stop telling the sentinels that the quorum holds acknowledged writes, because no write has been committed in the new epoch yet. If an operator has
        // just accepted a data loss, repeating that claim would undo the decision.
        Establishes = false;
        _grants.Clear();
        _askAt = now;
    }

    private int CountEstablished(long now) => _grants.Values.Count(grant => grant.IsEstablished && grant.Until > now);

    /// <summary>The time at which the lease expires, which is when fewer than a majority of the sentinels' grants are still valid.</summary>
    private long MajorityExpiry(long now, long askedFrom = long.MinValue)
    {
        var alive = _grants.Values.Where(grant => grant.Until > now && grant.AskedAt >= askedFrom).ToList();
        if (alive.Count == 0)
        {
            return HeldUntil;
        }

        // If sentinels disagree on the number of voters, use the largest.
        var needed = alive.Max(grant => grant.Needed);
        if (needed == 0)
        {
            return Epoch == 0 ? long.MaxValue : HeldUntil;
        }

        return alive.Count < needed ? HeldUntil : alive.Select(grant => grant.Until).OrderDescending().ElementAt(needed - 1);
    }
}
