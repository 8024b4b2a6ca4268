namespace AkkaKv.Node.Operations;

/// <summary>
/// The role letter after the process id in Redis's log lines: M master, S replica, X sentinel. AkkaKv adds R for a router. Like the log it is process-wide, and
/// is set on each role change.
/// </summary>
public static class LogRoleLetter
{
    private static volatile char _current = 'M';

    /// <summary>The role letter for log lines written from now on.</summary>
    public static char Current
    {
        get => _current;
        set => _current = value;
    }
}
