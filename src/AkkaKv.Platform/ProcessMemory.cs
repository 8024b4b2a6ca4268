using System.Buffers.Text;
using Microsoft.Win32.SafeHandles;

namespace AkkaKv.Platform;

/// <summary>
/// How much memory the process occupies. .NET opens a file of /proc for every such question, and throws when no descriptor is free; here the file stays open.
/// </summary>
internal static class ProcessMemory
{
    private static readonly SafeFileHandle? Pages = Open();

    /// <summary>Opens the file, while there is a free descriptor.</summary>
    public static void Prepare() => _ = Pages;

    /// <summary>Resident memory in bytes. Any thread may ask.</summary>
    public static long ResidentBytes
    {
        get
        {
            if (Pages is null)
                return Environment.WorkingSet;

            // All pages of the address space, those that are resident, and others.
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
