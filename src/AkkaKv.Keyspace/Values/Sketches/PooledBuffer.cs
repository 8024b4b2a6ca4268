using System.Buffers;

namespace AkkaKv.Keyspace.Values.Sketches;

/// <summary>Working memory for the time of one command, from the shared pool. Its content is undefined.</summary>
public readonly ref struct PooledBuffer<T>(int length)
    where T : unmanaged
{
    private readonly T[] _array = ArrayPool<T>.Shared.Rent(length);

    /// <summary>The memory.</summary>
    public Span<T> Span => _array.AsSpan(0, length);

    /// <summary>Gives the memory back.</summary>
    public void Dispose() => ArrayPool<T>.Shared.Return(_array);
}
