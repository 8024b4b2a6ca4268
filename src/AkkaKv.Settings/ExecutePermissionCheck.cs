using AkkaKv.Platform;

namespace AkkaKv.Settings;

/// <summary>Whether a file can be run, as access(2) with X_OK answers.</summary>
internal static class ExecutePermissionCheck
{
    private const UnixFileMode AnyExecuteBit = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>Whether the file exists and has an execute permission bit set. On Windows, every existing file counts as executable.</summary>
    public static bool Has(IDisk disk, string path)
    {
        try
        {
            return disk.GetStatus(path) is { } file && (file.Permissions is not { } permissions || (permissions & AnyExecuteBit) != 0);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A file that cannot be reached cannot be run either.
            return false;
        }
    }
}
