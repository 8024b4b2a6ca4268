using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Search.Indexes.Structures;

namespace AkkaKv.Search.Indexes;

/// <summary>
/// The inverted index of words, stems and tags. The postings of all terms share one tree and take 8 bytes each, so a term with one document needs no list of
/// its own. Term frequencies and positions are stored in each document's forward index.
/// </summary>
internal sealed unsafe class TermIndex(NativeHeap heap, KeyHasher hasher)
{
    // The terms by name and id, each with the number of documents that contain it.
    private readonly InternedNameTable<int> _names = new(heap, hasher);

    // Pointers to the indexed words, stems and tags, sorted by name, for queries that match terms against a pattern.
    private readonly OrderedTree<nint> _order = new(heap);

    public OrderedTree<ulong> Postings { get; } = new(heap);

    /// <summary>A counter that changes whenever a term is added or removed, which invalidates the results of <see cref="Find"/>.</summary>
    public long Version { get; private set; }

    /// <summary>Number of words, stems and sounds.</summary>
    public long WordCount { get; private set; }

    /// <summary>The memory that new terms have taken so far, without their postings.</summary>
    public long InternedBytes { get; private set; }

    public static ulong Posting(int term, int document) => ((ulong)term << 32) | (uint)document;

    /// <summary>Returns the id of a term in the inverted index, or -1 if the term is not indexed.</summary>
    public int Find(ReadOnlySpan<byte> name) => _names.Find(name);

    public ReadOnlySpan<byte> NameOf(int term) => _names.NameOf(term);

    public int DocumentsOf(int term) => term < 0 ? 0 : _names[term];

    /// <summary>
    /// Returns a term's id, adding the term to the inverted index if it is new. The caller must then add a posting for the term, or call <see cref="Remove"/>.
    /// </summary>
    public int Intern(ReadOnlySpan<byte> name)
    {
        int term = _names.Find(name);
        if (term >= 0)
        {
            return term;
        }

        long usedBytes = heap.UsedBytes;
        term = _names.Add(name);
        Version++;
        try
        {
            if (IndexTermEncoding.KindOf(name) != TermKind.Missing)
            {
                _order.Add((nint)_names.Ids[term], new TermBinarySearchKey(name));
            }
        }
        catch (OutOfMemoryException)
        {
            _names.Remove(term);
            throw;
        }

        InternedBytes += heap.UsedBytes - usedBytes;
        WordCount += IndexTermEncoding.KindOf(name) is TermKind.Word or TermKind.Stem or TermKind.Sound ? 1 : 0;
        return term;
    }

    public void Add(int term, int document)
    {
        long before = Postings.Count;
        Postings.Add(Posting(term, document), Posting(term, document));
        _names[term] += (int)(Postings.Count - before);
    }

    /// <summary>
    /// Removes a document from a term's postings, and removes the term if that was its last document. The posting or the term may already be gone.
    /// </summary>
    public void Remove(int term, int document)
    {
        if (_names.Ids[term] == null)
        {
            return;
        }

        long before = Postings.Count;
        Postings.Remove(Posting(term, document));
        if ((_names[term] -= (int)(before - Postings.Count)) > 0)
        {
            return;
        }

        ReadOnlySpan<byte> name = NameOf(term);
        WordCount -= IndexTermEncoding.KindOf(name) is TermKind.Word or TermKind.Stem or TermKind.Sound ? 1 : 0;
        _order.Remove(new TermBinarySearchKey(name));
        _names.Remove(term);
        Version++;
    }

    /// <summary>
    /// Fills the buffer with the ids of indexed terms in sorted order, starting at the first that is not less than <paramref name="from"/>. Returns how
    /// many ids were written.
    /// </summary>
    public int ReadTerms(ReadOnlySpan<byte> from, Span<int> terms)
    {
        Span<nint> blocks = stackalloc nint[terms.Length];
        int count = _order.Read(new TermBinarySearchKey(from), blocks);
        for (int i = 0; i < count; i++)
        {
            terms[i] = InternedNameTable<int>.IdOf(new KeyValueMemoryBlock((byte*)blocks[i]));
        }

        return count;
    }

    /// <summary>Compacts some terms; see <see cref="OrderedTree{TEntry}.CompactLeaf"/>.</summary>
    public ulong CompactTerms(ulong rank) => _order.CompactLeaf(rank, _names.Compact);

    public ulong CompactBuckets(ulong cursor) => _names.CompactBuckets(cursor);

    public bool MaintainSome() => _names.ResizeSome();

    private readonly ref struct TermBinarySearchKey(ReadOnlySpan<byte> name) : IComparable<nint>
    {
        private readonly ReadOnlySpan<byte> _name = name;

        public int CompareTo(nint block) => _name.SequenceCompareTo(new KeyValueMemoryBlock((byte*)block).Key);
    }
}
