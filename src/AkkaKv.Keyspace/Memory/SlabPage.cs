using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaKv.Keyspace.Memory;

/// <summary>
/// The header of a page that is divided into blocks of one size class. It is at the page's start, so masking a block's address finds it. Unused blocks are
/// allocated from the front, so a new page is touched only as far as it is filled. Freed blocks form a list through their first eight bytes.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct SlabPage
{
    /// <summary>The size of a slab page's header. It is one cache line, so that 64-byte blocks are aligned to cache lines.</summary>
    public const int HeaderSize = 64;

    /// <summary>Bytes of a slab page that are available for blocks.</summary>
    public const int PayloadSize = PagePool.PageSize - HeaderSize;

    public SlabPage* Previous;
    public SlabPage* Next;
    private byte* _freed;
    private ushort _blockSize;
    private ushort _capacity;
    private ushort _nextUnusedIndex;
    private ushort _used;
    private ushort _bandFloor;

    /// <summary>Whether the slab page has no free block.</summary>
    public readonly bool IsFull => _used == _capacity;

    /// <summary>Whether no block of the slab page is in use.</summary>
    public readonly bool IsEmpty => _used == 0;

    /// <summary>The slab page's fullness level when it was last classified, from 0 to <see cref="PartiallyFilledPages.Bands"/> - 1.</summary>
    public byte Band { get; private set; }

    /// <summary>Whether enough of the slab page's blocks were freed for it to drop to a lower fullness level.</summary>
    public readonly bool IsBelowBand => _used < _bandFloor;

    /// <summary>The number of the slab page's blocks that are in use.</summary>
    public readonly int Used => _used;

    /// <summary>The number of blocks that fit into the slab page.</summary>
    public readonly int Capacity => _capacity;

    /// <summary>The page that a slab block lies in.</summary>
    public static SlabPage* Of(byte* block) => (SlabPage*)((nuint)block & ~(nuint)(PagePool.PageSize - 1));

    /// <summary>Initializes raw memory as an empty slab page.</summary>
    public static SlabPage* Format(byte* page, int blockSize)
    {
        var slab = (SlabPage*)page;
        *slab = default;
        slab->_blockSize = (ushort)blockSize;
        slab->_capacity = (ushort)(PayloadSize / blockSize);
        return slab;
    }

    /// <summary>Allocates a block from the slab page; <paramref name="wasUsedBefore"/> tells whether the block was freed earlier.</summary>
    public byte* Take(out bool wasUsedBefore)
    {
        Debug.Assert(!IsFull);
        _used++;
        var block = _freed;
        wasUsedBefore = block != null;
        if (block != null)
        {
            _freed = *(byte**)block;
            return block;
        }

        // A slab page is always in native memory, so taking its address needs no pinning.
        return (byte*)Unsafe.AsPointer(ref this) + HeaderSize + (_nextUnusedIndex++ * (nuint)_blockSize);
    }

    /// <summary>Recomputes the slab page's fullness level from the number of blocks in use.</summary>
    public void EnterBand()
    {
        Band = (byte)(_used * PartiallyFilledPages.Bands / (_capacity + 1));
        _bandFloor = (ushort)(((Band * (_capacity + 1)) + PartiallyFilledPages.Bands - 1) / PartiallyFilledPages.Bands);
    }

    /// <summary>Returns a block to the slab page's free list.</summary>
    public void PutBack(byte* block)
    {
        Debug.Assert(_used > 0 && ((nuint)block - HeaderSize & (PagePool.PageSize - 1)) % _blockSize == 0, "Not a block of this page.");
        *(byte**)block = _freed;
        _freed = block;
        _used--;
    }
}
