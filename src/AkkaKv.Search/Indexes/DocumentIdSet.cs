using System.Numerics;

namespace AkkaKv.Search.Indexes;

/// <summary>A set of document ids. A small set's memory does not depend on the index size, and a large set grows without copying its members.</summary>
internal sealed class DocumentIdSet
{
    private const int SmallSetMax = 1024;
    private const int PageShift = 12;

    // The document ids while the set is small; null once the set has switched to a bitmap.
    private HashSet<int>? _smallSet = [];
    private ulong[]?[] _pages = [];

    public bool Contains(int document) =>
        _smallSet?.Contains(document) ?? (document >> PageShift < _pages.Length && (_pages[document >> PageShift]?[WordOf(document)] & (1UL << document)) > 0);

    /// <summary>Adds a document id. Returns false if the id was already in the set.</summary>
    public bool Add(int document)
    {
        if (_smallSet is { Count: < SmallSetMax })
        {
            return _smallSet.Add(document);
        }

        if (_smallSet is not null)
        {
            foreach (int member in _smallSet)
            {
                AddToPages(member);
            }

            _smallSet = null;
        }

        return AddToPages(document);
    }

    /// <summary>
    /// Enumerates all document ids that were in the set when the enumeration began, and possibly some added later. The enumeration always terminates, even if
    /// ids keep being added.
    /// </summary>
    public IEnumerable<int> Members()
    {
        foreach (int member in _smallSet?.ToArray() ?? InPages(_pages))
        {
            yield return member;
        }
    }

    private static IEnumerable<int> InPages(ulong[]?[] pages)
    {
        for (int page = 0; page < pages.Length; page++)
        {
            for (int word = 0; word < pages[page]?.Length; word++)
            {
                for (ulong bits = pages[page]![word]; bits != 0; bits &= bits - 1)
                {
                    yield return (page << PageShift) + (word * 64) + BitOperations.TrailingZeroCount(bits);
                }
            }
        }
    }

    private static int WordOf(int document) => (document & ((1 << PageShift) - 1)) / 64;

    private bool AddToPages(int document)
    {
        int page = document >> PageShift;
        if (page >= _pages.Length)
        {
            Array.Resize(ref _pages, (2 * page) + 1);
        }

        ref ulong word = ref (_pages[page] ??= new ulong[(1 << PageShift) / 64])[WordOf(document)];
        ulong before = word;
        word |= 1UL << document;
        return word != before;
    }
}
