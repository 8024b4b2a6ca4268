namespace AkkaKv.Server.Cli.Prompting;

/// <summary>The file in which the line editor keeps the history. It is not redis-cli's, which has another format.</summary>
internal static class HistoryFile
{
    private const string Name = ".akkakv_history";
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Makes sure that the file exists and that only its owner can read it. Returns its path, or null if the history is not to be saved.</summary>
    public static string? Prepare()
    {
        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        var path = Path.Combine(home, Name);
        if (home.Length == 0 || Environment.GetEnvironmentVariable("REDISCLI_HISTFILE") == "/dev/null")
        {
            return null;
        }

        try
        {
            var access = new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, Share = FileShare.ReadWrite };
            if (!OperatingSystem.IsWindows())
            {
                access.UnixCreateMode = OwnerOnly;
            }

            using var file = new FileStream(path, access);
            if (OperatingSystem.IsWindows() || File.GetUnixFileMode(file.SafeFileHandle) == OwnerOnly)
            {
                return path;
            }

            // The target of a link, such as /dev/null, is not ours to change.
            if (new FileInfo(path).LinkTarget is not null)
            {
                return null;
            }

            File.SetUnixFileMode(file.SafeFileHandle, OwnerOnly);
            return path;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"The history is not saved: {e.Message}");
            return null;
        }
    }
}
