using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Indexes.Structures;

namespace AkkaKv.Search.Matching;

/// <summary>
/// The candidate documents for a query condition: a superset of those that match. Each candidate is tested afterwards, so the set may include extra, duplicate
/// or stale ids. It must include every matching document that does not change during the query.
/// </summary>
/// <param name="Count">The approximate number of candidate documents.</param>
/// <param name="Documents">
/// The candidates' document ids. A <see cref="Pause"/> value is inserted wherever a batch of search work found no candidate, so that the query can yield.
/// </param>
/// <param name="IsEverything">
/// Whether the candidates are all documents of the index, each listed once. If so, concurrent writes cannot cause a document to be missed.
/// </param>
internal sealed record CandidateDocuments(long Count, IEnumerable<int> Documents, bool IsEverything = false)
{
    public const int Pause = -1;

    private const int BatchLengthMax = 128;

    // The cost of one B+tree lookup, in the work units that decide when a query yields.
    private const int SeekUnits = 16;

    public static CandidateDocuments Nothing { get; } = new(0, []);

    public static CandidateDocuments Everything(DocumentTable documents) => new(documents.Count, ReadAll(documents), IsEverything: true);

    /// <param name="index">The inverted index that holds the terms' postings.</param>
    /// <param name="terms">The ids of the search terms. A term's id stays valid as long as at least one document that contains the term is unchanged.</param>
    /// <param name="count">The sum of the terms' document counts.</param>
    /// <param name="meter">The meter that counts the query's work.</param>
    public static CandidateDocuments OfTerms(TermIndex index, IReadOnlyList<int> terms, long count, QueryYieldCounter meter) =>
        new(count, ReadPostings(index.Postings, terms, BatchLengthFor(count), meter));

    /// <summary>The candidate documents with a value from <paramref name="min"/> to <paramref name="max"/>, inclusive.</summary>
    public static CandidateDocuments OfRange(OrderedTree<NumericIndexEntry> tree, double min, double max, QueryYieldCounter meter)
    {
        meter.Add(2 * SeekUnits);
        long count = tree.Rank(new NumericIndexEntry(max, int.MaxValue)) - tree.Rank(new NumericIndexEntry(min, 0));
        return count <= 0 ? Nothing : new(count, ReadRange(tree, min, max, BatchLengthFor(count)));
    }

    public static CandidateDocuments Union(List<CandidateDocuments> sources)
    {
        sources.RemoveAll(source => source.Count == 0);
        return sources.Count == 1 ? sources[0] : new(sources.Sum(source => source.Count), sources.SelectMany(source => source.Documents));
    }

    /// <summary>Creates a candidate source from the documents that an incremental search reports.</summary>
    public static CandidateDocuments OfSearch(long count, Func<Action<int>, IEnumerable<WorkYieldPoint>> search) => new(count, ReadSearch(search));

    /// <summary>
    /// The number of index entries to read per batch: one more than expected, up to a maximum, so that the same read also shows that no entries remain.
    /// </summary>
    private static int BatchLengthFor(long count) => (int)Math.Min(count + 1, BatchLengthMax);

    private static IEnumerable<int> ReadAll(DocumentTable documents)
    {
        // Stop at the highest document id that exists now. Higher ids belong to new documents, and a query that followed them might never end while a client
        // keeps writing.
        int end = documents.IdEnd;
        for (int document = documents.Next(0); document >= 0 && document < end; document = documents.Next(document + 1))
        {
            yield return document;
        }
    }

    private static IEnumerable<int> ReadPostings(OrderedTree<ulong> postings, IReadOnlyList<int> terms, int batchLength, QueryYieldCounter meter)
    {
        ulong[] batch = new ulong[batchLength];
        foreach (int term in terms)
        {
            ulong end = TermIndex.Posting(term + 1, 0);
            int count = batchLength;
            for (ulong from = TermIndex.Posting(term, 0); count == batchLength && from < end; from = batch[^1] + 1)
            {
                count = postings.Read(from, batch);
                if (meter.EndsStep(SeekUnits))
                {
                    yield return Pause;
                }

                for (int i = 0; i < count && batch[i] < end; i++)
                {
                    yield return (int)(uint)batch[i];
                }
            }
        }
    }

    private static IEnumerable<int> ReadRange(OrderedTree<NumericIndexEntry> tree, double min, double max, int batchLength)
    {
        var batch = new NumericIndexEntry[batchLength];
        int count = batchLength;
        for (var from = new NumericIndexEntry(min, 0); count == batchLength && from.Value <= max; from = new(batch[^1].Value, batch[^1].Document + 1))
        {
            count = tree.Read(from, batch);
            for (int i = 0; i < count && batch[i].Value <= max; i++)
            {
                yield return batch[i].Document;
            }
        }
    }

    private static IEnumerable<int> ReadSearch(Func<Action<int>, IEnumerable<WorkYieldPoint>> search)
    {
        Queue<int> found = [];
        using IEnumerator<WorkYieldPoint> steps = search(found.Enqueue).GetEnumerator();
        for (bool hasMore = true; hasMore;)
        {
            hasMore = steps.MoveNext();
            while (found.TryDequeue(out int document))
            {
                yield return document;
            }

            yield return Pause;
        }
    }
}
