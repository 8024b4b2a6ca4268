namespace AkkaKv.Engine.CrossShard;

/// <summary>Gives a round one time: the moment at which it got its last lock. Each shard gets that moment as its own clock would name it.</summary>
/// <remarks>
/// A shard's clock counts as equal to the coordinator's if the time of its lock lies between the request and the answer. Otherwise it is ahead or behind by
/// at least the difference.
/// </remarks>
internal sealed class RoundClock
{
    private readonly Dictionary<string, long> _leadsMs = [];
    private long _lastLockMs;

    /// <summary>The round's time on the coordinator's clock; null before <see cref="Stop"/>.</summary>
    public long? NowMs { get; private set; }

    /// <summary>Notes when a shard has locked its keys by its own clock, and when it was asked and has answered by the coordinator's.</summary>
    public void Observe(string shard, long lockedAtMs, long askedAtMs, long answeredAtMs)
    {
        long hereMs = Math.Clamp(lockedAtMs, Math.Min(askedAtMs, answeredAtMs), answeredAtMs);
        if (_leadsMs.TryAdd(shard, lockedAtMs - hereMs))
        {
            _lastLockMs = Math.Max(_lastLockMs, hereMs);
        }
    }

    /// <summary>Fixes the time. It stays when a script's round locks further keys, because the replies that the script has had depend on it.</summary>
    public void Stop() => NowMs ??= _lastLockMs;

    /// <summary>How far a shard's clock is ahead of the coordinator's.</summary>
    public long LeadOf(string shard) => _leadsMs.GetValueOrDefault(shard);

    /// <summary>The round's time on a shard's clock; null if either is not known yet.</summary>
    public long? TimeAt(string shard) => _leadsMs.TryGetValue(shard, out long leadMs) ? NowMs + leadMs : null;
}
