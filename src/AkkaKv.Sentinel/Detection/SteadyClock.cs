namespace AkkaKv.Sentinel;

/// <summary>
/// The host's clock without its steps back, and without the time for which this process stood still. What was to happen in a second happens in a second, however far the clock was set
/// back; and an answer that nobody could read is no silence: a machine that freezes for longer than down-after, with sentinels that are to wait no longer than that, costs no failover.
/// </summary>
/// <param name="now">The host's time.</param>
internal sealed class SteadyClock(long now)
{
    /// <summary>Steps come late by less on any busy machine.</summary>
    private const long StandstillMinMs = 100;

    private long _last = now;
    private long _expectedAt = now;
    private long _differenceMs;

    /// <summary>Whether the last reading was smaller than the one before.</summary>
    public bool WentBack { get; private set; }

    /// <summary>For how long this process stood still before the last reading, in milliseconds; 0 for less than <see cref="StandstillMinMs"/>.</summary>
    public long StoodStillMs { get; private set; }

    /// <summary>By how much the steady time is ahead of the host's, in milliseconds.</summary>
    public long AheadMs => _differenceMs;

    /// <summary>The steady time at the host's time.</summary>
    public long Read(long now)
    {
        WentBack = now < _last;
        if (WentBack)
            _differenceMs += _last - now;
        StoodStillMs = now - _expectedAt >= StandstillMinMs ? now - _expectedAt : 0;
        _differenceMs -= StoodStillMs;
        _last = now;
        return now + _differenceMs;
    }

    /// <summary>The host owes a reading by that steady time. Returns it as the host's time.</summary>
    public long Expect(long time)
    {
        _expectedAt = time - _differenceMs;
        return _expectedAt;
    }
}
