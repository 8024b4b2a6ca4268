using System.Buffers.Text;
using Microsoft.Win32.SafeHandles;

namespace AkkaKv.Platform;

/// <summary>
/// Reads the process's resident memory. .NET opens a file in /proc for each reading, and throws when no descriptor is free; here the file stays open.
/// </summary>
internal static class ProcessMemory
{
    private static readonly SafeFileHandle? Pages = Open();

    /// <summary>Opens the /proc file that reports the process's memory usage in advance, before the process can run out of file descriptors.</summary>
    public static void Prepare() => _ = Pages;

    /// <summary>Resident memory in bytes. Safe from any thread.</summary>
    public static long ResidentBytes
    {
        get
        {
            if (Pages is null)
            {
                return Environment.WorkingSet;
            }

            // In /proc/self/statm, the first field is the total number of pages and the second is the number of resident pages.
            Span<byte> text = stackalloc byte[128];
            text = text[..RandomAccess.Read(Pages, text, fileOffset: 0)];
            text = text[(text.IndexOf((byte)' ') + 1)..];
            return Utf8Parser.TryParse(text, out long resident, out _) ? resident * Environment.SystemPageSize : 0;
        }
    }

    private static SafeFileHandle? Open()
    {
        const string path = "/proc/self/statm";
        return File.Exists(path) ? File.OpenHandle(path) : null;
    }
}
