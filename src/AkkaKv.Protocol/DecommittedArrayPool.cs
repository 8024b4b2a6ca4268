using System.Runtime.InteropServices;

namespace AkkaKv.Protocol;

/// <summary>
/// Unused arrays whose pages have gone back to the operating system. They are handed out again until the garbage collector takes them, because every few
/// megabytes of new pinned arrays cause a full collection.
/// </summary>
internal static class DecommittedArrayPool
{
    private static readonly Lock Gate = new();
    private static readonly Dictionary<int, Stack<WeakGCHandle<byte[]>>> ByLength = [];

    /// <summary>Releases an array's pages to the operating system and pools the array. This may block the calling thread for milliseconds.</summary>
    public static void Add(byte[] array)
    {
        ReleasePages(array);
        lock (Gate)
        {
            if (!ByLength.TryGetValue(array.Length, out var arrays))
            {
                ByLength.Add(array.Length, arrays = new());
            }

            arrays.Push(new(array));
        }
    }

    /// <summary>Takes a pooled array of exactly the given length; null if there is none.</summary>
    public static byte[]? Take(int length)
    {
        lock (Gate)
        {
            ByLength.TryGetValue(length, out var arrays);
            while (arrays is { Count: > 0 })
            {
                using var handle = arrays.Pop();
                if (handle.TryGetTarget(out var array))
                {
                    return array;
                }
            }
        }

        return null;
    }

    private static void ReleasePages(byte[] array)
    {
        var handle = GCHandle.Alloc(array, GCHandleType.Pinned);
        try
        {
            UnusedPageReleaser.Release(handle.AddrOfPinnedObject(), array.Length);
        }
        finally
        {
            handle.Free();
        }
    }
}
