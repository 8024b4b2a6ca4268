using AkkaKv.Network.Io;
using AkkaKv.Protocol;

namespace AkkaKv.Network;

/// <summary>
/// A pool of receive buffers. Idle connections hold none, so a thread needs only those of the requests that it has in hand, and they stay in the CPU cache. If
/// another thread finishes a batch of requests, the buffer comes back through a shared pool.
/// </summary>
internal static class ReceiveBuffers
{
    /// <summary>The size of a buffer, in bytes.</summary>
    public const int Size = 16 * 1024;

    private const int PoolSizeMax = 64;

    /// <summary>An epoll thread reads from this many sockets before their requests run together.</summary>
    private const int SparesOfLoopMax = 32;

    private static readonly Lock Gate = new();
    private static readonly Stack<byte[]> Pool = new(PoolSizeMax);

    [ThreadStatic]
    private static Stack<byte[]>? _spares;

    /// <summary>Takes a buffer of <see cref="Size"/> bytes with any content.</summary>
    public static byte[] Take()
    {
        if (_spares is { } spares && spares.TryPop(out var spare))
        {
            return spare;
        }

        lock (Gate)
        {
            if (Pool.TryPop(out var stocked))
            {
                return stocked;
            }
        }

        return GC.AllocateUninitializedArray<byte>(Size);
    }

    /// <summary>
    /// Gives a receive buffer back for reuse; one that is larger than the standard size goes back to <see cref="LargeArrayPool"/>. If the pool is full, the
    /// buffer is left to the garbage collector.
    /// </summary>
    public static void Return(byte[] buffer)
    {
        if (buffer.Length != Size)
        {
            LargeArrayPool.Release(buffer);
            return;
        }

        var spares = _spares ??= new(EpollLoop.IsThisThread ? SparesOfLoopMax : 1);
        if (spares.Count < spares.Capacity)
        {
            spares.Push(buffer);
            return;
        }

        lock (Gate)
        {
            if (Pool.Count < PoolSizeMax)
            {
                Pool.Push(buffer);
            }
        }
    }
}
