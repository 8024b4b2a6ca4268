namespace AkkaKv.Replication;

/// <summary>
/// The backoff before a replica reconnects to its master. It grows with every failure, and much more after wasted full resynchronisations, because each costs
/// the master a scan of all its data. Jitter spreads out replicas that failed together.
/// </summary>
internal sealed class ReconnectBackoff(long firstMs)
{
    /// <summary>For the reconnect backoff, a full resynchronisation counts as successful if replication then ran for at least this long.</summary>
    private const long SteadyMs = 10_000;

    private const long LongestMs = 10_000;
    private const long UnsupportedMs = 300_000;
    private const int DoublingsMax = 8;

    private const long FastRetryFirstMs = 4;
    private const int FastRetriesMax = 5;

    private long _nextMs = firstMs;
    private int _wastedFullSyncs;
    private bool _isFull;
    private int _fastRetries;

    /// <summary>Records that a full resynchronisation has begun.</summary>
    public void BeginFullSync()
    {
        _isFull = true;
        _wastedFullSyncs++;
    }

    /// <summary>Records that the master has accepted a partial resynchronisation.</summary>
    public void Continue()
    {
        _isFull = false;
        _wastedFullSyncs = 0;
    }

    /// <summary>Resets the reconnect backoff, because the replication stream has begun.</summary>
    public void BeginStream(UpstreamSettings settings) => (_nextMs, _fastRetries) = (settings.RetryMinMs, 0);

    /// <summary>Records that the replication stream has ended, and for how long it ran.</summary>
    public void EndStream(long flowedMs)
    {
        if (!_isFull || flowedMs >= SteadyMs)
        {
            _wastedFullSyncs = 0;
        }
    }

    /// <summary>
    /// Returns the short delay before a replica reconnects to a new master that refused it. A new master refuses replicas until it has proved that it has every
    /// acknowledged write.
    /// </summary>
    public long NextFastRetry(UpstreamSettings settings) =>
        _fastRetries < FastRetriesMax ? FastRetryFirstMs << _fastRetries++ : Next(settings);

    /// <summary>The long reconnect delay after a snapshot contained a data type that this server does not support, which only an operator can fix.</summary>
    public static long AfterUnsupported(UpstreamSettings settings) => UnsupportedMs + (long)(UnsupportedMs * settings.RetrySpread);

    /// <summary>The delay before the replica reconnects after a failure.</summary>
    public long Next(UpstreamSettings settings)
    {
        var pauseMs = _nextMs;
        _nextMs = Math.Min(_nextMs * 2, settings.RetryMaxMs);
        if (_wastedFullSyncs > 1)
        {
            pauseMs = Math.Min(settings.RetryMaxMs << Math.Min(_wastedFullSyncs - 2, DoublingsMax), Math.Max(LongestMs, settings.RetryMaxMs));
        }

        return pauseMs + (long)(pauseMs * settings.RetrySpread);
    }
}
