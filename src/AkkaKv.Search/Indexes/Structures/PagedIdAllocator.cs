using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Search.Indexes.Structures;

/// <summary>
/// A paged table that maps integer ids to memory addresses. It always allocates the lowest free id, so that ids stay dense as they are freed and reused, and it
/// frees a page when none of its ids is in use.
/// </summary>
internal sealed unsafe class PagedIdAllocator(NativeHeap heap)
{
    private const int PageShift = 9;
    private const int PageLength = 1 << PageShift;
    private const int PagesMax = 1 << (30 - PageShift);

    // The page directory of the id table: each page's address, followed by each page's count of used ids. It takes only 20 KB per million ids, so it can simply
    // be copied when it grows.
    private nint* _pages;
    private byte _directoryClass;
    private int _capacity;
    private int _firstOpenPage;
    private byte _pageClass;

    public int Count { get; private set; }

    /// <summary>The highest allocated id in the table plus one; 0 if the table is empty.</summary>
    public int End
    {
        get
        {
            int page = Used.LastIndexOfAnyExcept((short)0);
            return page < 0 ? 0 : (page << PageShift) + Page(page).LastIndexOfAnyExcept(0) + 1;
        }
    }

    private Span<short> Used => new(_pages + _capacity, _capacity);

    /// <summary>The memory address that this table stores for the given id; null if the id is not allocated.</summary>
    public byte* this[int id]
    {
        get
        {
            int page = id >> PageShift;
            return (uint)page < (uint)_capacity && _pages[page] != 0 ? ((byte**)_pages[page])[id & (PageLength - 1)] : null;
        }
    }

    /// <summary>Returns the smallest allocated id that is at least <paramref name="id"/>, or -1 if there is none.</summary>
    public int Next(int id)
    {
        if (this[id] != null)
        {
            return id;
        }

        int page = id >> PageShift;
        if (page >= _capacity)
        {
            return -1;
        }

        if (_pages[page] != 0 && Page(page)[(id & (PageLength - 1))..].IndexOfAnyExcept(0) is >= 0 and int offset)
        {
            return id + offset;
        }

        int skipped = Used[(page + 1)..].IndexOfAnyExcept((short)0);
        return skipped < 0 ? -1 : Next((page + 1 + skipped) << PageShift);
    }

    public int Add(byte* address)
    {
        int skipped = Used[_firstOpenPage..].IndexOfAnyExcept((short)PageLength);
        int page = _firstOpenPage = skipped < 0 ? _capacity : _firstOpenPage + skipped;
        if (page == _capacity)
        {
            Grow();
        }

        if (_pages[page] == 0)
        {
            _pages[page] = (nint)heap.Allocate(PageLength * sizeof(nint), out _pageClass);
            Page(page).Clear();
        }

        int index = Page(page).IndexOf(0);
        Page(page)[index] = (nint)address;
        Used[page]++;
        Count++;
        return (page << PageShift) + index;
    }

    /// <summary>Changes the address of an allocated id.</summary>
    public void Replace(int id, byte* address) => Page(id >> PageShift)[id & (PageLength - 1)] = (nint)address;

    public void Remove(int id)
    {
        int page = id >> PageShift;
        Page(page)[id & (PageLength - 1)] = 0;
        _firstOpenPage = Math.Min(_firstOpenPage, page);
        if (--Used[page] == 0)
        {
            heap.Free((byte*)_pages[page], _pageClass);
            _pages[page] = 0;
        }

        if (--Count == 0)
        {
            heap.Free((byte*)_pages, _directoryClass);
            _pages = null;
            (_capacity, _firstOpenPage) = (0, 0);
        }
    }

    private Span<nint> Page(int page) => new((void*)_pages[page], PageLength);

    private void Grow()
    {
        int capacity = Math.Max(4, _capacity * 2);
        if (capacity > PagesMax)
        {
            throw new InsufficientMemoryException("A search index has no more ids.");
        }

        int size = capacity * (sizeof(nint) + sizeof(short));
        var pages = (nint*)heap.Allocate(size, out byte sizeClass);
        new Span<byte>(pages, size).Clear();
        if (_pages != null)
        {
            new Span<nint>(_pages, _capacity).CopyTo(new Span<nint>(pages, capacity));
            Used.CopyTo(new Span<short>(pages + capacity, capacity));
            heap.Free((byte*)_pages, _directoryClass);
        }

        _pages = pages;
        (_capacity, _directoryClass) = (capacity, sizeClass);
    }
}
