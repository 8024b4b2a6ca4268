namespace AkkaKv.Engine.Storage;

/// <summary>The 24-bit clock that records a key's last use: seconds of Unix time, wrapping after 194 days.</summary>
public static class KeyLastAccessClock
{
    /// <summary>The number of seconds after which the access clock wraps around.</summary>
    public const long WrapSeconds = 1 << 24;

    private const uint Mask = (1u << 24) - 1;

    /// <summary>The value of the access clock at <paramref name="nowMs"/>.</summary>
    public static uint At(long nowMs) => (uint)(nowMs / 1000) & Mask;

    /// <summary>
    /// A key's idle time: the seconds from its access clock value <paramref name="clock"/> to <paramref name="nowMs"/>. Correct only for times shorter than the
    /// access clock's wrap-around period.
    /// </summary>
    public static long IdleSeconds(uint clock, long nowMs) => (At(nowMs) - clock) & Mask;
}
