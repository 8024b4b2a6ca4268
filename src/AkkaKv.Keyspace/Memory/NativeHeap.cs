using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaKv.Keyspace.Memory;

/// <summary>
/// The native memory of databases or an index: slab blocks for entries, pages for tables, and large blocks for the rest. It counts every byte and can free
/// everything without visiting it. Used by one thread at a time; it may move to another thread as a whole.
/// </summary>
internal sealed unsafe class NativeHeap : IDisposable
{
    /// <summary>Blocks of at least this capacity are slow to free, so another thread frees them if one is available.</summary>
    private const long BackgroundFreeBytesMin = 16 * 1024 * 1024;

    private readonly PagePool _pages;
    private readonly PartiallyFilledPages _partialPages = new();
    private readonly nint[] _currentPages = new nint[SizeClasses.Count];
    private readonly long[] _pageCounts = new long[SizeClasses.Count];
    private readonly long[] _usedBlocks = new long[SizeClasses.Count];
    private readonly SlabBlockMisuseDetector? _guard;
    private LargeBlockHeader* _largeBlocks;
    private long _largeBytes;
    private long _reclaimCount;
    private SharedHeapState _context;
    private bool _disposed;

    /// <param name="context">The state shared with the store's other heaps.</param>
    /// <param name="guarded">Whether the heap poisons freed blocks and checks every free. For tests only, because it is slow.</param>
    public NativeHeap(SharedHeapState context, bool guarded = false)
    {
        _context = context;
        _pages = new PagePool(context);
        _guard = guarded ? new SlabBlockMisuseDetector() : null;
    }

    /// <summary>Creates a standalone heap that is not part of any key-value store.</summary>
    public NativeHeap(bool guarded = false)
        : this(new SharedHeapState(OperatingSystemMemorySource.Instance), guarded)
    {
    }

    /// <summary>Bytes of the heap in use: blocks at their full size, headers of pages and blocks, and tables.</summary>
    public long UsedBytes { get; private set; }

    /// <summary>
    /// The initial "visited" bits of a new key's entry, one bit per snapshot. They are set so that every running snapshot treats the new key as already visited
    /// and skips it.
    /// </summary>
    public byte EntryMarks { get; set; }

    /// <summary>The initial LRU or LFU eviction data of a newly created key.</summary>
    public uint NewEntryClock => _context.NewEntryClock;

    /// <summary>
    /// The state that this memory heap shares with the other heaps of its store. When the heap moves to another store or is detached to be freed, the state is
    /// replaced and the heap's usage counts are transferred.
    /// </summary>
    public SharedHeapState Context
    {
        get => _context;
        set
        {
            _context.UsedBytes -= UsedBytes;
            _context.ReclaimCount -= _reclaimCount;
            _context = value;
            _context.ReclaimCount += _reclaimCount;
            _context.UsedBytes += UsedBytes;
            _pages.Context = value;
        }
    }

    /// <summary>The snapshots that are iterating over large values in this heap.</summary>
    public Snapshots.LargeValueSnapshotRegistry Walks { get; } = new();

    /// <summary>The large flat values in this heap that snapshots are reading.</summary>
    public Snapshots.FlatValueSnapshotRegistry FlatValues { get; } = new();

    /// <summary>Bytes taken from the operating system, in use or not.</summary>
    public long ReservedBytes => _pages.ReservedBytes + _largeBytes;

    /// <summary>The total size in bytes of the large allocations, and of the memory pages that are at least partly in use.</summary>
    public long ActiveBytes => _pages.ActiveBytes + _largeBytes;

    /// <summary>Bytes backed by physical memory: active bytes and free pages kept for reuse.</summary>
    public long ResidentBytes => ActiveBytes + (_pages.IdlePages * PagePool.PageSize);

    /// <summary>Bytes of the blocks that are too large for a slab page.</summary>
    public long LargeBytes => _largeBytes;

    /// <summary>The part of <see cref="UsedBytes"/> that an index no longer needs, and frees in the background. Eviction counts it as freed.</summary>
    public long RetiredBytes { get; set; }

    /// <summary>The number of blocks that compaction has examined, moved or not.</summary>
    public long ExaminedBlocks { get; private set; }

    /// <summary>The number of blocks that compaction has moved.</summary>
    public long MovedBlocks { get; private set; }

    /// <summary>Adjusts the count of deleted values and flushed keys that wait to be freed.</summary>
    public void CountReclaims(long change)
    {
        _reclaimCount += change;
        _context.ReclaimCount += change;
    }

    /// <summary>The number of slab pages that hold blocks of a size class.</summary>
    public long PageCount(int sizeClass) => _pageCounts[sizeClass];

    /// <summary>The number of slab blocks of a size class that are in use.</summary>
    public long UsedBlocks(int sizeClass) => _usedBlocks[sizeClass];

    /// <summary>
    /// Prepares the heap for memory compaction, so that moved allocations go to the fullest pages instead of the page currently being filled.
    /// </summary>
    public void BeginMoving()
    {
        for (var sizeClass = 0; sizeClass < SizeClasses.Count; sizeClass++)
        {
            var page = (SlabPage*)_currentPages[sizeClass];
            if (page == null)
            {
                continue;
            }

            _currentPages[sizeClass] = 0;
            _partialPages.Add(page, (byte)sizeClass);
        }
    }

    /// <summary>Whether a slab block should move: its page is sparse, another page has room, and compacting the size class would free a page.</summary>
    public bool ShouldMove(byte* block, byte sizeClass)
    {
        ExaminedBlocks++;
        if (sizeClass == SizeClasses.Large)
        {
            return false;
        }

        var page = SlabPage.Of(block);
        if (page->IsFull || (nint)page == _currentPages[sizeClass] || !IsSparse(page, sizeClass))
        {
            return false;
        }

        if ((_pageCounts[sizeClass] * page->Capacity) - _usedBlocks[sizeClass] < page->Capacity)
        {
            return false;
        }

        return _currentPages[sizeClass] != 0 || _partialPages.Fullest(sizeClass) != page;
    }

    /// <summary>Moves a slab block to a fuller page and returns its new address. The caller must update all pointers to it.</summary>
    public byte* Move(byte* block, byte sizeClass)
    {
        var moved = AllocateSlab(sizeClass);
        MovedBlocks++;
        var size = SizeClasses.SizeOf(sizeClass);
        Buffer.MemoryCopy(block, moved, size, size);
        FreeSlab(block, sizeClass);
        return moved;
    }

    /// <summary>Moves a block if that helps to empty its page, and returns its address. The block may be null.</summary>
    public void* Compact(void* block, byte sizeClass) => block != null && ShouldMove((byte*)block, sizeClass) ? Move((byte*)block, sizeClass) : block;

    /// <summary>
    /// Returns some free memory pages to the system: an eighth of those beyond a reserve kept for the next allocations, at most <paramref name="pagesMax"/>. If
    /// this is called regularly, the process size follows memory usage, and a brief drop in usage releases few pages.
    /// </summary>
    public long ReleaseSomeIdle(long pagesMax)
    {
        const int reservePages = 16;
        const int releaseShare = 8;
        var excess = _pages.IdlePages - reservePages;
        return excess <= 0 ? 0 : _pages.ReleaseIdle(Math.Min((excess + releaseShare - 1) / releaseShare, pagesMax));
    }

    /// <summary>Returns the memory of all free pages to the system.</summary>
    public long ReleaseAllIdle() => _pages.ReleaseIdle(long.MaxValue);

    /// <summary>Takes a block of at least <paramref name="size"/> bytes with undefined content.</summary>
    /// <exception cref="OutOfMemoryException">The system has no more memory.</exception>
    public byte* Allocate(long size, out byte sizeClass)
    {
        Debug.Assert(size > 0 && !_disposed);
        if (size > SizeClasses.MaxSize)
        {
            sizeClass = SizeClasses.Large;
            return AllocateLarge(size);
        }

        sizeClass = SizeClasses.ClassOf((int)size);
        return AllocateSlab(sizeClass);
    }

    /// <summary>Frees a block from <see cref="Allocate"/>.</summary>
    public void Free(byte* block, byte sizeClass)
    {
        if (sizeClass == SizeClasses.Large)
        {
            FreeLarge(block);
        }
        else
        {
            FreeSlab(block, sizeClass);
        }
    }

    /// <summary>The capacity of an allocated block, in bytes.</summary>
    public static long CapacityOf(byte* block, byte sizeClass) =>
        sizeClass == SizeClasses.Large ? LargeBlockHeader.Of(block)->Capacity : SizeClasses.SizeOf(sizeClass);

    /// <summary>Bytes of memory that an allocated block takes, including overhead.</summary>
    public static long CostOf(byte* block, byte sizeClass) =>
        sizeClass == SizeClasses.Large ? LargeBlockHeader.CostOf(LargeBlockHeader.Of(block)->Capacity) : SizeClasses.SizeOf(sizeClass);

    /// <summary>Allocates a whole page, filled with zeros.</summary>
    public byte* AllocatePage()
    {
        var page = _pages.Rent();
        NativeMemory.Clear(page, PagePool.PageSize);
        Count(PagePool.PageSize);
        return page;
    }

    /// <summary>Frees a page from <see cref="AllocatePage"/>.</summary>
    public void FreePage(byte* page)
    {
        _pages.Return(page);
        Count(-PagePool.PageSize);
    }

    /// <summary>Allocates a large block with undefined content.</summary>
    public byte* AllocateLarge(long capacity)
    {
        var block = LargeBlockHeader.Create(capacity, _context.Source);
        Link(block);
        return LargeBlockHeader.Content(block);
    }

    /// <summary>Frees a block from <see cref="AllocateLarge"/>.</summary>
    public void FreeLarge(byte* content)
    {
        var block = LargeBlockHeader.Of(content);
        Unlink(block);
        if (block->Capacity >= BackgroundFreeBytesMin && _context.BackgroundFree is { } free)
        {
            free(new MemoryPendingFree(block, _context.Source, keys: 0));
        }
        else
        {
            LargeBlockHeader.Free(block, _context.Source);
        }
    }

    /// <summary>Changes a large block's capacity, keeping the content that fits. Returns the new address.</summary>
    public byte* ResizeLarge(byte* content, long capacity)
    {
        var block = LargeBlockHeader.Of(content);
        Unlink(block);
        try
        {
            block = LargeBlockHeader.Resize(block, capacity, _context.Source);
        }
        finally
        {
            Link(block);
        }

        return LargeBlockHeader.Content(block);
    }

    /// <summary>Detaches a large block from this heap. The caller frees it.</summary>
    public LargeBlockHeader* DetachLarge(byte* content)
    {
        var block = LargeBlockHeader.Of(content);
        Unlink(block);
        return block;
    }

    /// <summary>Takes over a large block that is in no heap.</summary>
    public byte* AttachLarge(LargeBlockHeader* block)
    {
        Link(block);
        return LargeBlockHeader.Content(block);
    }

    /// <summary>Frees all memory, including blocks still in use. All addresses become invalid.</summary>
    public void Dispose()
    {
        if (_disposed)
        {
            return;
        }

        _disposed = true;
        while (_largeBlocks != null)
        {
            var block = _largeBlocks;
            _largeBlocks = block->Next;
            LargeBlockHeader.Free(block, _context.Source);
        }

        _largeBytes = 0;
        _pages.Dispose();
        _partialPages.Clear();
        Array.Clear(_currentPages);
        Array.Clear(_pageCounts);
        Array.Clear(_usedBlocks);
        Count(-UsedBytes);
        CountReclaims(-_reclaimCount);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Count(long bytes)
    {
        UsedBytes += bytes;
        _context.UsedBytes += bytes;
    }

    private byte* AllocateSlab(byte sizeClass)
    {
        var page = (SlabPage*)_currentPages[sizeClass];
        if (page == null)
        {
            page = ChoosePage(sizeClass);
        }

        var block = page->Take(out var wasUsedBefore);
        if (page->IsFull)
        {
            _currentPages[sizeClass] = 0;
        }

        var size = SizeClasses.SizeOf(sizeClass);
        _usedBlocks[sizeClass]++;
        Count(size);
        _guard?.Taken(block, size, wasUsedBefore);
        return block;
    }

    private void FreeSlab(byte* block, byte sizeClass)
    {
        var size = SizeClasses.SizeOf(sizeClass);
        _guard?.Freed(block, size);
        _usedBlocks[sizeClass]--;
        Count(-size);
        var page = SlabPage.Of(block);
        var wasFull = page->IsFull;
        page->PutBack(block);
        if ((nint)page == _currentPages[sizeClass])
        {
            if (page->IsEmpty)
            {
                _currentPages[sizeClass] = 0;
                RemoveSlabPage(page, sizeClass);
            }

            return;
        }

        if (wasFull)
        {
            if (page->IsEmpty)
            {
                RemoveSlabPage(page, sizeClass);
            }
            else
            {
                _partialPages.Add(page, sizeClass);
            }
        }
        else if (page->IsEmpty)
        {
            _partialPages.Remove(page, sizeClass);
            RemoveSlabPage(page, sizeClass);
        }
        else if (page->IsBelowBand)
        {
            _partialPages.Remove(page, sizeClass);
            _partialPages.Add(page, sizeClass);
        }
    }

    /// <summary>
    /// Whether memory compaction should empty a slab page. If the pages of its size class are at least half full on average, those at or below the average are
    /// emptied. Otherwise every page that is not nearly full is emptied, because moving all allocations once is cheaper than moving half of them several times.
    /// </summary>
    private bool IsSparse(SlabPage* page, int sizeClass)
    {
        var isHalfFull = _usedBlocks[sizeClass] * 2 >= _pageCounts[sizeClass] * page->Capacity;
        return isHalfFull ? page->Used * _pageCounts[sizeClass] <= _usedBlocks[sizeClass] : page->Used * 8 < page->Capacity * 7;
    }

    /// <summary>Chooses the slab page for the next allocations of a size class: the fullest page with room, or a new one.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private SlabPage* ChoosePage(byte sizeClass)
    {
        var page = _partialPages.Fullest(sizeClass);
        if (page != null)
        {
            _partialPages.Remove(page, sizeClass);
        }
        else
        {
            page = SlabPage.Format(_pages.Rent(), SizeClasses.SizeOf(sizeClass));
            _pageCounts[sizeClass]++;
            Count(SlabPage.HeaderSize);
        }

        _currentPages[sizeClass] = (nint)page;
        return page;
    }

    private void RemoveSlabPage(SlabPage* page, byte sizeClass)
    {
        _pageCounts[sizeClass]--;
        Count(-SlabPage.HeaderSize);
        _pages.Return((byte*)page);
    }

    private void Link(LargeBlockHeader* block)
    {
        var cost = LargeBlockHeader.CostOf(block->Capacity);
        Count(cost);
        _largeBytes += cost;
        block->IsInHeap = true;
        block->Previous = null;
        block->Next = _largeBlocks;
        if (_largeBlocks != null)
        {
            _largeBlocks->Previous = block;
        }

        _largeBlocks = block;
    }

    private void Unlink(LargeBlockHeader* block)
    {
        var cost = LargeBlockHeader.CostOf(block->Capacity);
        Count(-cost);
        _largeBytes -= cost;
        block->IsInHeap = false;
        if (block->Previous != null)
        {
            block->Previous->Next = block->Next;
        }
        else
        {
            _largeBlocks = block->Next;
        }

        if (block->Next != null)
        {
            block->Next->Previous = block->Previous;
        }
    }
}
