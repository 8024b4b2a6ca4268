namespace AkkaKv.Sentinel;

/// <summary>
/// When something that repeats is due: at multiples of its period. So the PINGs, hellos and leases of all masters fall together, and a process is woken once for them, however many masters there are.
/// At rest being woken costs more than what is done then.
/// </summary>
public static class Beat
{
    /// <summary>The next time after <paramref name="last"/>, at most one period later; milliseconds.</summary>
    public static long After(long last, long period) => last + period - (((last % period) + period) % period);
}
