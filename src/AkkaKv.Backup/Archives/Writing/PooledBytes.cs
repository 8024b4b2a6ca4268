using System.Buffers;

namespace AkkaKv.Backup.Archives.Writing;

/// <summary>A growing buffer from the shared pool.</summary>
internal sealed class PooledBytes
{
    private byte[] _array = [];

    public int Length { get; private set; }

    public ReadOnlyMemory<byte> Memory => _array.AsMemory(0, Length);

    public void Append(ReadOnlySpan<byte> bytes)
    {
        var length = Length + bytes.Length;
        if (length > _array.Length)
        {
            var grown = ArrayPool<byte>.Shared.Rent(length);
            Memory.CopyTo(grown);
            Release();
            _array = grown;
        }

        bytes.CopyTo(_array.AsSpan(length - bytes.Length));
        Length = length;
    }

    public void Clear() => Length = 0;

    /// <summary>Empties the buffer and returns its memory to the pool. No reader may still be using the bytes.</summary>
    public void Release()
    {
        ArrayPool<byte>.Shared.Return(_array);
        (_array, Length) = ([], 0);
    }
}
