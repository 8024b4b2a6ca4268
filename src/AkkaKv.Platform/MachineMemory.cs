using System.Globalization;

namespace AkkaKv.Platform;

/// <summary>The machine's physical memory, which Redis reports as <c>total_system_memory</c> inside a container, too.</summary>
internal static class MachineMemory
{
    /// <summary>
    /// The machine's physical memory in bytes. Without <c>/proc</c>, the memory that the runtime may use, which is the same unless a limit is set.
    /// </summary>
    public static long TotalBytes { get; } = ReadTotalBytes() ?? GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    private static long? ReadTotalBytes()
    {
        try
        {
            return File.ReadLines("/proc/meminfo").FirstOrDefault()?.Split(' ', StringSplitOptions.RemoveEmptyEntries) is ["MemTotal:", var text, "kB"]
                && long.TryParse(text, CultureInfo.InvariantCulture, out var kilobytes) ? kilobytes * 1024 : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
