using AkkaKv.Commands.Parameters;

namespace AkkaKv.Commands.Sessions;

/// <summary>
/// Watches how much unsent output one client lets pile up, by the rule of Redis's client-output-buffer-limit: beyond the hard limit it is
/// too much at once, beyond the soft one after some time without a break. Time is monotonic milliseconds.
/// </summary>
public struct OutputGuard
{
    /// <summary>So much of a client's output counts for nothing in Redis: it has a fixed buffer for it. Limits below it disconnect nobody who gets short replies.</summary>
    private const long FreeBytes = 16 * 1024;

    private long? _overSoftSinceMs;

    /// <summary>Whether the client has to be disconnected.</summary>
    /// <param name="limit">The limit of its class.</param>
    /// <param name="unsentBytes">What it has not been sent, before anything of it is given to the network.</param>
    public static bool IsBeyondHardLimit(in ClientOutputLimit limit, long unsentBytes) => limit.HardBytes > 0 && unsentBytes - FreeBytes > limit.HardBytes;

    /// <summary>Whether the time begins or goes on after which it has to be disconnected.</summary>
    public static bool IsBeyondSoftLimit(in ClientOutputLimit limit, long unsentBytes) => limit.SoftBytes > 0 && unsentBytes - FreeBytes > limit.SoftBytes;

    /// <summary>To be asked several times a second while it is beyond a limit, whether or not anything is sent to it: whether it has to be disconnected.</summary>
    public bool IsTooMuch(in ClientOutputLimit limit, long unsentBytes, long nowMs)
    {
        if (IsBeyondHardLimit(limit, unsentBytes))
            return true;
        if (!IsBeyondSoftLimit(limit, unsentBytes))
        {
            _overSoftSinceMs = null;
            return false;
        }

        _overSoftSinceMs ??= nowMs;
        return nowMs - _overSoftSinceMs > limit.SoftSeconds * 1000L;
    }
}
