using System.Runtime.InteropServices;

namespace AkkaKv.Protocol;

/// <summary>Gives the pages of unused buffers back to the operating system.</summary>
internal static class UnusedPageReleaser
{
    /// <summary>MADV_DONTNEED: the pages are zero when they are touched next.</summary>
    private const int DontNeed = 4;

    /// <summary>
    /// On Linux, returns to the operating system the memory pages that lie entirely inside an address range. Partly covered pages at either end are kept,
    /// because they also hold object headers and neighbouring objects.
    /// </summary>
    public static void Release(long start, int length)
    {
        long page = Environment.SystemPageSize;
        long firstPage = (start + page - 1) / page * page;
        long wholeLength = ((start + length) / page * page) - firstPage;

        // Ignore a failure of madvise, as for locked memory: the pages then simply stay resident.
        if (wholeLength > 0 && OperatingSystem.IsLinux())
        {
            _ = Advise((nint)firstPage, (nuint)wholeLength, DontNeed);
        }
    }

    [DllImport("libc", EntryPoint = "madvise")]
    private static extern int Advise(nint address, nuint length, int advice);
}
