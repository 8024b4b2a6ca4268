using System.Diagnostics;
using System.Numerics;

namespace AkkaKv.Keyspace.Memory;

/// <summary>
/// Allocates aligned 64 KB pages from 2 MB chunks of the operating system. Completely free chunks are unmapped, except one that avoids repeated mapping when
/// usage hovers around a chunk boundary. Free pages in other chunks are released by <see cref="ReleaseIdle"/>: they stay mapped and read as zero on next use.
/// Used by one thread; may move to another with its owner.
/// </summary>
internal sealed unsafe class PagePool(SharedHeapState context) : IDisposable
{
    /// <summary>Bytes of a page, and its alignment.</summary>
    public const int PageSize = 64 * 1024;

    /// <summary>The size in bytes of each memory chunk that the page pool requests from the operating system.</summary>
    public const int ChunkSize = PagesPerChunk * PageSize;

    private const int PagesPerChunk = 32;

    private readonly Dictionary<nint, MappedPageChunk> _chunks = [];
    private MappedPageChunk? _available;
    private int _emptyChunks;
    private long _rentedPages;

    /// <summary>The heap context, which maps and unmaps the pool's chunks.</summary>
    public SharedHeapState Context { get; set; } = context;

    /// <summary>Bytes taken from the operating system, resident or not.</summary>
    public long ReservedBytes => (long)_chunks.Count * ChunkSize;

    /// <summary>The total size in bytes of the pool's pages that are in use.</summary>
    public long ActiveBytes => _rentedPages * PageSize;

    /// <summary>Free pages that were used before and are still backed by physical memory.</summary>
    public long IdlePages { get; private set; }

    /// <summary>Allocates a page with undefined content.</summary>
    /// <exception cref="OutOfMemoryException">The system has no more memory.</exception>
    public byte* Rent()
    {
        var chunk = _available ?? AddChunk();
        if (chunk.FreePages == uint.MaxValue)
        {
            _emptyChunks--;
        }

        var idle = chunk.FreePages & chunk.BackedPages;
        var index = BitOperations.TrailingZeroCount(idle != 0 ? idle : chunk.FreePages);
        var bit = 1u << index;
        chunk.FreePages &= ~bit;
        chunk.BackedPages |= bit;
        var page = chunk.Start + ((nuint)index * PageSize);
        if (idle != 0)
        {
            IdlePages--;
        }
        else
        {
            Context.Source.Populate(page, PageSize);
        }

        _rentedPages++;
        if (chunk.FreePages == 0)
        {
            Unlink(chunk);
        }

        return page;
    }

    /// <summary>Returns a page to the pool.</summary>
    public void Return(byte* page)
    {
        var start = (nint)page & ~(nint)(ChunkSize - 1);
        var chunk = _chunks[start];
        var bit = 1u << (int)((page - chunk.Start) / PageSize);
        Debug.Assert((chunk.FreePages & bit) == 0, "The page was given back twice.");
        if (chunk.FreePages == 0)
        {
            Link(chunk);
        }

        chunk.FreePages |= bit;
        IdlePages++;
        _rentedPages--;
        if (chunk.FreePages != uint.MaxValue)
        {
            return;
        }

        if (++_emptyChunks > 1)
        {
            _emptyChunks--;
            Unlink(chunk);
            _chunks.Remove(start);
            IdlePages -= BitOperations.PopCount(chunk.BackedPages);
            Context.UnmapChunk(chunk.Start);
        }
    }

    /// <summary>Releases the physical memory of at most <paramref name="pages"/> free pages, and returns how many.</summary>
    public long ReleaseIdle(long pages)
    {
        var released = 0L;
        for (var chunk = _available; chunk != null && released < pages && IdlePages > 0; chunk = chunk.Next)
        {
            // Release adjacent free pages with one system call. Each run of set bits in the page mask is one such range.
            for (var idle = chunk.FreePages & chunk.BackedPages; idle != 0 && released < pages;)
            {
                var first = BitOperations.TrailingZeroCount(idle);
                var count = (int)Math.Min(BitOperations.TrailingZeroCount(~(idle >> first)), pages - released);
                var run = (uint)(((1ul << count) - 1) << first);
                Context.Source.Release(chunk.Start + ((nuint)first * PageSize), (nuint)count * PageSize);
                idle &= ~run;
                chunk.BackedPages &= ~run;
                IdlePages -= count;
                released += count;
            }
        }

        return released;
    }

    /// <summary>Returns all the pool's memory to the system, including pages in use.</summary>
    public void Dispose()
    {
        foreach (var chunk in _chunks.Values)
        {
            Context.Source.Unmap(chunk.Start, ChunkSize);
        }

        _chunks.Clear();
        _available = null;
        _emptyChunks = 0;
        _rentedPages = 0;
        IdlePages = 0;
    }

    private MappedPageChunk AddChunk()
    {
        var chunk = new MappedPageChunk(Context.MapChunk());
        _chunks.Add((nint)chunk.Start, chunk);
        _emptyChunks++;
        Link(chunk);
        return chunk;
    }

    private void Link(MappedPageChunk chunk)
    {
        chunk.Previous = null;
        chunk.Next = _available;
        if (_available != null)
        {
            _available.Previous = chunk;
        }

        _available = chunk;
    }

    private void Unlink(MappedPageChunk chunk)
    {
        if (chunk.Previous != null)
        {
            chunk.Previous.Next = chunk.Next;
        }
        else
        {
            _available = chunk.Next;
        }

        if (chunk.Next != null)
        {
            chunk.Next.Previous = chunk.Previous;
        }

        chunk.Previous = chunk.Next = null;
    }

    private sealed class MappedPageChunk(byte* start)
    {
        public readonly byte* Start = start;
        public uint FreePages = uint.MaxValue;

        // A bit mask of the chunk's pages that are backed by physical memory: those that have been used and not released to the operating system since.
        public uint BackedPages;
        public MappedPageChunk? Previous;
        public MappedPageChunk? Next;
    }
}
