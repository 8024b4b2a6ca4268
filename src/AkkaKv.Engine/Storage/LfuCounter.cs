namespace AkkaKv.Engine.Storage;

/// <summary>
/// The 24-bit access clock under an LFU policy, as in Redis: the minute of the last decay (16 bits, wrapping after 45 days) and a counter (8 bits). The counter
/// grows with the logarithm of the uses, and drops by one every <c>lfu-decay-time</c> minutes.
/// </summary>
public static class LfuCounter
{
    /// <summary>A new key's LFU counter, high enough that the key is not evicted before it can be used.</summary>
    public const byte Initial = 5;

    private const uint MinuteMask = 0xFFFF;
    private const int MillisecondsPerMinute = 60_000;
    private const int MinutesPerDay = 24 * 60;

    /// <summary>The LFU access clock of a key that is created at <paramref name="nowMs"/>.</summary>
    public static uint New(long nowMs) => Clock(nowMs, Initial);

    /// <summary>Packs an LFU counter and the current minute into a key's 24-bit LFU data.</summary>
    public static uint With(byte counter, long nowMs) => Clock(nowMs, counter);

    /// <summary>A key's LFU counter at <paramref name="nowMs"/>, after decay.</summary>
    /// <param name="clock">The key's 24-bit LFU data: the minute of the last decay and the access counter.</param>
    /// <param name="nowMs">The current time in Unix milliseconds.</param>
    /// <param name="decayMinutes">The minutes after which the counter drops by one (<c>lfu-decay-time</c>); 0 for never.</param>
    public static byte At(uint clock, long nowMs, int decayMinutes)
    {
        uint counter = clock & byte.MaxValue;
        if (decayMinutes == 0)
        {
            return (byte)counter;
        }

        uint minutes = (Minute(nowMs) - (clock >> 8)) & MinuteMask;
        uint lowered = minutes / (uint)decayMinutes;
        return (byte)(counter > lowered ? counter - lowered : 0);
    }

    /// <summary>
    /// Returns a key's LFU data after one more access. The counter grows by one with probability 1 / ((counter - <see cref="Initial"/>) *
    /// <paramref name="logFactor"/> + 1), as in Morris's approximate counting.
    /// </summary>
    /// <param name="clock">The key's 24-bit LFU data: the minute of the last decay and the access counter.</param>
    /// <param name="nowMs">The current time in Unix milliseconds.</param>
    /// <param name="decayMinutes">The minutes after which the counter drops by one (<c>lfu-decay-time</c>).</param>
    /// <param name="logFactor">How slowly the LFU counter grows with use (<c>lfu-log-factor</c>).</param>
    /// <param name="random">64 random bits, which decide whether the LFU counter grows.</param>
    public static uint Used(uint clock, long nowMs, int decayMinutes, int logFactor, ulong random)
    {
        byte counter = At(clock, nowMs, decayMinutes);
        if (counter < byte.MaxValue)
        {
            ulong oneIn = ((ulong)Math.Max(counter - Initial, 0) * (uint)logFactor) + 1;
            if (Math.BigMul(random, oneIn, out _) == 0)
            {
                counter++;
            }
        }

        return Clock(nowMs, counter);
    }

    /// <summary>
    /// If the last-decay minute stored in a key's LFU data is up to a day ahead of <paramref name="nowMs"/>, resets it to the current minute.
    /// </summary>
    internal static uint NotAfter(uint clock, long nowMs) => (((clock >> 8) - Minute(nowMs)) & MinuteMask) <= MinutesPerDay ? Clock(nowMs, (byte)clock) : clock;

    private static uint Clock(long nowMs, byte counter) => (Minute(nowMs) << 8) | counter;

    private static uint Minute(long nowMs) => (uint)(nowMs / MillisecondsPerMinute) & MinuteMask;
}
