namespace AkkaKv.Sentinel;

/// <summary>
/// Aligns periodic work to multiples of its period. The PINGs, hellos and lease renewals of all masters then coincide, and wake a process only once. On an idle
/// node the wake-up costs more than the work.
/// </summary>
public static class PeriodicWorkAligner
{
    /// <summary>The first multiple of the period after <paramref name="last"/>, in milliseconds.</summary>
    public static long After(long last, long period) => last + period - (((last % period) + period) % period);
}
