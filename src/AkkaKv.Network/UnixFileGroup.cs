using System.Globalization;
using System.Runtime.InteropServices;

namespace AkkaKv.Network;

/// <summary>Changes the group of a file, which .NET has no method for.</summary>
internal static partial class UnixFileGroup
{
    private const uint Unchanged = uint.MaxValue;

    /// <summary>Serializes group lookups, because getgrnam returns static memory and a process may host several nodes.</summary>
    private static readonly Lock Lookup = new();

    /// <summary>
    /// Sets a file's group by name or number, as chgrp does. Numbers are accepted because a container often has no name for a group of its host.
    /// </summary>
    /// <exception cref="IOException">The group does not exist, or this user may not assign files to the group.</exception>
    public static void Set(string path, string group)
    {
        if (OperatingSystem.IsWindows())
        {
            throw new IOException("files have no group on Windows");
        }

        if (ChangeOwner(path, Unchanged, IdOf(group)) != 0)
        {
            throw new IOException($"its group cannot be set to {group}: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    private static uint IdOf(string group)
    {
        lock (Lookup)
        {
            // In struct group, the id follows the pointers to the name and the password.
            if (FindGroup(group) is not 0 and var entry)
            {
                return (uint)Marshal.ReadInt32(entry, 2 * IntPtr.Size);
            }
        }

        return uint.TryParse(group, NumberStyles.None, CultureInfo.InvariantCulture, out var id) && id != Unchanged
            ? id
            : throw new IOException($"there is no group {group}");
    }

    [LibraryImport("libc", EntryPoint = "getgrnam", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint FindGroup(string name);

    [LibraryImport("libc", EntryPoint = "lchown", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int ChangeOwner(string path, uint owner, uint group);
}
