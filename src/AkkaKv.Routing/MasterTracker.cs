namespace AkkaKv.Routing;

/// <summary>
/// Chooses a router's master from the sentinels' reports, which each sends about once a second. The newest configuration wins. If no sentinel has reported it
/// for a while, an older one is accepted, because sentinels that lost their state restart at epoch 0.
/// </summary>
public sealed class MasterTracker
{
    /// <summary>How long a configuration stays valid after a sentinel last reported it, in milliseconds.</summary>
    public const long ForgottenAfterMs = 10_000;

    private long _namedAt;

    /// <summary>The current master; null until a sentinel has named one.</summary>
    public MasterAddress? Current { get; private set; }

    /// <summary>A sentinel names a master. Returns whether that changes <see cref="Current"/>.</summary>
    /// <param name="named">The master that the sentinel reported.</param>
    /// <param name="now">The current time in monotonic milliseconds.</param>
    public bool OnReport(MasterAddress named, long now)
    {
        if (named.ConfigEpoch < Current?.ConfigEpoch && now - _namedAt < ForgottenAfterMs)
        {
            return false;
        }

        _namedAt = now;
        if (named == Current)
        {
            return false;
        }

        Current = named;
        return true;
    }
}
