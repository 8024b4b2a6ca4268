namespace AkkaKv.Keyspace.Memory;

/// <summary>
/// A heap's slab pages that have free blocks, grouped by size class and by how full they are (fullness bands). New blocks come from the fullest page, so that
/// sparse pages empty and return to the system. While a page is listed here, its blocks are only freed, never allocated, so it only moves to emptier bands.
/// </summary>
internal sealed unsafe class PartiallyFilledPages
{
    /// <summary>The number of fullness ranges (bands) into which the slab pages of each size class are sorted.</summary>
    public const int Bands = 8;

    private readonly nint[] _heads = new nint[SizeClasses.Count * Bands];

    /// <summary>Adds a slab page to the fullness band that matches its usage.</summary>
    public void Add(SlabPage* page, int sizeClass)
    {
        page->EnterBand();
        ref var head = ref _heads[(sizeClass * Bands) + page->Band];
        page->Previous = null;
        page->Next = (SlabPage*)head;
        if (head != 0)
        {
            ((SlabPage*)head)->Previous = page;
        }

        head = (nint)page;
    }

    /// <summary>Removes a slab page from its fullness band.</summary>
    public void Remove(SlabPage* page, int sizeClass)
    {
        if (page->Previous != null)
        {
            page->Previous->Next = page->Next;
        }
        else
        {
            _heads[(sizeClass * Bands) + page->Band] = (nint)page->Next;
        }

        if (page->Next != null)
        {
            page->Next->Previous = page->Previous;
        }
    }

    /// <summary>
    /// Gets one of the fullest slab pages that still have a free block of the given size class; null if there is none. The page stays in its list.
    /// </summary>
    public SlabPage* Fullest(int sizeClass)
    {
        for (var band = Bands - 1; band >= 0; band--)
        {
            var head = _heads[(sizeClass * Bands) + band];
            if (head != 0)
            {
                return (SlabPage*)head;
            }
        }

        return null;
    }

    public void Clear() => Array.Clear(_heads);
}
