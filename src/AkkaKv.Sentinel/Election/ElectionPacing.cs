namespace AkkaKv.Sentinel.Election;

/// <summary>
/// Adapts the timing of elections to slow disks and networks. A vote for another sentinel is fsynced before it is sent. If that takes longer than the
/// configured election timeout, or than the delay between two candidacies, every election would time out or split the vote, however often it is repeated.
/// </summary>
internal sealed class ElectionPacing(MasterMonitorState monitor)
{
    /// <summary>
    /// The upper limit, in milliseconds, to which lost elections can raise the election timeout and the delay between sentinels' candidacies.
    /// </summary>
    private const long GrownMaxMs = 4_000;

    /// <summary>
    /// How long after a lost election the increased election timeout and candidacy delay are kept while the master is up, so that a retried planned failover
    /// benefits from them.
    /// </summary>
    private const long ResetAfterMs = 60_000;

    private long _timeoutMs;
    private long _staggerMs;
    private long _lostAt;

    /// <summary>The delay between the candidacies of consecutive sentinels.</summary>
    public long StaggerMs => Math.Max(monitor.Timings.ElectionStaggerMs, _staggerMs);

    /// <summary>How long a candidate waits for its votes.</summary>
    private long TimeoutMs => Math.Min(Math.Max(monitor.Timings.ElectionTimeoutMs, _timeoutMs), monitor.Settings.FailoverTimeoutMs);

    /// <summary>When a candidate gives up a wait. The timeout counts from the end of its own late save, because the voters' disks may be as slow.</summary>
    /// <param name="since">When the wait began.</param>
    public long DeadlineOf(long since) => Math.Clamp(monitor.SaveLateAt ?? since, since, since + GrownMaxMs) + TimeoutMs;

    /// <summary>
    /// Records an election that this sentinel lost and that no other is known to have won. Its duration is a lower bound of the time that votes take.
    /// </summary>
    /// <param name="durationMs">The time from the candidacy to the loss.</param>
    /// <param name="wasContested">Whether another candidate got votes in the same epoch.</param>
    public void Lost(long durationMs, bool wasContested)
    {
        var grownMs = Math.Min(2 * durationMs, GrownMaxMs);
        _lostAt = monitor.Now;
        _timeoutMs = Math.Max(_timeoutMs, grownMs);
        if (wasContested)
        {
            _staggerMs = Math.Max(_staggerMs, grownMs);
        }
    }

    /// <summary>Returns to the configured timing, unless an election was lost recently. Call it while the master is up.</summary>
    public void ResetIfStale()
    {
        if (monitor.Now - _lostAt >= ResetAfterMs)
        {
            (_timeoutMs, _staggerMs) = (0, 0);
        }
    }
}
