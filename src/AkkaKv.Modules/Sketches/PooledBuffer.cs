using System.Buffers;
using AkkaKv.Platform;

namespace AkkaKv.Modules.Sketches;

/// <summary>A scratch buffer rented from the shared array pool for the duration of one command. Its initial content is undefined.</summary>
public readonly ref struct PooledBuffer<T>(int length)
    where T : unmanaged
{
    private readonly T[] _array = ArrayPool<T>.Shared.Rent(length);

    /// <summary>The rented working memory, at the requested length.</summary>
    public Span<T> Span => _array.AsSpan(0, length);

    /// <summary>Returns the buffer to the shared pool.</summary>
    public void Dispose() => ScratchArrays.Return(_array);
}
