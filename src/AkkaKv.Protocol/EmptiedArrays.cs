using System.Runtime.InteropServices;

namespace AkkaKv.Protocol;

/// <summary>
/// Unused arrays whose pages have gone back to the operating system. They are handed out again until the garbage collector takes them, because every few megabytes of new pinned arrays cause a
/// full collection.
/// </summary>
internal static class EmptiedArrays
{
    /// <summary>MADV_DONTNEED: the pages are zero when they are touched next.</summary>
    private const int DontNeed = 4;

    private static readonly Lock Gate = new();
    private static readonly Dictionary<int, Stack<WeakGCHandle<byte[]>>> ByLength = [];

    /// <summary>Empties an array on this thread, which may take milliseconds.</summary>
    public static void Add(byte[] array)
    {
        if (OperatingSystem.IsLinux())
            ReleasePages(array);
        lock (Gate)
        {
            if (!ByLength.TryGetValue(array.Length, out var arrays))
                ByLength.Add(array.Length, arrays = new());
            arrays.Push(new(array));
        }
    }

    /// <summary>An array of exactly this length, or null.</summary>
    public static byte[]? Take(int length)
    {
        lock (Gate)
        {
            ByLength.TryGetValue(length, out var arrays);
            while (arrays is { Count: > 0 })
            {
                using var handle = arrays.Pop();
                if (handle.TryGetTarget(out var array))
                    return array;
            }
        }

        return null;
    }

    private static void ReleasePages(byte[] array)
    {
        // The array's header lies before its first byte, and the next object behind its last, so only the whole pages between them are given back.
        var handle = GCHandle.Alloc(array, GCHandleType.Pinned);
        try
        {
            long page = Environment.SystemPageSize;
            long start = handle.AddrOfPinnedObject();
            long firstPage = (start + page - 1) / page * page;
            long length = ((start + array.Length) / page * page) - firstPage;

            // Where it is refused, as for locked memory, the collector does it in time.
            if (length > 0)
                _ = Advise((nint)firstPage, (nuint)length, DontNeed);
        }
        finally
        {
            handle.Free();
        }
    }

    [DllImport("libc", EntryPoint = "madvise")]
    private static extern int Advise(nint address, nuint length, int advice);
}
