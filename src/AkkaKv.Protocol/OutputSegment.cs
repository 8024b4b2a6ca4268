using System.Buffers;

namespace AkkaKv.Protocol;

/// <summary>A segment of an <see cref="OutputBuffer"/>: an array or borrowed memory, its filled range, and a link to the next segment.</summary>
internal sealed class OutputSegment(byte[] bytes, IMemoryOwner<byte>? lent = null)
{
    public readonly byte[] Bytes = bytes;
    public int Start;
    public int End;
    public OutputSegment? Next;

    public int Length => End - Start;

    /// <summary>The filled part of the segment.</summary>
    public ReadOnlyMemory<byte> Content => lent is null ? Bytes.AsMemory(Start, Length) : lent.Memory[Start..End];

    /// <summary>The memory that the output segment occupies, in bytes.</summary>
    public int Capacity => lent?.Memory.Length ?? Bytes.Length;

    /// <summary>Creates a segment over borrowed memory, which it disposes of on release.</summary>
    public static OutputSegment Of(IMemoryOwner<byte> lent) => new([], lent) { End = lent.Memory.Length };

    /// <summary>Releases borrowed memory or a large array. Returns false for a standard segment, which belongs in the pool.</summary>
    public bool TryRelease()
    {
        if (lent is not null)
        {
            lent.Dispose();
        }
        else if (Bytes.Length != OutputSegmentPool.SegmentSize)
        {
            LargeArrayPool.Release(Bytes);
        }
        else
        {
            return false;
        }

        return true;
    }

    /// <summary>Creates a segment with a pinned array of at least <paramref name="size"/> bytes.</summary>
    public static OutputSegment OfSize(int size) =>
        new(size > OutputSegmentPool.SegmentSize ? LargeArrayPool.Take(size) : GC.AllocateUninitializedArray<byte>(size, pinned: true));

    public int Free => lent is null ? Bytes.Length - End : 0;
}

/// <summary>
/// The process-wide pool of 16 KB output buffer segments. It is accessed only once per segment, so a briefly held lock is cheaper than a lock-free design, and
/// a preempted thread cannot cause a segment to be handed out twice.
/// </summary>
internal static class OutputSegmentPool
{
    /// <summary>The size of a pooled segment, in bytes.</summary>
    public const int SegmentSize = 16 * 1024;

    /// <summary>The maximum number of pooled output segments: 16 MB in total.</summary>
    private const int SegmentsKept = 1024;

    private static readonly Lock Gate = new();
    private static OutputSegment? _free;
    private static int _count;

    public static OutputSegment Take()
    {
        lock (Gate)
        {
            OutputSegment? segment = _free;
            if (segment is not null)
            {
                _free = segment.Next;
                segment.Next = null;
                _count--;
                return segment;
            }
        }

        return new OutputSegment(LargeArrayPool.TakeExactly(SegmentSize));
    }

    public static void Return(OutputSegment segment)
    {
        if (segment.TryRelease())
        {
            return;
        }

        segment.Start = 0;
        segment.End = 0;
        segment.Next = null;
        lock (Gate)
        {
            if (_count < SegmentsKept)
            {
                segment.Next = _free;
                _free = segment;
                _count++;
                return;
            }
        }

        // Return the segment's array to the pool of large arrays. Left to the garbage collector, it would stay in memory until the next full collection, which
        // may never happen.
        LargeArrayPool.Return(segment.Bytes);
    }
}
