namespace AkkaKv.Cluster;

/// <summary>
/// Aligns periodic work to multiples of its period. The PINGs, hellos and lease renewals of all masters then coincide, and wake a process only once. On an idle
/// node the wake-up costs more than the work.
/// </summary>
public static class PeriodicWorkAligner
{
    /// <summary>Returns the first multiple of <c>period</c> that is later than the time <paramref name="last"/>. All values are in milliseconds.</summary>
    public static long After(long last, long period) => last + period - (((last % period) + period) % period);
}
