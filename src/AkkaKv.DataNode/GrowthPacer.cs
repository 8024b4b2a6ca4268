using AkkaKv.Slots;

namespace AkkaKv.DataNode;

/// <summary>Slows the growth of a filling shard while the sentinels offer to make room, so that slots move away before a write is refused or evicts.</summary>
/// <remarks>
/// The memory of the keys may rise to a ceiling, which approaches <see cref="ShardThresholds.Full"/> ever more slowly. Only growth counts, so a workload that
/// deletes as much as it adds is not slowed. The ceiling never stands still: if no room comes, the shard ends as full as it would have without an offer.
/// </remarks>
internal sealed class GrowthPacer
{
    /// <summary>An offer is repeated with every load report, and outlasts a few lost ones and a failover.</summary>
    private const long OfferLastsMs = 8_000;

    /// <summary>The time in which the cluster forms a shard and begins a move.</summary>
    private const double SplitMs = 20_000;

    /// <summary>A cautious rate for that move, per byte of the whole shard.</summary>
    private const double MovedBytesPerMs = 50_000;

    /// <summary>The ceiling rises as if at least this fraction of the limit were left.</summary>
    private const double LeftMin = 0.02;

    /// <summary>The fraction of the remaining room that a burst may take at once.</summary>
    private const double Burst = 0.25;

    /// <summary>After a large write has passed the ceiling, the other writers wait no longer than this.</summary>
    private const long WaitMaxMs = 1_000;

    /// <summary>The time after which the limit that the shard's machines report allows for moved keys.</summary>
    private const long MoveLagMs = 2_000;

    private long _offeredUntil = long.MinValue;
    private long _tickedAt;
    private long _hadRoomAt;
    private double? _ceiling;
    private long _limitBytes;
    private long _movedUntil = long.MinValue;
    private double _bytesPerMs = double.PositiveInfinity;
    private double _roundsWaitUntil;

    /// <summary>Whether there is an offer, and the keys have not reached the limit.</summary>
    public bool IsOn => _ceiling is not null;

    /// <summary>The growth that the time between the last two ticks allows.</summary>
    public double StepBytes { get; private set; }

    /// <summary>Takes a sentinel's offer.</summary>
    public void OnOffer(long now) => _offeredUntil = now + OfferLastsMs;

    /// <summary>Whether the last offer still stands.</summary>
    public bool HasOffer(long now) => now < _offeredUntil;

    /// <summary>Notes keys that a slot move has brought, or with a negative size taken away. They change nothing for the shard's clients.</summary>
    public void OnMoved(long bytes, long now)
    {
        _ceiling += bytes;
        _limitBytes += bytes;
        _movedUntil = now + MoveLagMs;
    }

    /// <summary>Notes the growth by rounds that other shards coordinate.</summary>
    public void OnRoundGrowth(long bytes, long now) => _roundsWaitUntil = Math.Min(now + WaitMaxMs, Math.Max(now, _roundsWaitUntil) + (bytes / _bytesPerMs));

    /// <summary>Whether such rounds must wait. The shard's own writers take all room at once, so rounds may pass the ceiling as fast as it rises.</summary>
    public bool DefersRounds(long usedBytes, long now) => now < _roundsWaitUntil && CountRoom(usedBytes) <= 0;

    /// <summary>The bytes by which the keys may grow now.</summary>
    public long CountRoom(long usedBytes) => _ceiling is { } ceiling ? (long)ceiling - usedBytes : long.MaxValue;

    /// <summary>Raises the ceiling; call several times a second.</summary>
    /// <param name="usedBytes">The memory of the keys.</param>
    /// <param name="limitBytes">What <c>maxmemory</c> leaves for them; 0 or less if there is no limit, or nothing is left.</param>
    /// <param name="now">The current time in milliseconds.</param>
    public void Tick(long usedBytes, long limitBytes, long now)
    {
        (var elapsedMs, _tickedAt) = (now - _tickedAt, now);
        _limitBytes = limitBytes = now < _movedUntil ? _limitBytes : limitBytes;
        if (!HasOffer(now) || usedBytes >= limitBytes)
        {
            (_ceiling, _hadRoomAt) = (null, now);
            return;
        }

        var left = Math.Max((ShardThresholds.Full * limitBytes) - usedBytes, LeftMin * limitBytes);
        _bytesPerMs = left / (SplitMs + (usedBytes / MovedBytesPerMs));
        var step = StepBytes = _bytesPerMs * elapsedMs;
        var ceiling = Math.Min((_ceiling ?? usedBytes) + step, usedBytes + (Burst * left));

        // A little beyond the threshold, so that the sentinels soon see the need.
        ceiling = Math.Max(ceiling, (ShardThresholds.Filling + LeftMin) * limitBytes);
        if (ceiling <= usedBytes && now - _hadRoomAt >= WaitMaxMs)
        {
            ceiling = usedBytes + Math.Max(1, step);
        }

        _hadRoomAt = ceiling > usedBytes ? now : _hadRoomAt;
        _ceiling = ceiling;
    }
}
