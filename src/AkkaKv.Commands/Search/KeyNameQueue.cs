using System.Buffers.Binary;

namespace AkkaKv.Commands.Search;

/// <summary>A first-in, first-out queue of key names. The names are copied into one buffer, which is reused once the queue is empty.</summary>
internal sealed class KeyNameQueue
{
    private const int RetainedBytesMax = 64 * 1024;

    private byte[] _bytes = [];
    private int _start;
    private int _end;

    public bool IsEmpty => _start == _end;

    public bool HasOnlyOne => !IsEmpty && _start + sizeof(int) + First.Length == _end;

    /// <summary>The oldest key name in the queue; valid until the queue changes.</summary>
    public ReadOnlySpan<byte> First => _bytes.AsSpan(_start + sizeof(int), BinaryPrimitives.ReadInt32LittleEndian(_bytes.AsSpan(_start)));

    public void Add(ReadOnlySpan<byte> key)
    {
        long end = (long)_end + sizeof(int) + key.Length;
        if (end > _bytes.Length)
        {
            Array.Resize(ref _bytes, (int)Math.Min(2 * end, Array.MaxLength));
        }

        BinaryPrimitives.WriteInt32LittleEndian(_bytes.AsSpan(_end), key.Length);
        key.CopyTo(_bytes.AsSpan(_end + sizeof(int)));
        _end = (int)end;
    }

    public void RemoveFirst()
    {
        _start += sizeof(int) + First.Length;
        if (IsEmpty)
        {
            Clear();
        }
    }

    public void Clear()
    {
        (_start, _end) = (0, 0);
        if (_bytes.Length > RetainedBytesMax)
        {
            _bytes = [];
        }
    }
}
