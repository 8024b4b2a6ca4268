namespace AkkaKv.Commands.Execution;

/// <summary>The 24-bit clock that records a key's last use: seconds of Unix time, wrapping after 194 days.</summary>
public static class AccessClock
{
    /// <summary>The number of seconds after which the access clock wraps around.</summary>
    public const long WrapSeconds = 1 << 24;

    private const uint Mask = (1u << 24) - 1;

    /// <summary>The value of the access clock at <paramref name="nowMs"/>.</summary>
    public static uint At(long nowMs) => (uint)(nowMs / 1000) & Mask;

    /// <summary>Seconds between <paramref name="clock"/> and <paramref name="nowMs"/>, if they are less than one wrap-around apart.</summary>
    public static long IdleSeconds(uint clock, long nowMs) => (At(nowMs) - clock) & Mask;
}
