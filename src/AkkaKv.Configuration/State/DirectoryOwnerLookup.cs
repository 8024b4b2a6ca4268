using System.Runtime.InteropServices;
using AkkaKv.Platform;

namespace AkkaKv.Configuration.State;

/// <summary>Finds the owner of a directory, for the error message when it cannot be written.</summary>
internal static class DirectoryOwnerLookup
{
    /// <summary>
    /// Builds the explanation of why a directory cannot be written. It names the owner of the directory, or of its nearest existing ancestor, and in a
    /// container also the user to run as.
    /// </summary>
    public static string ExplainDenial(IDisk disk, string directory)
    {
        string? found = Path.GetFullPath(directory);
        while (found is not null && !IsVisible(disk, found))
        {
            found = Path.GetDirectoryName(found);
        }

        if (!OperatingSystem.IsLinux() || found is null || Find(found) is not var (user, group) || user == GetUser())
        {
            return "access is denied";
        }

        string remedy = Environment.GetEnvironmentVariable("DOTNET_RUNNING_IN_CONTAINER") == "true"
            ? $"; the service in the compose file needs user: \"{user}:{group}\""
            : "";
        return $"{(found == Path.GetFullPath(directory) ? "it" : found)} belongs to {user}:{group}{remedy}";
    }

    private static bool IsVisible(IDisk disk, string directory)
    {
        try
        {
            return disk.DirectoryExists(directory);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // An ancestor denies the access, and is the one to name.
            return false;
        }
    }

    /// <summary>The user and group ids of a directory's owner; null if the system does not report them.</summary>
    private static (uint User, uint Group)? Find(string directory)
    {
        // Use statx rather than stat, because the layout of its struct is the same on every processor architecture.
        const int currentDirectory = -100, userAndGroup = 0x18, size = 256, userAt = 20, groupAt = 24;
        var status = new byte[size];
        try
        {
            return GetStatus(currentDirectory, directory, 0, userAndGroup, status) == 0
                ? (BitConverter.ToUInt32(status, userAt), BitConverter.ToUInt32(status, groupAt))
                : null;
        }
        catch (EntryPointNotFoundException)
        {
            return null;
        }
    }

    [DllImport("libc", EntryPoint = "geteuid")]
    private static extern uint GetUser();

    [DllImport("libc", EntryPoint = "statx")]
    private static extern int GetStatus(int from, [MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags, uint mask, byte[] status);
}
