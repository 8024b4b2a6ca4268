namespace AkkaKv.Replication;

/// <summary>
/// How long a replica waits before it asks its master again: longer with every failure, and much longer when full resynchronisations have been in vain, because each costs
/// the master a walk through all its data. Replicas that failed together come back apart from each other.
/// </summary>
internal sealed class RetryPauses(long firstMs)
{
    /// <summary>A full resynchronisation was worth it if the stream behind it flowed for so long.</summary>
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

    /// <summary>The master sends everything.</summary>
    public void BeginFullSync()
    {
        _isFull = true;
        _fullSyncsInVain++;
    }

    /// <summary>The master lets the replica continue.</summary>
    public void Continue()
    {
        _isFull = false;
        _fullSyncsInVain = 0;
    }

    /// <summary>The stream flows.</summary>
    public void BeginStream(UpstreamSettings settings) => (_nextMs, _early) = (settings.RetryMinMs, 0);

    /// <summary>The stream has ended.</summary>
    public void EndStream(long flowedMs)
    {
        if (!_isFull || flowedMs >= SteadyMs)
            _fullSyncsInVain = 0;
    }

    /// <summary>The pause after an attempt that came a moment too early: a new master must first make sure that it has everything.</summary>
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
            pauseMs = Math.Min(settings.RetryMaxMs << Math.Min(_fullSyncsInVain - 2, DoublingsMax), Math.Max(LongestMs, settings.RetryMaxMs));
        return pauseMs + (long)(pauseMs * settings.RetrySpread);
    }
}
