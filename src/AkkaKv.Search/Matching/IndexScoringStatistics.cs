using System.Buffers;
using System.Buffers.Binary;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Matching.Conditions;
using AkkaKv.Search.Queries;

namespace AkkaKv.Search.Matching;

/// <summary>
/// The index-wide statistics used for scoring: the number of documents, their total length, and how many contain each query term. A query keeps the first count
/// that it sees for a term, so that equal documents get equal scores even if the index changes.
/// </summary>
/// <remarks>
/// A shard's scoring statistics are serialised as the document count and the total document length (64 bits each), followed for each term by its document count
/// (32 bits), the length of its name (16 bits) and the name.
/// </remarks>
public sealed class IndexScoringStatistics
{
    /// <summary>
    /// The maximum number of terms that a query may score across shards. Only a query with patterns, such as prefixes or wildcards, can match this many.
    /// </summary>
    public const int TermsMax = 50_000;

    private const int HeadLength = 2 * sizeof(long);
    private const int TermHeadLength = sizeof(int) + sizeof(ushort);

    private readonly TermIndex _terms;
    private readonly Dictionary<byte[], long>.AlternateLookup<ReadOnlySpan<byte>> _counts =
        new Dictionary<byte[], long>(new TermNameComparer()).GetAlternateLookup<ReadOnlySpan<byte>>();

    private long _totalLength;

    internal IndexScoringStatistics(SearchIndex index)
    {
        _terms = index.Inverted.Terms;
        (Documents, _totalLength) = (index.Documents.Count, index.Documents.TotalLength);
    }

    internal long Documents { get; private set; }

    internal double AverageLength => Documents == 0 ? 0 : (double)_totalLength / Documents;

    /// <summary>Writes one shard's statistics for a query, for <see cref="QueryExecutionContext.Statistics"/>.</summary>
    public static IEnumerable<WorkYieldPoint> Collect(SearchIndex index, Query query, IBufferWriter<byte> output)
    {
        BinaryPrimitives.WriteInt64LittleEndian(output.GetSpan(HeadLength), index.Documents.Count);
        output.Advance(sizeof(long));
        BinaryPrimitives.WriteInt64LittleEndian(output.GetSpan(sizeof(long)), index.Documents.TotalLength);
        output.Advance(sizeof(long));

        var context = new MatchContext(index, nowMs: 0, Scorer.Bm25Std);
        TermIndex terms = index.Inverted.Terms;
        var written = new HashSet<byte[]>(new TermNameComparer()).GetAlternateLookup<ReadOnlySpan<byte>>();
        QueryMatchCondition root = QueryMatchCondition.Of(query.Filter, context);
        return root.VisitScoredTerms(term =>
        {
            ReadOnlySpan<byte> name = terms.NameOf(term);
            if (!written.Add(name))
            {
                return;
            }

            Span<byte> target = written.Set.Count <= TermsMax ? output.GetSpan(TermHeadLength + name.Length) : throw TooManyTerms();
            BinaryPrimitives.WriteInt32LittleEndian(target, terms.DocumentsOf(term));
            BinaryPrimitives.WriteUInt16LittleEndian(target[sizeof(int)..], (ushort)name.Length);
            name.CopyTo(target[TermHeadLength..]);
            output.Advance(TermHeadLength + name.Length);
            context.Meter.Add(8 + (name.Length / 16));
        });
    }

    /// <summary>Replaces the local index's scoring statistics with their sums over all shards. Does nothing if no shard statistics are given.</summary>
    internal IEnumerable<WorkYieldPoint> Read(IReadOnlyList<ReadOnlyMemory<byte>> shards, QueryYieldCounter meter)
    {
        if (shards.Count > 0)
        {
            (Documents, _totalLength) = (0, 0);
        }

        foreach (ReadOnlyMemory<byte> shard in shards)
        {
            for (int position = ReadHead(shard.Span); position < shard.Length;)
            {
                int length = ReadTerm(shard.Span[position..]);
                position += length;
                if (meter.EndsStep(8 + (length / 16)))
                {
                    yield return default;
                }
            }
        }
    }

    /// <summary>The number of documents that contain the given term; at least 1.</summary>
    internal long DocumentsOf(int term)
    {
        ReadOnlySpan<byte> name = _terms.NameOf(term);
        if (!_counts.TryGetValue(name, out long count))
        {
            count = _terms.DocumentsOf(term);
            if (_counts.Dictionary.Count < TermsMax)
            {
                _counts[name] = count;
            }
        }

        return count;
    }

    private static SearchException TooManyTerms() =>
        new($"The patterns of the query select more than {TermsMax} words, which is too many to score across shards. Use longer patterns, or SORTBY");

    private static SearchException Damaged() => new("The text statistics of a shard are damaged");

    private int ReadHead(ReadOnlySpan<byte> shard)
    {
        const long LengthMax = 1L << 62;
        if (shard.Length < HeadLength)
        {
            throw Damaged();
        }

        long documents = BinaryPrimitives.ReadInt64LittleEndian(shard), length = BinaryPrimitives.ReadInt64LittleEndian(shard[sizeof(long)..]);
        if (documents is < 0 or > int.MaxValue || length < 0 || length > LengthMax - _totalLength)
        {
            throw Damaged();
        }

        Documents += documents;
        _totalLength += length;
        return HeadLength;
    }

    private int ReadTerm(ReadOnlySpan<byte> rest)
    {
        int length = TermHeadLength + (rest.Length < TermHeadLength ? 0 : BinaryPrimitives.ReadUInt16LittleEndian(rest[sizeof(int)..]));
        if (length > rest.Length || BinaryPrimitives.ReadInt32LittleEndian(rest) is not (> 0 and int documents))
        {
            throw Damaged();
        }

        ReadOnlySpan<byte> name = rest[TermHeadLength..length];
        _counts.TryGetValue(name, out long count);
        _counts[name] = count + documents;
        return _counts.Dictionary.Count <= TermsMax ? length : throw TooManyTerms();
    }
}
