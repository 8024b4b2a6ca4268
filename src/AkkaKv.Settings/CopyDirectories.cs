using System.Globalization;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Settings;

/// <summary>The directories of a machine's further shard copies. Copy 0 uses the machine's own directory, as a machine of the last release does.</summary>
public static class CopyDirectories
{
    private const string Folder = "copies";

    /// <summary>The directory of a copy other than 0.</summary>
    public static string PathOf(string machineDirectory, int copy) => Path.Combine(machineDirectory, Folder, copy.ToString(CultureInfo.InvariantCulture));

    /// <summary>The numbers of the copies that have a directory. It throws what the disk throws.</summary>
    public static List<int> List(IDisk disk, string machineDirectory) => disk.DirectoryExists(Path.Combine(machineDirectory, Folder))
        ? [.. Enumerable.Range(1, CopyPorts.CopiesMax - 1).Where(copy => disk.DirectoryExists(PathOf(machineDirectory, copy)))]
        : [];
}
