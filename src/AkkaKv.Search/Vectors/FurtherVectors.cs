using AkkaKv.Keyspace.Memory;
using AkkaKv.Modules.Vectors;

namespace AkkaKv.Search.Vectors;

/// <summary>The graph nodes of each document's vectors after its first. Only a JSON path with several matches gives a document any.</summary>
internal sealed unsafe class FurtherVectors(NativeHeap heap)
{
    // In place of a node, the table has the address of a list.
    private readonly GraphNodeTable _lists = new(heap);

    /// <summary>The addresses of a document's nodes. Some are 0 if memory ran out while they were set.</summary>
    public Span<nint> Of(int document)
    {
        var list = (ListHeader*)_lists[document];
        return list == null ? default : new Span<nint>(list + 1, list->Count);
    }

    /// <summary>Shortens a document's list, or extends it by zeros. A count of 0 allocates nothing. If memory runs out, the list stays as it was.</summary>
    public void Resize(int document, int count)
    {
        var old = (ListHeader*)_lists[document];
        var kept = Of(document);
        if (count == kept.Length)
        {
            return;
        }

        if (count == 0)
        {
            _lists.Clear(document);
        }
        else
        {
            _lists.Reserve(document);
            var list = (ListHeader*)heap.Allocate(sizeof(ListHeader) + ((long)count * sizeof(nint)), out var sizeClass);
            *list = new ListHeader(count, sizeClass);
            var nodes = new Span<nint>(list + 1, count);
            nodes.Clear();
            kept[..Math.Min(count, kept.Length)].CopyTo(nodes);
            _lists.Put(document, (GraphNode*)list);
        }

        if (old != null)
        {
            heap.Free((byte*)old, old->SizeClass);
        }
    }

    private readonly record struct ListHeader(int Count, byte SizeClass);
}
