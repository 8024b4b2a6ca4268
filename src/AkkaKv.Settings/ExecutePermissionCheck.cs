using AkkaKv.Platform;

namespace AkkaKv.Settings;

/// <summary>Whether a file can be run, as access(2) with X_OK answers.</summary>
internal static class ExecutePermissionCheck
{
    private const UnixFileMode AnybodyExecutes = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>Whether there is such a file and it is marked as a program; on Windows every file is.</summary>
    public static bool Has(IDisk disk, string path) =>
        disk.GetStatus(path) is { } file && (file.Permissions is not { } permissions || (permissions & AnybodyExecutes) != 0);
}
