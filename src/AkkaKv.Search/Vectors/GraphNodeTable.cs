using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Vectors;

namespace AkkaKv.Search.Vectors;

/// <summary>Maps numbers to graph nodes. It allocates pages only where there are nodes, so it never copies or clears much at once.</summary>
internal sealed unsafe class GraphNodeTable(NativeHeap heap)
{
    private const int PageBits = 8;
    private const int PageSlots = 1 << PageBits;

    private NodeTablePage* _pages;
    private int _pageCount;
    private byte _pagesSizeClass;

    /// <summary>The number of graph nodes in the table.</summary>
    public int Count { get; private set; }

    /// <summary>The node with a number, or null.</summary>
    public GraphNode* this[int number] =>
        (uint)number >> PageBits < (uint)_pageCount && _pages[number >> PageBits].Slots != null
            ? _pages[number >> PageBits].Slots[number & (PageSlots - 1)]
            : null;

    /// <summary>Allocates the table entry for a number, so that <see cref="Put"/> cannot fail until an entry is cleared.</summary>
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

    /// <summary>Stores a node under a number whose entry is reserved or occupied.</summary>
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

    /// <summary>Removes the node stored under a number, which must have one.</summary>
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

    /// <summary>Removes a node from a gapless table whose nodes have their numbers as ids, and moves the last node into the gap.</summary>
    public void FillGapOf(GraphNode* node)
    {
        var last = this[Count - 1];
        last->Id = node->Id;
        Put(last->Id, last);
        Clear(Count - 1);
    }

    private void Grow(int pageCount)
    {
        var pages = (NodeTablePage*)heap.Allocate((long)pageCount * sizeof(NodeTablePage), out var sizeClass);
        new Span<NodeTablePage>(_pages, _pageCount).CopyTo(new Span<NodeTablePage>(pages, pageCount));
        new Span<NodeTablePage>(pages + _pageCount, pageCount - _pageCount).Clear();
        if (_pages != null)
        {
            heap.Free((byte*)_pages, _pagesSizeClass);
        }

        _pages = pages;
        (_pageCount, _pagesSizeClass) = (pageCount, sizeClass);
    }

    private struct NodeTablePage
    {
        public GraphNode** Slots;
        public int Count;
        public byte SizeClass;
    }
}
