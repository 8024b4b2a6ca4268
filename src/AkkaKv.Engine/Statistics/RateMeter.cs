namespace AkkaKv.Engine.Statistics;

/// <summary>Measures a counter's recent rate of increase as the mean of up to 16 periodic samples, like Redis's <c>instantaneous_*</c> metrics.</summary>
public sealed class RateMeter
{
    private readonly long[] _samples = new long[16];
    private int _next;
    private long _lastCount;
    private long _lastMs;

    /// <summary>The counter's average increase per second over the recent samples.</summary>
    public long PerSecond { get; private set; }

    /// <summary>Discards all samples of the rate.</summary>
    internal void Reset()
    {
        Array.Clear(_samples);
        _lastMs = 0;
        PerSecond = 0;
    }

    internal void Sample(long count, long nowMs)
    {
        long elapsedMs = nowMs - _lastMs;
        if (_lastMs != 0 && elapsedMs > 0)
        {
            _samples[_next] = Math.Max(0, count - _lastCount) * 1000 / elapsedMs;
            _next = (_next + 1) % _samples.Length;
            long sum = 0;
            foreach (long sample in _samples)
            {
                sum += sample;
            }

            PerSecond = sum / _samples.Length;
        }

        _lastCount = count;
        _lastMs = nowMs;
    }
}
