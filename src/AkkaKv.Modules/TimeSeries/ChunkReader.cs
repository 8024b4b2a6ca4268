using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace AkkaKv.Modules.TimeSeries;

/// <summary>Decodes the samples of a <see cref="SampleChunk"/>. It checks each read, so it can also validate a chunk from a file.</summary>
internal unsafe struct ChunkReader(in SampleChunk chunk)
{
    private readonly ulong* _words = (ulong*)chunk.Data.Start;
    private readonly int _bits = chunk.Bits;
    private readonly int _count = chunk.Count;
    private readonly bool _isPlain = chunk.IsPlain;
    private long _time = chunk.FirstTime;
    private ulong _valueBits = chunk.FirstValueBits;
    private long _interval;
    private int _position;
    private int _index;
    private int _width;
    private int _trailing = 32;

    public readonly Sample Current => new(_time, BitConverter.UInt64BitsToDouble(_valueBits));

    /// <exception cref="InvalidDataException">The chunk is damaged.</exception>
    public bool MoveNext()
    {
        if (_index == _count)
        {
            return false;
        }

        if (_isPlain)
        {
            _time = (long)Take(64);
            _valueBits = Take(64);
        }
        else if (_index > 0)
        {
            ReadTime();
            ReadValue();
        }

        _index++;
        return true;
    }

    /// <summary>Sets the fields with which a chunk continues after the samples that were read.</summary>
    public readonly void CopyEndTo(ref SampleChunk target)
    {
        (target.LastTime, target.LastValueBits, target.LastInterval, target.Bits) = (_time, _valueBits, _interval, _position);
        (target.Leading, target.Trailing) = ((byte)(64 - _width - _trailing), (byte)_trailing);
    }

    [DoesNotReturn]
    private static void ThrowDamaged() => throw new InvalidDataException("a time series has a damaged chunk");

    private void ReadTime()
    {
        var ones = 0;
        while (ones < SampleChunk.ChangeWidths.Length - 1 && Take(1) == 1)
        {
            ones++;
        }

        if (ones > 0)
        {
            int width = SampleChunk.ChangeWidths[ones];
            _interval += (long)(Take(width) << (64 - width)) >> (64 - width);
        }

        _time += _interval;
    }

    private void ReadValue()
    {
        if (Take(1) == 0)
        {
            return;
        }

        if (Take(1) == 1)
        {
            var leading = (int)Take(SampleChunk.LeadingBits);
            _width = (int)Take(SampleChunk.WidthBits) + 1;
            _trailing = 64 - leading - _width;
        }

        if (_trailing < 0 || _width == 0)
        {
            ThrowDamaged();
        }

        _valueBits ^= Take(_width) << _trailing;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ulong Take(int width)
    {
        if (_position + width > _bits)
        {
            ThrowDamaged();
        }

        var word = _words + (_position >> 6);
        var offset = _position & 63;
        var number = offset + width > 64 ? (word[0] >> offset) | (word[1] << (64 - offset)) : word[0] >> offset;
        _position += width;
        return number & (ulong.MaxValue >> (64 - width));
    }
}
