using System.Runtime.CompilerServices;

namespace AkkaKv.Protocol;

/// <summary>
/// The requests parsed from one receive buffer, reused from batch to batch: after a warm-up, filling it allocates nothing. Valid until the
/// buffer moves or <see cref="Clear"/> is called.
/// </summary>
public sealed class RequestBatch
{
    // When the request batch is cleared, its arrays of argument and request positions are discarded if they have more entries than this. Otherwise one huge
    // request would hold memory for the life of the connection.
    private const int RangesKept = 4096;

    private byte[] _buffer = [];
    private ArgumentRange[] _ranges = new ArgumentRange[16];
    private RequestBufferRange[] _requests = new RequestBufferRange[4];
    private int _rangeCount;

    /// <summary>The number of complete requests in the batch.</summary>
    public int Count { get; private set; }

    /// <summary>Whether a request has no <see cref="RequestArguments.Raw"/> bytes, as an inline command.</summary>
    public bool HasInline
    {
        get
        {
            foreach (ref readonly RequestBufferRange request in _requests.AsSpan(0, Count))
            {
                if (request.RawLength == 0)
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>The request at <paramref name="index"/>, in the order of arrival.</summary>
    public RequestArguments this[int index]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)index, (uint)Count, nameof(index));
            ref readonly RequestBufferRange request = ref _requests[index];
            return new RequestArguments(_buffer, _ranges, request.FirstRange, request.RangeCount, request.Start, request.RawLength);
        }
    }

    /// <summary>Empties the batch of requests and drops its reference to the receive buffer.</summary>
    public void Clear()
    {
        Count = 0;
        _rangeCount = 0;
        _buffer = [];
        if (_ranges.Length > RangesKept)
        {
            _ranges = new ArgumentRange[16];
        }

        if (_requests.Length > RangesKept)
        {
            _requests = new RequestBufferRange[4];
        }
    }

    internal int RangeCount => _rangeCount;

    internal void Use(byte[] buffer)
    {
        if (Count > 0 && !ReferenceEquals(_buffer, buffer))
        {
            throw new InvalidOperationException("A batch holds requests of one buffer only; clear it before parsing another buffer.");
        }

        _buffer = buffer;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal void AddRange(int offset, int length)
    {
        if (_rangeCount == _ranges.Length)
        {
            Array.Resize(ref _ranges, _ranges.Length * 2);
        }

        _ranges[_rangeCount++] = new ArgumentRange(offset, length);
    }

    internal void AddRanges(ReadOnlySpan<ArgumentRange> ranges)
    {
        while (_ranges.Length - _rangeCount < ranges.Length)
        {
            Array.Resize(ref _ranges, _ranges.Length * 2);
        }

        ranges.CopyTo(_ranges.AsSpan(_rangeCount));
        _rangeCount += ranges.Length;
    }

    /// <summary>
    /// Adds <paramref name="count"/> argument ranges (offset and length) to the batch for the caller to fill. Returns an empty span, and adds nothing, if there
    /// is no room for them yet.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal Span<ArgumentRange> TryAddRanges(int count)
    {
        if (_ranges.Length - _rangeCount < count)
        {
            return default;
        }

        _rangeCount += count;
        return _ranges.AsSpan(_rangeCount - count, count);
    }

    /// <summary>
    /// Returns the argument ranges (offset and length) added since <paramref name="firstRange"/>. The parser takes them back when their request turns out to be
    /// incomplete.
    /// </summary>
    internal ReadOnlySpan<ArgumentRange> RangesFrom(int firstRange) => _ranges.AsSpan(firstRange, _rangeCount - firstRange);

    internal void DropRangesFrom(int firstRange) => _rangeCount = firstRange;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal void AddRequest(int firstRange, int start, int rawLength)
    {
        if (Count == _requests.Length)
        {
            Array.Resize(ref _requests, _requests.Length * 2);
        }

        _requests[Count++] = new RequestBufferRange(firstRange, _rangeCount - firstRange, start, rawLength);
    }

    /// <summary>
    /// Stores the address of an argument that was received into separate memory instead of the input buffer. The address is appended after the request's
    /// argument ranges (offset and length).
    /// </summary>
    internal void AddAddress(nint address)
    {
        ArgumentRange range = ArgumentRange.OfAddress(address);
        AddRange(range.Offset, range.Length);
    }

    private readonly record struct RequestBufferRange(int FirstRange, int RangeCount, int Start, int RawLength);
}
