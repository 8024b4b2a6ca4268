using System.Diagnostics;
using System.Runtime.InteropServices;
using AkkaKv.Platform;

namespace AkkaKv.Keyspace.Memory;

/// <summary>
/// The header of a block that is too large for a slab page. It links the large blocks of one heap, so that a heap can be freed without walking its keys.
/// Callers hold the address of the bytes after the header.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct LargeBlockHeader
{
    /// <summary>The size in bytes of a large memory block's header, chosen so that the content keeps malloc's 16-byte alignment.</summary>
    public const int HeaderSize = 32;

    /// <summary>
    /// The allocation size from which malloc gives each block its own memory mapping, rounded up to whole pages; see <see cref="MallocTrimmer"/>.
    /// </summary>
    public const int MmapThreshold = MallocTrimmer.MapThresholdBytes;
    private const long SystemPageSize = 4096;

    public LargeBlockHeader* Previous;
    public LargeBlockHeader* Next;

    /// <summary>The block's capacity in bytes, excluding the header.</summary>
    public long Capacity;

    /// <summary>The number of readers (<see cref="CopyOnWriteStringReference"/>) that hold a reference to the block, not counting its owner.</summary>
    private int _readerCount;

    /// <summary>Whether a heap owns and counts the block.</summary>
    public bool IsInHeap;

    /// <summary>Returns the header of the large memory block whose content starts at <paramref name="content"/>.</summary>
    public static LargeBlockHeader* Of(byte* content) => (LargeBlockHeader*)(content - HeaderSize);

    /// <summary>The address of the content that follows a large block's header.</summary>
    public static byte* Content(LargeBlockHeader* block) => (byte*)block + HeaderSize;

    /// <summary>The total memory in bytes that a large block of the given capacity uses, including its header and malloc's overhead and rounding.</summary>
    public static long CostOf(long capacity)
    {
        var size = capacity + HeaderSize + sizeof(long);
        return size >= MmapThreshold
            ? (size + sizeof(long) + SystemPageSize - 1) & -SystemPageSize
            : (size + 15) & -16;
    }

    /// <summary>Allocates a large memory block with undefined content. The block is not yet in any heap's list of blocks.</summary>
    /// <exception cref="OutOfMemoryException">The system has no more memory.</exception>
    public static LargeBlockHeader* Create(long capacity, NativeMemorySource source) => Create(capacity, source, out _);

    /// <summary>
    /// Allocates a large memory block that is not yet in any heap's list of blocks. <paramref name="isFresh"/> is true if the block is newly allocated rather
    /// than reused, so that its pages may not be backed by physical memory yet.
    /// </summary>
    public static LargeBlockHeader* Create(long capacity, NativeMemorySource source, out bool isFresh)
    {
        Debug.Assert(capacity > 0);
        var size = SizeOf(capacity, source);
        var block = source.BlockCache is { } stock ? (LargeBlockHeader*)stock.Take(size) : null;
        isFresh = block == null;
        if (isFresh)
        {
            block = (LargeBlockHeader*)source.Allocate(size);
            MallocTrimmer.NoteReuse((long)size);
        }

        *block = new LargeBlockHeader { Capacity = capacity };
        return block;
    }

    /// <summary>Adds a reference to a large memory block. Each holder releases its reference with <c>Free</c>, as the block's owner does.</summary>
    public static void Share(LargeBlockHeader* block) => Interlocked.Increment(ref block->_readerCount);

    /// <summary>
    /// Whether a reader holds a reference to the memory block, in which case the block must not be modified. Once false, this stays false until the block's
    /// owner shares it again.
    /// </summary>
    public static bool IsShared(LargeBlockHeader* block) => Volatile.Read(ref block->_readerCount) != 0;

    /// <summary>Releases one reference to a large memory block that is in no heap's list, and frees the block if that was the last reference.</summary>
    public static void Free(LargeBlockHeader* block, NativeMemorySource source)
    {
        if (IsShared(block) && Interlocked.Decrement(ref block->_readerCount) >= 0)
        {
            return;
        }

        var size = SizeOf(block->Capacity, source);
        if (source.BlockCache is not { } stock)
        {
            source.Free((byte*)block);
        }
        else if (!stock.TryPut((byte*)block, size))
        {
            stock.Discard((byte*)block, size);
        }
    }

    /// <summary>Changes the capacity of a large memory block that is in no heap's list, keeping the content that fits. Returns the new address.</summary>
    /// <exception cref="OutOfMemoryException">The system has no more memory; the block is as it was.</exception>
    public static LargeBlockHeader* Resize(LargeBlockHeader* block, long capacity, NativeMemorySource source)
    {
        var size = SizeOf(capacity, source);
        if (size != SizeOf(block->Capacity, source))
        {
            block = (LargeBlockHeader*)source.Resize((byte*)block, size);
            MallocTrimmer.NoteSurplus((long)SizeOf(block->Capacity, source));
            MallocTrimmer.NoteReuse((long)size);
        }

        block->Capacity = capacity;
        return block;
    }

    private static nuint SizeOf(long capacity, NativeMemorySource source)
    {
        var size = (nuint)capacity + HeaderSize;
        return source.BlockCache is null ? size : LargeBlockCache.RoundUp(size);
    }
}
