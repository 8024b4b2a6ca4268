namespace AkkaKv.Replication;

/// <summary>
/// The backoff before a replica reconnects to its master. It grows with every failure, and much more after wasted full resynchronisations, because each costs
/// the master a scan of all its data. Jitter spreads out replicas that failed together.
/// </summary>
internal sealed class ReconnectBackoff(long firstMs)
{
    /// <summary>A full resynchronisation counts as successful if the stream after it ran for at least this time.</summary>
    private const long SteadyMs = 10_000;

    private const long LongestMs = 10_000;
    private const long UnsupportedMs = 300_000;
    private const int DoublingsMax = 8;

    private const long EarlyFirstMs = 4;
    private const int EarlyMax = 5;

    private long _nextMs = firstMs;
    private int _fullSyncsInVain;
    private bool _isFull;
    private int _early;

    /// <summary>A full resynchronisation begins.</summary>
    public void BeginFullSync()
    {
        _isFull = true;
        _fullSyncsInVain++;
    }

    /// <summary>The master has accepted a partial resynchronisation.</summary>
    public void Continue()
    {
        _isFull = false;
        _fullSyncsInVain = 0;
    }

    /// <summary>The stream has begun, which resets the backoff.</summary>
    public void BeginStream(UpstreamSettings settings) => (_nextMs, _early) = (settings.RetryMinMs, 0);

    /// <summary>The stream has ended.</summary>
    public void EndStream(long flowedMs)
    {
        if (!_isFull || flowedMs >= SteadyMs)
        {
            _fullSyncsInVain = 0;
        }
    }

    /// <summary>The short pause after an attempt that came before a new master had proved that it has every acknowledged write.</summary>
    public long NextSoon(UpstreamSettings settings) =>
        _early < EarlyMax ? EarlyFirstMs << _early++ : Next(settings);

    /// <summary>The pause after a snapshot with a type that does not exist here. Only an operator can change that.</summary>
    public static long AfterUnsupported(UpstreamSettings settings) => UnsupportedMs + (long)(UnsupportedMs * settings.RetrySpread);

    /// <summary>The pause after a failure.</summary>
    public long Next(UpstreamSettings settings)
    {
        var pauseMs = _nextMs;
        _nextMs = Math.Min(_nextMs * 2, settings.RetryMaxMs);
        if (_fullSyncsInVain > 1)
        {
            pauseMs = Math.Min(settings.RetryMaxMs << Math.Min(_fullSyncsInVain - 2, DoublingsMax), Math.Max(LongestMs, settings.RetryMaxMs));
        }

        return pauseMs + (long)(pauseMs * settings.RetrySpread);
    }
}
