using System.Buffers;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Matching;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Searching;

namespace AkkaKv.Search.Vocabulary;

/// <summary>Words or tags in byte order, each with a number of documents. Those of all shards add up to those of one server.</summary>
internal sealed class TermCounts(SharedQueryMemoryBudget.QueryMemoryReservation memory)
{
    private const int OverheadBytes = 96;

    // Preparing a query for one term takes about as long as this many comparisons.
    private const int UnitsPerTerm = 64;

    private readonly SortedDictionary<byte[], long> _counts = new(Comparer<byte[]>.Create((left, right) => left.AsSpan().SequenceCompareTo(right)));
    private long _bytes;

    public IReadOnlyDictionary<byte[], long> All => _counts;

    /// <summary>Counts a term with 0 documents too.</summary>
    public void Add(byte[] term, long documents)
    {
        if (!_counts.TryGetValue(term, out long before))
        {
            SearchLimits.CheckResultBytes(_bytes += term.Length + OverheadBytes);
            memory.Add(term.Length + OverheadBytes);
        }

        _counts[term] = before + documents;
    }

    /// <summary>Adds a term with the documents that a query would find by it, if there are any. Expired keys and those of other shards do not count.</summary>
    public IEnumerable<WorkYieldPoint> AddMatches(byte[] term, QueryNode condition, long countMax, SearchIndex index, QueryExecutionContext scope)
    {
        long count = 0;
        using var matcher = new QueryMatcher(index, new Query(condition, Nearest: null), scope, Scorer.None);
        foreach (WorkYieldPoint step in matcher.Run(_ => ++count < countMax))
        {
            yield return step;
        }

        if (count > 0)
        {
            Add(term, count);
        }
    }

    /// <summary>Calls <paramref name="count"/> with the text of each word or tag that <paramref name="selects"/> accepts.</summary>
    public static IEnumerable<WorkYieldPoint> Scan(
        SearchIndex index, TermKind kind, int field, Func<byte[], QueryYieldCounter, bool> selects, Func<byte[], IEnumerable<WorkYieldPoint>> count)
    {
        var meter = new QueryYieldCounter();
        Queue<byte[]> found = [];
        TermIndex terms = index.Inverted.Terms;
        var expansion = new TermExpansion(kind, field, new TermPattern(TermPatternKind.Prefix, []));
        foreach (WorkYieldPoint step in expansion.Run(terms, meter, Visit).Append(default))
        {
            yield return step;
            while (found.TryDequeue(out byte[]? text))
            {
                foreach (WorkYieldPoint inner in meter.EndsStep(UnitsPerTerm) ? count(text).Append(default) : count(text))
                {
                    yield return inner;
                }
            }
        }

        bool Visit(int term, bool isSelected)
        {
            byte[] text = terms.NameOf(term)[IndexTermEncoding.HeadLength..].ToArray();
            if (selects(text, meter))
            {
                found.Enqueue(text);
            }

            return true;
        }
    }

    public IEnumerable<WorkYieldPoint> Export(IBufferWriter<byte> part, QueryYieldCounter meter)
    {
        part.WriteCount(_counts.Count);
        foreach ((byte[] term, long documents) in _counts)
        {
            part.WriteBytes(term);
            part.WriteCount((int)documents);
            if (meter.EndsStep(4 + (term.Length / 32)))
            {
                yield return default;
            }
        }
    }

    public IEnumerable<WorkYieldPoint> Import(PartialResultReader part, QueryYieldCounter meter)
    {
        for (int left = part.ReadCount(); left > 0; left--)
        {
            Add(part.ReadBytes().ToArray(), part.ReadCount());
            if (meter.EndsStep(UnitsPerTerm))
            {
                yield return default;
            }
        }
    }
}
