namespace AkkaKv.Definitions.Parameters;

/// <summary>
/// Applies client-output-buffer-limit to one client's unsent output. Exceeding the hard limit disconnects at once; exceeding the soft limit does after a
/// continuous period. Times are monotonic milliseconds.
/// </summary>
public struct OutputBufferLimitEnforcer
{
    /// <summary>
    /// Output up to this size does not count, like Redis's fixed reply buffer. So even tiny limits never disconnect a client with short replies.
    /// </summary>
    private const long ExemptBytes = 16 * 1024;

    private long? _overSoftSinceMs;

    /// <summary>Whether a client's unsent output exceeds the hard limit, so that the client must be disconnected.</summary>
    /// <param name="limit">The output buffer limit for the client's class.</param>
    /// <param name="unsentBytes">The client's unsent bytes, measured before any are handed to the network.</param>
    public static bool IsBeyondHardLimit(in ClientOutputLimit limit, long unsentBytes) => limit.HardBytes > 0 && unsentBytes - ExemptBytes > limit.HardBytes;

    /// <summary>Whether a client's unsent output exceeds the soft limit, so that the limit's timer runs.</summary>
    public static bool IsBeyondSoftLimit(in ClientOutputLimit limit, long unsentBytes) => limit.SoftBytes > 0 && unsentBytes - ExemptBytes > limit.SoftBytes;

    /// <summary>
    /// Whether a client must be disconnected for its unsent output. Call several times a second while the client exceeds a limit, even if nothing is sent to
    /// it.
    /// </summary>
    public bool MustDisconnect(in ClientOutputLimit limit, long unsentBytes, long nowMs)
    {
        if (IsBeyondHardLimit(limit, unsentBytes))
        {
            return true;
        }

        if (!IsBeyondSoftLimit(limit, unsentBytes))
        {
            _overSoftSinceMs = null;
            return false;
        }

        _overSoftSinceMs ??= nowMs;
        return nowMs - _overSoftSinceMs > limit.SoftSeconds * 1000L;
    }
}
