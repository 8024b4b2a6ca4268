using System.Buffers;
using System.Runtime.CompilerServices;

namespace AkkaKv.Platform;

/// <summary>Keeps large arrays out of the shared array pool, which would hold them for minutes after a single command.</summary>
public static class ScratchArrays
{
    private const long PooledBytesMax = 4 * 1024 * 1024;

    /// <summary>Gives back an array from <see cref="ArrayPool{T}.Shared"/>. A large one is left to the garbage collector.</summary>
    public static void Return<T>(T[] array)
    {
        if (array.LongLength * Unsafe.SizeOf<T>() <= PooledBytesMax)
        {
            ArrayPool<T>.Shared.Return(array);
        }
    }
}
