using System.Buffers;

namespace AkkaKv.Network.Channels;

/// <summary>The bytes that have arrived for a channel and are not read yet. An idle channel holds no array.</summary>
internal struct ChannelInput
{
    private byte[]? _bytes;
    private int _start;

    public int Length { get; private set; }

    public void Append(ReadOnlySpan<byte> arrived)
    {
        if (_bytes is null || _start + Length + arrived.Length > _bytes.Length)
        {
            var next = ArrayPool<byte>.Shared.Rent(Length + (Length / 4) + arrived.Length);
            Length = Read(next);
            _bytes = next;
        }

        arrived.CopyTo(_bytes.AsSpan(_start + Length));
        Length += arrived.Length;
    }

    public int Read(Span<byte> target)
    {
        var count = Math.Min(Length, target.Length);
        _bytes.AsSpan(_start, count).CopyTo(target);
        (_start, Length) = (_start + count, Length - count);
        if (Length == 0)
        {
            Clear();
        }

        return count;
    }

    public void Clear()
    {
        if (_bytes is not null)
        {
            ArrayPool<byte>.Shared.Return(_bytes);
        }

        this = default;
    }
}
