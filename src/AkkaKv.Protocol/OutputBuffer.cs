using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaKv.Protocol;

/// <summary>
/// A buffer of outgoing bytes: a chain of pooled 16 KB segments. Writing and consuming allocate nothing in steady state, and the whole content moves to another
/// buffer in constant time. The bytes are pinned, so their addresses may be passed to the operating system. Not thread-safe, but the pool is.
/// </summary>
public sealed class OutputBuffer : IBufferWriter<byte>
{
    /// <summary>
    /// Writes of at least this length get their own segments from <see cref="LargeArrayPool"/>, each up to <see cref="LargeSegmentMax"/> long. With ordinary
    /// small segments, such writes would exhaust the segment pool or make it too large.
    /// </summary>
    private const int LargeWriteMin = 256 * 1024;

    private const int LargeSegmentMax = 1024 * 1024;

    private OutputSegment? _head;
    private OutputSegment? _tail;

    /// <summary>The number of bytes in the output buffer.</summary>
    public long Length { get; private set; }

    /// <summary>Whether the output buffer holds no bytes.</summary>
    public bool IsEmpty => Length == 0;

    /// <summary>The bytes that the segments occupy, used or not. Output limits should count this.</summary>
    public long Capacity { get; private set; }

    /// <summary>The bytes of the output buffer's first segment; empty if the buffer is empty.</summary>
    public ReadOnlyMemory<byte> First => _head is null ? default : _head.Content;

    /// <summary>Whether all bytes lie in <see cref="First"/>, so that one plain send suffices.</summary>
    public bool IsSingleSegment => ReferenceEquals(_head, _tail);

    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        if (count > (_tail?.Free ?? 0))
        {
            throw new InvalidOperationException("More was written than the span handed out.");
        }

        if (_tail is not null)
        {
            _tail.End += count;
            Length += count;
        }
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        OutputSegment tail = TailWithRoom(sizeHint);
        return tail.Bytes.AsMemory(tail.End);
    }

    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        OutputSegment tail = TailWithRoom(sizeHint);
        return tail.Bytes.AsSpan(tail.End);
    }

    /// <summary>Appends a copy of <paramref name="bytes"/>, of any length.</summary>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        if (_tail is { } last && bytes.Length <= last.Free && !bytes.IsEmpty)
        {
            bytes.CopyTo(last.Bytes.AsSpan(last.End));
            last.End += bytes.Length;
            Length += bytes.Length;
            return;
        }

        while (bytes.Length > 0)
        {
            if (bytes.Length >= LargeWriteMin && (_tail?.Free ?? 0) == 0)
            {
                Append(OutputSegment.OfSize(Math.Min(bytes.Length, LargeSegmentMax)));
            }

            OutputSegment tail = TailWithRoom(1);
            int count = Math.Min(bytes.Length, tail.Free);
            bytes[..count].CopyTo(tail.Bytes.AsSpan(tail.End));
            tail.End += count;
            Length += count;
            bytes = bytes[count..];
        }
    }

    /// <summary>Appends memory without copying it. It is disposed of after it has been sent.</summary>
    public void Append(IMemoryOwner<byte> lent)
    {
        OutputSegment segment = OutputSegment.Of(lent);
        Length += segment.Length;
        Append(segment);
    }

    /// <summary>Like <see cref="MoveTo"/>, but copies bytes that fit into the target's last segment, so that short replies share segments.</summary>
    public void PackInto(OutputBuffer target)
    {
        if (IsSingleSegment && Length <= target._tail?.Free)
        {
            target.Write(First.Span);
            Clear();
        }
        else
        {
            MoveTo(target);
        }
    }

    /// <summary>Appends everything to <paramref name="target"/> in constant time and leaves this buffer empty.</summary>
    public void MoveTo(OutputBuffer target)
    {
        if (_head is null || ReferenceEquals(target, this))
        {
            return;
        }

        if (Length == 0)
        {
            Clear();
            return;
        }

        if (target.Length == 0)
        {
            target.Clear();
            target._head = _head;
        }
        else
        {
            target._tail!.Next = _head;
        }

        target._tail = _tail;
        target.Length += Length;
        target.Capacity += Capacity;
        _head = null;
        _tail = null;
        Length = 0;
        Capacity = 0;
    }

    /// <summary>Moves the first <paramref name="count"/> bytes to <paramref name="target"/>. Only a segment that must be split is copied.</summary>
    public void MoveFirst(long count, OutputBuffer target)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, Length);
        if (count == Length)
        {
            MoveTo(target);
            return;
        }

        while (_head is { } first && first.Length <= count)
        {
            (_head, first.Next) = (first.Next, null);
            (count, Length, Capacity) = (count - first.Length, Length - first.Length, Capacity - first.Capacity);
            target.Length += first.Length;
            target.Append(first);
        }

        target.Write(First.Span[..(int)count]);
        Consume(count);
    }

    /// <summary>Removes the first <paramref name="count"/> bytes, which have been sent.</summary>
    public void Consume(long count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, Length);
        Length -= count;
        while (_head is not null && count >= _head.Length)
        {
            OutputSegment done = _head;
            count -= done.Length;
            _head = done.Next;
            Capacity -= done.Capacity;
            OutputSegmentPool.Return(done);
        }

        if (_head is null)
        {
            _tail = null;
            return;
        }

        _head.Start += (int)count;
    }

    /// <summary>Discards the most recently written bytes, so that <paramref name="length"/> bytes are left.</summary>
    public void Truncate(long length)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(length, Length);
        if (length == 0)
        {
            Clear();
            return;
        }

        OutputSegment last = _head!;
        long before = 0;
        for (; before + last.Length < length; last = last.Next!)
        {
            before += last.Length;
        }

        last.End = last.Start + (int)(length - before);
        OutputSegment? surplus = last.Next;
        last.Next = null;
        _tail = last;
        Length = length;
        while (surplus is not null)
        {
            OutputSegment done = surplus;
            surplus = done.Next;
            Capacity -= done.Capacity;
            OutputSegmentPool.Return(done);
        }
    }

    /// <summary>Discards all buffered bytes and returns the segments to their pools.</summary>
    public void Clear()
    {
        while (_head is not null)
        {
            OutputSegment done = _head;
            _head = done.Next;
            OutputSegmentPool.Return(done);
        }

        _tail = null;
        Length = 0;
        Capacity = 0;
    }

    /// <summary>Clears the buffer but keeps the first segment, for callers that repeatedly write short data.</summary>
    public void Restart()
    {
        if (_head is not { } first || first.Bytes.Length != OutputSegmentPool.SegmentSize)
        {
            Clear();
            return;
        }

        if (first.Next is null)
        {
            (first.Start, first.End, Length) = (0, 0, 0);
            return;
        }

        _head = first.Next;
        Clear();
        first.Next = null;
        first.Start = 0;
        first.End = 0;
        Append(first);
    }

    /// <summary>
    /// Adds the buffer's non-empty segments to <paramref name="list"/> for a scatter-gather send, at most <paramref name="segmentsMax"/> of them.
    /// </summary>
    public void AddSegmentsTo(IList<ArraySegment<byte>> list, int segmentsMax = int.MaxValue)
    {
        for (OutputSegment? segment = _head; segment is not null && segmentsMax > 0; segment = segment.Next)
        {
            if (segment.Length > 0)
            {
                // The socket's scatter-gather send accepts only arrays, so a segment that is not backed by an array is copied into one.
                list.Add(MemoryMarshal.TryGetArray(segment.Content, out ArraySegment<byte> array) ? array : segment.Content.ToArray());
                segmentsMax--;
            }
        }
    }

    /// <summary>Enumerates the bytes of the buffer's segments in order, without copying or allocating.</summary>
    public OutputSegmentEnumerator GetEnumerator() => new(_head);

    /// <summary>Fills <paramref name="target"/> with the most recently written bytes.</summary>
    public void CopyLast(Span<byte> target)
    {
        if (_tail is { } tail && tail.Length >= target.Length)
        {
            tail.Content.Span[^target.Length..].CopyTo(target);
            return;
        }

        long skipped = Length - target.Length;
        foreach (ReadOnlyMemory<byte> segment in this)
        {
            ReadOnlySpan<byte> part = segment.Span[(int)Math.Min(skipped, segment.Length)..];
            part.CopyTo(target);
            target = target[part.Length..];
            skipped -= segment.Length - part.Length;
        }
    }

    /// <summary>Copies all buffered bytes into a new array.</summary>
    public byte[] ToArray()
    {
        byte[] copy = new byte[Length];
        int position = 0;
        foreach (ReadOnlyMemory<byte> segment in this)
        {
            segment.Span.CopyTo(copy.AsSpan(position));
            position += segment.Length;
        }

        return copy;
    }

    /// <summary>Returns the output buffer's last segment if it has at least <paramref name="room"/> free bytes; otherwise null.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal OutputSegment? TailWith(int room) => _tail is { } tail && tail.Free >= room ? tail : null;

    /// <summary>
    /// Commits bytes written to the segment that <see cref="TailWith"/> returned. Unlike <see cref="Advance(int)"/>, it does not validate the count.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal void Advance(OutputSegment tail, int count)
    {
        tail.End += count;
        Length += count;
    }

    /// <summary>
    /// Reserves a gap of up to <see cref="GapSize"/> bytes at the current end, for a header that is known only later; see <see cref="FillGap"/>.
    /// </summary>
    internal OutputSegment OpenGap()
    {
        OutputSegment before = TailWithRoom(GapSize);
        Append(OutputSegmentPool.Take());
        return before;
    }

    /// <summary>Fills the gap that <see cref="OpenGap"/> reserved in the output buffer with <paramref name="bytes"/>.</summary>
    internal void FillGap(OutputSegment gap, ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(gap.Bytes.AsSpan(gap.End));
        gap.End += bytes.Length;
        Length += bytes.Length;
    }

    /// <summary>The size of the gap reserved for a reply header that is written later: a type byte, 20 digits, a line end.</summary>
    internal const int GapSize = 24;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private OutputSegment TailWithRoom(int sizeHint) => _tail is { } tail && tail.Free >= Math.Max(sizeHint, 1) ? tail : AddTail(sizeHint);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private OutputSegment AddTail(int sizeHint)
    {
        OutputSegment added = sizeHint <= OutputSegmentPool.SegmentSize
            ? OutputSegmentPool.Take()
            : OutputSegment.OfSize(sizeHint);
        Append(added);
        return added;
    }

    private void Append(OutputSegment segment)
    {
        if (_tail is null)
        {
            _head = segment;
        }
        else
        {
            _tail.Next = segment;
        }

        _tail = segment;
        Capacity += segment.Capacity;
    }

    /// <summary>Enumerates the bytes of an <see cref="OutputBuffer"/>, one segment at a time.</summary>
    public struct OutputSegmentEnumerator
    {
        private OutputSegment? _next;

        internal OutputSegmentEnumerator(OutputSegment? first)
        {
            _next = first;
            Current = default;
        }

        /// <summary>The bytes of the current segment; never empty.</summary>
        public ReadOnlyMemory<byte> Current { get; private set; }

        /// <summary>Moves to the output buffer's next non-empty segment.</summary>
        public bool MoveNext()
        {
            while (_next is not null)
            {
                OutputSegment segment = _next;
                _next = segment.Next;
                if (segment.Length > 0)
                {
                    Current = segment.Content;
                    return true;
                }
            }

            return false;
        }
    }
}
