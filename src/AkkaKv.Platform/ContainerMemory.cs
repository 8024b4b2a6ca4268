using System.Globalization;

namespace AkkaKv.Platform;

/// <summary>The memory that this process may use before the kernel kills it.</summary>
/// <remarks>
/// The runtime's own memory figure is the limit of its managed heap, 75 % of a container's limit. The stored keys and values are not on that heap.
/// </remarks>
public static class ContainerMemory
{
    /// <summary>The lowest memory limit of the process's control group and its parents, in cgroup v1 or v2, and at most the machine's memory.</summary>
    public static long ReadLimitBytes(IDisk disk) => ReadLowest(disk, "memory.max");

    /// <summary>The limit, or the size at which the kernel begins to throttle the process (<c>memory.high</c>) if that is lower.</summary>
    public static long ReadUnthrottledBytes(IDisk disk) => Math.Min(ReadLimitBytes(disk), ReadLowest(disk, "memory.high"));

    private static long ReadLowest(IDisk disk, string version2File) => ListLimitFiles(disk, version2File)
        .Select(file => ReadLines(disk, file) is [var text] && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes) ? bytes : 0)
        .Where(bytes => bytes > 0)
        .Append(MachineMemory.TotalBytes)
        .Min();

    private static IEnumerable<string> ListLimitFiles(IDisk disk, string version2File)
    {
        // The lines of /proc/self/cgroup are ID:CONTROLLERS:PATH. The line of cgroup v2 names no controller.
        var groups = ReadLines(disk, "/proc/self/cgroup").Select(line => line.Split(':', 3)).Where(fields => fields.Length == 3).ToList();
        foreach (var mount in ReadLines(disk, "/proc/self/mountinfo"))
        {
            if (mount.Split(' ') is not [_, _, _, var root, var directory, .., "-", var type, _, var options])
            {
                continue;
            }

            if (type != "cgroup2" && !(type == "cgroup" && options.Split(',').Contains("memory")))
            {
                continue;
            }

            var (controller, file) = type == "cgroup2" ? ("", version2File) : ("memory", "memory.limit_in_bytes");
            if (groups.Find(fields => fields[1].Split(',').Contains(controller)) is not [_, _, var group])
            {
                continue;
            }

            // Resolve the process's cgroup path relative to the mount's root, because a container may have only its own subtree of the cgroup hierarchy
            // mounted.
            var (rootNames, names) = (SplitPath(root.Replace(@"\040", " ").Replace(@"\134", @"\")), SplitPath(group));
            if (!names.Take(rootNames.Length).SequenceEqual(rootNames))
            {
                continue;
            }

            for (var depth = rootNames.Length; depth <= names.Length; depth++)
            {
                yield return string.Join('/', [directory, .. names[rootNames.Length..depth], file]);
            }
        }
    }

    private static string[] SplitPath(string path) => path.Split('/', StringSplitOptions.RemoveEmptyEntries);

    private static string[] ReadLines(IDisk disk, string path)
    {
        try
        {
            return disk.ReadAllText(path).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
