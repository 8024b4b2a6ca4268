using AkkaKv.Protocol;

namespace AkkaKv.Sentinel;

/// <summary>
/// A master's own side of its lease: asks the sentinels in time, counts what they grant, and knows until when a majority stands behind it. Two majorities have a
/// sentinel in common, and that one promises itself to one node at a time; so two masters never hold a lease at the same time.
/// </summary>
/// <remarks>
/// A grant counts from when it was asked for, which is before the sentinel gave it, and for a tenth less than the sentinel promised: so it is over here first, as long
/// as no clock runs wrong by more than 5 %. Times are monotonic milliseconds of the master.
/// </remarks>
/// <param name="masterName">The name under which the sentinels watch the master.</param>
/// <param name="runId">The process.</param>
/// <param name="term">Counts how often it became a master. Each time is a lease of its own: what was granted before is void.</param>
/// <param name="address">Where the master is reached.</param>
/// <param name="now">Since when it is the master.</param>
/// <param name="epoch">With a quorum: a number that no master before has had, as far as this node knows. 0: there is no quorum.</param>
public sealed class WriteLease(string masterName, string runId, int term, HostPort address, long now, long epoch = 0)
{
    /// <summary>How long writes wait for a lost lease before they are refused.</summary>
    public const long PatienceMs = 1_000;

    /// <summary>How long they wait for the first one: sentinels that start at the same time have to meet first.</summary>
    public const long FirstPatienceMs = 5_000;

    private const long RetryMs = 100;

    private readonly Dictionary<string, (long Until, int Needed, bool IsEstablished, long SlotMap, long AskedAt)> _grants = new(StringComparer.Ordinal);
    private long _askAt = now;
    private long? _confirmedFrom;

    /// <summary>See <see cref="LeaseRequest.IsDirect"/>.</summary>
    public bool IsDirect { get; set; }

    /// <summary>Until when writes may be executed; in the past when they may not.</summary>
    public long HeldUntil { get; private set; } = long.MinValue;

    /// <summary>
    /// From when on writes are refused that are not covered; before, they wait. Never before the sentinels were asked in vain: a process that stood still asks first.
    /// </summary>
    public long RefusesFrom { get; private set; } = long.MaxValue;

    /// <summary>The number of this master among those of the shard, while it has a lease; see <see cref="MasterEpoch"/>. 0: there is no quorum.</summary>
    public long Epoch { get; private set; } = epoch;

    /// <summary>
    /// The master must know this version of the slot map, or a newer one. A map that a majority has accepted is named by every majority that has promised anything since; one that only a few
    /// have accepted may come to nothing, and then their next promises name it no longer.
    /// </summary>
    public long SlotMap { get; private set; }

    /// <summary>See <see cref="LeaseRequest.Establishes"/>.</summary>
    public bool Establishes { get; set; }

    /// <summary>Whether a sentinel knows that the shard has answered clients by a quorum. When a majority has written that down, there is always one that does.</summary>
    public bool IsEstablishedSomewhere(long now) => CountEstablished(now) > 0;

    /// <summary>Whether a majority of the sentinels has written that down.</summary>
    public bool IsEstablished(long now) => _grants.Count > 0 && CountEstablished(now) >= _grants.Values.Max(grant => grant.Needed);

    /// <summary>How many sentinels stand behind this master.</summary>
    public int CountGrants(long now) => _grants.Values.Count(grant => grant.Until > now);

    /// <summary>When <see cref="Ask"/> is due.</summary>
    public long NextDeadline => _askAt;

    /// <summary>A sentinel was found: it shall be asked at once.</summary>
    public void AskSoon(long now) => _askAt = now;

    /// <summary>The node is a master no longer: what to tell all sentinels, so that its successor need not wait.</summary>
    public LeaseReturned Return() => new(masterName, runId, term);

    /// <summary>What to ask a sentinel when the process is about to end.</summary>
    public HandoverRequest HandOver() => new(masterName, runId, term);

    /// <summary>What to ask all sentinels now; null while nothing is due.</summary>
    public LeaseRequest? Ask(long now)
    {
        if (now < _askAt)
            return null;
        if (now >= HeldUntil && RefusesFrom == long.MaxValue)
            RefusesFrom = now + (HeldUntil == long.MinValue ? FirstPatienceMs : PatienceMs);

        // Counted from now, renewals as frequent as retries would drift off the beat.
        _askAt = now < HeldUntil ? Beat.After(now, RetryMs) : now + RetryMs;
        return new LeaseRequest(masterName, runId, term, now, address, IsDirect) { Epoch = Epoch, Establishes = Establishes };
    }

    /// <summary>A sentinel has answered.</summary>
    public void OnGrant(LeaseGrant grant, long now)
    {
        if (grant.RunId != runId || grant.Term != term)
            return;
        if (grant.LengthMs == 0)
        {
            Overbid(grant.Epoch, now);
            return;
        }

        if (Epoch > 0 && grant.Epoch != Epoch)
            return;
        var until = grant.AskedAt + grant.LengthMs - (grant.LengthMs / 10);
        if (_grants.TryGetValue(grant.SentinelId, out var known) && known.Until >= until)
            return;
        _grants[grant.SentinelId] = (until, grant.Needed, grant.IsEstablished, grant.SlotMap, grant.AskedAt);
        SlotMap = _grants.Values.Where(promise => promise.Until > now).Select(promise => promise.SlotMap).DefaultIfEmpty(0).Max();
        var end = MajoritysEnd(now);
        if (SlotMap > 0 && now >= HeldUntil && end > now)
        {
            // Until now another master may have held the lease, and have changed the slot map after some of these promises were given. So a majority has to promise itself once more.
            if (_confirmedFrom is null)
            {
                _confirmedFrom = _askAt = now + 1;
                return;
            }

            end = MajoritysEnd(now, _confirmedFrom.Value);
        }

        if (end <= now)
            return;
        (HeldUntil, _confirmedFrom) = (end, null);
        RefusesFrom = long.MaxValue;
        _askAt = Math.Max(_askAt, Math.Min(Beat.After(grant.AskedAt, Math.Max(1, grant.LengthMs / 4)), HeldUntil));
    }

    /// <summary>Another master has had this epoch, or a later one. While a majority stands behind this one nevertheless, that other had none.</summary>
    private void Overbid(long taken, long now)
    {
        if (Epoch == 0 || taken < Epoch || now < HeldUntil)
            return;
        Epoch = taken + 1;
        // Nothing is committed in the new epoch yet; to claim so would undo a loss that a user has just accepted.
        Establishes = false;
        _grants.Clear();
        _askAt = now;
    }

    private int CountEstablished(long now) => _grants.Values.Count(grant => grant.IsEstablished && grant.Until > now);

    /// <summary>The moment at which fewer than a majority of the promises are left.</summary>
    private long MajoritysEnd(long now, long askedFrom = long.MinValue)
    {
        var alive = _grants.Values.Where(grant => grant.Until > now && grant.AskedAt >= askedFrom).ToList();
        if (alive.Count == 0)
            return HeldUntil;
        // Whoever knows of more voters is right about them.
        var needed = alive.Max(grant => grant.Needed);
        if (needed == 0)
            return Epoch == 0 ? long.MaxValue : HeldUntil;
        return alive.Count < needed ? HeldUntil : alive.Select(grant => grant.Until).OrderDescending().ElementAt(needed - 1);
    }
}
