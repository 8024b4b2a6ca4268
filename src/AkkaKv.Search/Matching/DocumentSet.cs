namespace AkkaKv.Search.Matching;

/// <summary>A set of document ids. A small one costs nothing for the size of the index, and a large one grows without copying its members.</summary>
internal sealed class DocumentSet
{
    private const int FewMax = 1024;
    private const int PageShift = 12;

    private readonly HashSet<int> _few = [];
    private ulong[]?[] _pages = [];

    public bool Contains(int document) =>
        _few.Contains(document) || (document >> PageShift < _pages.Length && (_pages[document >> PageShift]?[WordOf(document)] & (1UL << document)) > 0);

    /// <summary>False if it was there already.</summary>
    public bool Add(int document)
    {
        if (_few.Count < FewMax)
        {
            return _few.Add(document);
        }

        if (Contains(document))
        {
            return false;
        }

        int page = document >> PageShift;
        if (page >= _pages.Length)
        {
            Array.Resize(ref _pages, (2 * page) + 1);
        }

        (_pages[page] ??= new ulong[(1 << PageShift) / 64])[WordOf(document)] |= 1UL << document;
        return true;
    }

    private static int WordOf(int document) => (document & ((1 << PageShift) - 1)) / 64;
}
