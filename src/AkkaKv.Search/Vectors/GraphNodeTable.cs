using AkkaKv.Keyspace.Memory;
using AkkaKv.Modules.Vectors;

namespace AkkaKv.Search.Vectors;

/// <summary>
/// A sparse array of HNSW graph nodes, indexed by number. It allocates pages only for ranges that contain nodes, so it never has to copy or clear much memory
/// at once.
/// </summary>
internal sealed unsafe class GraphNodeTable(NativeHeap heap)
{
    private const int PageBits = 8;
    private const int PageSlots = 1 << PageBits;

    private GraphNodeTablePage* _pages;
    private int _pageCount;
    private byte _pagesSizeClass;

    /// <summary>The number of graph nodes in the table.</summary>
    public int Count { get; private set; }

    /// <summary>The HNSW graph node at the given index of the table; null if there is none.</summary>
    public GraphNode* this[int number] =>
        (uint)number >> PageBits < (uint)_pageCount && _pages[number >> PageBits].Slots != null
            ? _pages[number >> PageBits].Slots[number & (PageSlots - 1)]
            : null;

    /// <summary>
    /// Allocates memory for the given index of the graph node table, so that <see cref="Put"/> at that index cannot fail. The guarantee ends when any entry is
    /// cleared.
    /// </summary>
    public void Reserve(int number)
    {
        if (number >> PageBits >= _pageCount)
        {
            Grow(2 * ((number >> PageBits) + 1));
        }

        var page = _pages + (number >> PageBits);
        if (page->Slots != null)
        {
            return;
        }

        page->Slots = (GraphNode**)heap.Allocate(PageSlots * sizeof(nint), out page->SizeClass);
        new Span<nint>(page->Slots, PageSlots).Clear();
    }

    /// <summary>Stores an HNSW graph node at the given index of the table. The index must be reserved or already occupied.</summary>
    public void Put(int number, GraphNode* node)
    {
        var page = _pages + (number >> PageBits);
        var slot = page->Slots + (number & (PageSlots - 1));
        if (*slot == null)
        {
            page->Count++;
            Count++;
        }

        *slot = node;
    }

    /// <summary>Removes the graph node at the given index of the table. The index must be occupied.</summary>
    public void Clear(int number)
    {
        var page = _pages + (number >> PageBits);
        page->Slots[number & (PageSlots - 1)] = null;
        Count--;
        if (--page->Count > 0)
        {
            return;
        }

        heap.Free((byte*)page->Slots, page->SizeClass);
        page->Slots = null;
    }

    /// <summary>
    /// Removes a graph node and moves the table's last node into its place, giving it the removed node's id. The table must have no gaps, and each node's id
    /// must equal its index.
    /// </summary>
    public void FillGapOf(GraphNode* node)
    {
        var last = this[Count - 1];
        last->Id = node->Id;
        Put(last->Id, last);
        Clear(Count - 1);
    }

    private void Grow(int pageCount)
    {
        var pages = (GraphNodeTablePage*)heap.Allocate((long)pageCount * sizeof(GraphNodeTablePage), out var sizeClass);
        new Span<GraphNodeTablePage>(_pages, _pageCount).CopyTo(new Span<GraphNodeTablePage>(pages, pageCount));
        new Span<GraphNodeTablePage>(pages + _pageCount, pageCount - _pageCount).Clear();
        if (_pages != null)
        {
            heap.Free((byte*)_pages, _pagesSizeClass);
        }

        _pages = pages;
        (_pageCount, _pagesSizeClass) = (pageCount, sizeClass);
    }

    private struct GraphNodeTablePage
    {
        public GraphNode** Slots;
        public int Count;
        public byte SizeClass;
    }
}
