using System.Runtime.CompilerServices;

namespace AkkaKv.Protocol;

/// <summary>An argument's offset and length, relative to the first byte of its request.</summary>
internal readonly record struct ArgumentRange(int Offset, int Length)
{
    /// <summary>
    /// The special offset of an argument whose bytes are in a separate buffer rather than the connection's receive buffer. The argument's address is stored in
    /// an extra entry after the request's argument ranges.
    /// </summary>
    public const int Elsewhere = -1;

    /// <summary>
    /// Stores a 64-bit address in a range's two 32-bit fields. Used for an argument whose bytes were received outside the normal receive buffer.
    /// </summary>
    public static ArgumentRange OfAddress(nint address) => new((int)address, (int)((long)address >> 32));

    /// <summary>The memory address of a request argument, as stored in this range by <see cref="OfAddress"/>.</summary>
    public nint Address => (nint)(((long)Length << 32) | (uint)Offset);
}

/// <summary>
/// One request: the command name (index 0) and its arguments, as spans over the receive buffer. Nothing is copied, so it is valid
/// until the buffer that the batch was parsed from moves or is overwritten; <see cref="OwnedRequestArguments"/> outlives it.
/// </summary>
public struct RequestArguments
{
    private byte[] _buffer;
    private ArgumentRange[] _ranges;
    private int _first;
    private int _start;
    private int _rawLength;

    internal RequestArguments(byte[] buffer, ArgumentRange[] ranges, int first, int count, int start, int rawLength)
    {
        _buffer = buffer;
        _ranges = ranges;
        _first = first;
        Count = count;
        _start = start;
        _rawLength = rawLength;
    }

    /// <summary>The number of arguments, including the command name; never 0 for a parsed request.</summary>
    public int Count { get; private set; }

    /// <summary>The argument at <paramref name="index"/>; 0 is the command name.</summary>
    public readonly ReadOnlySpan<byte> this[int index]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)index, (uint)Count, nameof(index));
            ref readonly ArgumentRange range = ref _ranges[_first + index];
            if (range.Offset < 0)
            {
                return ExternalArgument(range.Length);
            }

            return _buffer.AsSpan(_start + range.Offset, range.Length);
        }
    }

    /// <summary>
    /// The bytes of the request exactly as they were received when it came as a RESP array, so that it can be forwarded or propagated
    /// without encoding it again; empty when it came as an inline command, or not in one piece.
    /// </summary>
    public readonly ReadOnlySpan<byte> Raw => _buffer.AsSpan(_start, _rawLength);

    /// <summary>The length of <see cref="Raw"/>.</summary>
    public readonly int RawLength => _rawLength;

    /// <summary>The sum of the lengths of all arguments in bytes.</summary>
    public readonly long TotalLength
    {
        get
        {
            long total = 0;
            for (int i = 0; i < Count; i++)
            {
                total += _ranges[_first + i].Length;
            }

            return total;
        }
    }

    /// <summary>A view of the request that starts at argument <paramref name="index"/>.</summary>
    public readonly RequestArguments From(int index) => new(_buffer, _ranges, _first + index, Count - index, _start, rawLength: 0);

    /// <summary>Copies the arguments.</summary>
    public readonly List<byte[]> ToList()
    {
        List<byte[]> words = new(Count);
        for (int i = 0; i < Count; i++)
        {
            words.Add(this[i].ToArray());
        }

        return words;
    }

    /// <summary>
    /// Copies another request into this struct; use it instead of assignment when the struct is a field of a heap object. It skips array references that are
    /// unchanged, as they usually are within a batch, and so avoids the garbage collector's write barrier.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Assign(in RequestArguments other)
    {
        if (_buffer != other._buffer || _ranges != other._ranges)
        {
            (_buffer, _ranges) = (other._buffer, other._ranges);
        }

        (_first, Count, _start, _rawLength) = (other._first, other.Count, other._start, other._rawLength);
    }

    private readonly unsafe ReadOnlySpan<byte> ExternalArgument(int length) => new((void*)_ranges[_first + Count].Address, length);
}
