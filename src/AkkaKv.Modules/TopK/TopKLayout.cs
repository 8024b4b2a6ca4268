using System.Runtime.InteropServices;

namespace AkkaKv.Modules.TopK;

/// <summary>
/// The header of a top-k list in memory. It is followed by the buckets row by row, the min-heap of the top k items, and the text of those items.
/// </summary>
[StructLayout(LayoutKind.Sequential, Size = Size)]
internal struct TopKHeader
{
    public const int Size = 32;

    public double Decay;
    public int K;
    public int Width;
    public int Depth;

    /// <summary>
    /// The number of additions to the top-k list; wraps around on overflow. It is the random seed for <see cref="BucketDecay"/>, and is saved with the list.
    /// </summary>
    public uint Additions;

    /// <summary>The bytes used in the buffer that stores the text of a top-k list's items, including items that have since dropped out of the list.</summary>
    public int TextEnd;

    /// <summary>The total size in bytes of the items currently in the top-k list.</summary>
    public int ItemBytes;
}

/// <summary>A HeavyKeeper bucket: the fingerprint and count of the item that holds it. Files use the same layout.</summary>
internal record struct TopKBucket(uint Fingerprint, uint Count)
{
    public const int Size = 8;
}

/// <summary>One of the k listed items. They form a min-heap by count.</summary>
internal record struct TopKHeapItem(uint Fingerprint, uint Count, int TextStart, int Length)
{
    public const int Size = 16;

    /// <summary>
    /// Whether this position in the top-k heap is empty. An item that is the empty string does not count as empty, because its fingerprint is not zero.
    /// </summary>
    public readonly bool IsVacant => Length == 0 && Fingerprint == 0;
}

/// <summary>
/// An item of the top-k heap as RDB files store it: the raw bytes of a C struct in 64-bit Redis. Redis overwrites the pointer on loading and never reads the
/// padding, so the first item's padding carries <see cref="TopKHeader.Additions"/>.
/// </summary>
internal record struct RdbTopKHeapItem(uint Fingerprint, uint Length, ulong Pointer, uint Count, uint Padding)
{
    public const int Size = 24;
}
