namespace AkkaKv.Sentinel.Detection;

/// <summary>
/// A clock that follows the host's clock, but ignores backward jumps and the time during which this process was paused. Timers therefore keep their duration
/// when the host's clock is set back. A pause is not mistaken for other nodes being silent, so freezing this machine for longer than down-after-milliseconds
/// causes no failover.
/// </summary>
/// <param name="now">The current reading of the host's clock, in milliseconds.</param>
internal sealed class PauseExcludingClock(long now)
{
    /// <summary>The shortest delay that counts as a pause. Shorter delays are normal on a busy machine.</summary>
    private const long PauseMinMs = 100;

    private long _last = now;
    private long _expectedAt = now;
    private long _differenceMs;

    /// <summary>Whether the host's clock went backwards at the last reading.</summary>
    public bool WentBack { get; private set; }

    /// <summary>
    /// How long this process was paused before the clock was last read, in milliseconds; 0 if the pause was shorter than <see cref="PauseMinMs"/>.
    /// </summary>
    public long PausedMs { get; private set; }

    /// <summary>By how many milliseconds this clock, which leaves out pauses and backward jumps, is ahead of the host's clock.</summary>
    public long AheadMs => _differenceMs;

    /// <summary>Converts the host's time to this clock's time, which leaves out pauses and backward jumps.</summary>
    public long Read(long now)
    {
        WentBack = now < _last;
        if (WentBack)
        {
            _differenceMs += _last - now;
        }

        PausedMs = now - _expectedAt >= PauseMinMs ? now - _expectedAt : 0;
        _differenceMs -= PausedMs;
        _last = now;
        return now + _differenceMs;
    }

    /// <summary>
    /// Records when this pause-excluding clock should next be read, so that a much later reading is recognised as a pause. Returns that time converted to the
    /// host's clock.
    /// </summary>
    public long Expect(long time)
    {
        _expectedAt = time - _differenceMs;
        return _expectedAt;
    }
}
