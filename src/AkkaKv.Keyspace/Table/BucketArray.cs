using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Table;

/// <summary>
/// A hash table's array of buckets, whose length is a power of two. An array of at least <see cref="BucketsPerSegment"/> buckets is stored in one-page
/// segments, allocated on first write and freed individually, so creating or freeing it never causes a long pause. A smaller array is one allocation.
/// <c>default</c> means no array. Copies of the struct refer to the same array.
/// </summary>
internal unsafe struct BucketArray
{
    private const int SegmentShift = 10;
    private const int BucketsPerSegment = 1 << SegmentShift;

    // Slab blocks of up to this many buckets are aligned to cache lines; larger blocks include padding for alignment.
    private const int AlignedBuckets = 4;
    private const int AlignmentRoom = HashTableBucket.Size - sizeof(long);

    // Points to the buckets themselves if the bucket array is small, or to the table of segment addresses if it is large.
    private byte* _block;

    static BucketArray()
    {
        Debug.Assert(BucketsPerSegment * HashTableBucket.Size == PagePool.PageSize);
    }

    /// <summary>The number of buckets in the array, excluding overflow buckets.</summary>
    public long BucketCount { get; private set; }

    /// <summary>Whether the bucket array has not been allocated.</summary>
    public readonly bool IsNull => _block == null;

    /// <summary>The bit mask that turns a hash into its bucket index.</summary>
    public readonly ulong Mask => (ulong)BucketCount - 1;

    /// <summary>Bytes of native memory that the bucket array takes now, excluding overflow buckets.</summary>
    public readonly long Bytes
    {
        get
        {
            if (IsNull)
            {
                return 0;
            }

            var size = BlockSize;
            var bytes = size > SizeClasses.MaxSize ? LargeBlockHeader.CostOf(size) : SizeClasses.SizeOf(SizeClasses.ClassOf((int)size));
            for (var i = 0L; !IsSmall && i < SegmentCount; i++)
            {
                bytes += Segments[i] == null ? 0 : PagePool.PageSize;
            }

            return bytes;
        }
    }

    private readonly bool IsSmall => BucketCount < BucketsPerSegment;

    private readonly long SegmentCount => BucketCount >> SegmentShift;

    private readonly HashTableBucket** Segments => (HashTableBucket**)_block;

    private readonly HashTableBucket* FirstBucket => BucketCount <= AlignedBuckets
        ? (HashTableBucket*)_block
        : (HashTableBucket*)(((nuint)_block + HashTableBucket.Size - 1) & ~(nuint)(HashTableBucket.Size - 1));

    private readonly long BlockSize => !IsSmall ? SegmentCount * sizeof(HashTableBucket*)
        : BucketCount <= AlignedBuckets ? BucketCount * HashTableBucket.Size
        : (BucketCount * HashTableBucket.Size) + AlignmentRoom;

    /// <summary>Makes an array of empty buckets.</summary>
    public static BucketArray Create(NativeHeap heap, long bucketCount)
    {
        Debug.Assert(long.IsPow2(bucketCount));
        var array = new BucketArray { BucketCount = bucketCount };
        array._block = heap.Allocate(array.BlockSize, out _);
        NativeMemory.Clear(array._block, (nuint)array.BlockSize);
        return array;
    }

    /// <summary>The bucket at an index, or null if its segment was never allocated.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly HashTableBucket* Find(ulong index)
    {
        Debug.Assert(index <= Mask);
        if (IsSmall)
        {
            return FirstBucket + index;
        }

        var segment = Segments[index >> SegmentShift];
        return segment == null ? null : segment + (index & (BucketsPerSegment - 1));
    }

    /// <summary>The bucket at an index, for writing; allocates its segment if needed.</summary>
    public readonly HashTableBucket* Get(ulong index, NativeHeap heap)
    {
        Debug.Assert(index <= Mask);
        if (IsSmall)
        {
            return FirstBucket + index;
        }

        ref var segment = ref Segments[index >> SegmentShift];
        if (segment == null)
        {
            segment = (HashTableBucket*)heap.AllocatePage();
        }

        return segment + (index & (BucketsPerSegment - 1));
    }

    /// <summary>
    /// Frees the page-sized segment of the bucket array that ends at this bucket index, if there is one. The segment's buckets must be empty.
    /// </summary>
    public readonly void ReleaseSegmentEndingAt(ulong index, NativeHeap heap)
    {
        if (IsSmall || (index & (BucketsPerSegment - 1)) != BucketsPerSegment - 1)
        {
            return;
        }

        ref var segment = ref Segments[index >> SegmentShift];
        if (segment == null)
        {
            return;
        }

        heap.FreePage((byte*)segment);
        segment = null;
    }

    /// <summary>
    /// Frees the page-sized segment of the bucket array that starts at this bucket index, when the array is emptied from its end. The segment's buckets must be
    /// empty.
    /// </summary>
    public readonly void ReleaseSegmentStartingAt(ulong index, NativeHeap heap) => ReleaseSegmentEndingAt(index + BucketsPerSegment - 1, heap);

    /// <summary>Moves a small array out of a sparse page.</summary>
    public void Compact(NativeHeap heap)
    {
        if (IsNull || !IsSmall || BlockSize > SizeClasses.MaxSize)
        {
            return;
        }

        // The new block may need another padding to align the buckets.
        var padding = (byte*)FirstBucket - _block;
        _block = (byte*)heap.Compact(_block, SizeClasses.ClassOf((int)BlockSize));
        NativeMemory.Copy(_block + padding, FirstBucket, (nuint)(BucketCount * HashTableBucket.Size));
    }

    /// <summary>Frees the bucket array, but not its overflow buckets.</summary>
    public void Free(NativeHeap heap)
    {
        if (IsNull)
        {
            return;
        }

        if (!IsSmall)
        {
            for (var i = 0L; i < SegmentCount; i++)
            {
                if (Segments[i] != null)
                {
                    heap.FreePage((byte*)Segments[i]);
                }
            }
        }

        var size = BlockSize;
        heap.Free(_block, size > SizeClasses.MaxSize ? SizeClasses.Large : SizeClasses.ClassOf((int)size));
        this = default;
    }
}
