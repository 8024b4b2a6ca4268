namespace AkkaKv.Server;

/// <summary>The name by which this process was called, which may be that of a link to the executable.</summary>
internal static class ProgramName
{
    /// <summary>
    /// The first word of the command line. It is read from /proc, because .NET reports the executable's real name even if it was called through a link.
    /// </summary>
    public static string Current { get; } = Find();

    private static string Find()
    {
        try
        {
            if (OperatingSystem.IsLinux())
            {
                return File.ReadAllText("/proc/self/cmdline").Split('\0')[0];
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The command line cannot be read from /proc, so use the executable's real name as the program name.
        }
        return Environment.ProcessPath ?? "";
    }
}
