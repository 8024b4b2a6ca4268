using System.Buffers;

namespace AkkaKv.Router;

/// <summary>
/// A growable byte buffer. When cleared, it keeps its array for reuse if that has at most <paramref name="keptMax"/> bytes, and releases a larger one.
/// </summary>
internal sealed class ByteBuffer(int keptMax = ByteBuffer.UsualKeptMax) : IBufferWriter<byte>
{
    public const int UsualKeptMax = 256;

    /// <summary>
    /// The largest array size, in bytes, to rent from the shared pool. Larger arrays bypass the pool, because it would keep them alive for too long.
    /// </summary>
    private const int PooledMax = 1024 * 1024;

    public byte[] Array { get; private set; } = [];

    public int Length { get; private set; }

    public ReadOnlySpan<byte> Span => Array.AsSpan(0, Length);

    public void Write(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(GetSpan(bytes.Length));
        Length += bytes.Length;
    }

    public void Advance(int count) => Length += count;

    public void Truncate(int length) => Length = length;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Reserve(Math.Max(1, sizeHint));
        return Array.AsMemory(Length);
    }

    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Reserve(Math.Max(1, sizeHint));
        return Array.AsSpan(Length);
    }

    public void Clear()
    {
        Length = 0;
        if (Array.Length > keptMax)
        {
            Replace([]);
        }
    }

    private void Reserve(int count)
    {
        if (Array.Length - Length >= count)
        {
            return;
        }

        var size = (int)Math.Min(System.Array.MaxLength, Math.Max((long)Length + count, 2L * Length));
        var larger = size <= PooledMax ? ArrayPool<byte>.Shared.Rent(size) : GC.AllocateUninitializedArray<byte>(size);
        Span.CopyTo(larger);
        Replace(larger);
    }

    private void Replace(byte[] next)
    {
        if (Array.Length is > 0 and <= PooledMax)
        {
            ArrayPool<byte>.Shared.Return(Array);
        }

        Array = next;
    }
}
