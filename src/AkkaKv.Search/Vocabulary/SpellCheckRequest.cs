using System.Buffers;
using System.Text;
using AkkaKv.Modules.Suggestions;
using AkkaKv.Protocol;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Vocabulary;

/// <summary>
/// FT.SPELLCHECK. For each word of the query, a shard counts the documents that have it, or else those that have each similar word. A word is misspelled if no
/// shard has it. A correction's score is the share of the documents that have it.
/// </summary>
public sealed class SpellCheckRequest : IQueryRequest
{
    private readonly SpellCheckPlan _plan;

    private SpellCheckRequest(SpellCheckPlan plan) => _plan = plan;

    /// <inheritdoc/>
    public Query Query => _plan.Query;

    /// <inheritdoc/>
    public bool UsesScores => false;

    /// <inheritdoc/>
    public long? TimeoutMs => null;

    /// <summary>Reads a whole request, from the command's name on.</summary>
    public static IQueryRequest Parse(in RequestArguments arguments, IndexDefinition definition, int defaultDialect, DictionaryLookup dictionaries) =>
        new SpellCheckRequest(SpellCheckParser.Parse(arguments, definition, defaultDialect, dictionaries));

    /// <inheritdoc/>
    public IEnumerable<WorkYieldPoint> Answer(SearchIndex index, QueryExecutionContext scope) =>
        Run(scope, counts => Collect(counts, index, scope).Concat(Write(counts, index.Documents.Count, scope.Reply)));

    /// <inheritdoc/>
    public IEnumerable<WorkYieldPoint> AnswerPart(SearchIndex index, QueryExecutionContext scope, IBufferWriter<byte> part)
    {
        var meter = new QueryYieldCounter();
        part.WriteCount(index.Documents.Count);
        part.WriteCount(_plan.Words.Length);
        return Run(scope, counts => Collect(counts, index, scope).Concat(counts.SelectMany(ofWord => ofWord.Export(part, meter))));
    }

    /// <inheritdoc/>
    public IEnumerable<WorkYieldPoint> Merge(IReadOnlyList<ReadOnlyMemory<byte>> parts, QueryExecutionContext scope)
    {
        var meter = new QueryYieldCounter();
        PartialResultReader[] readers = [.. parts.Select(part => new PartialResultReader(part))];
        long documents = readers.Sum(reader => (long)reader.ReadCount());
        if (!readers.All(reader => reader.ReadCount() == _plan.Words.Length))
        {
            throw new SearchException("TRYAGAIN A dictionary has been changed during the query");
        }

        return Run(scope, counts =>
            readers.SelectMany(reader => counts.SelectMany(ofWord => ofWord.Import(reader, meter))).Concat(Write(counts, documents, scope.Reply)));
    }

    private static void WriteCorrection(ReplyWriter reply, byte[] word, double score)
    {
        if (reply.RespVersion >= 3)
        {
            reply.Map(1);
            reply.Bulk(word);
            reply.Double(score);
        }
        else
        {
            reply.Array(2);
            reply.Double(score);
            reply.Bulk(word);
        }
    }

    private IEnumerable<WorkYieldPoint> Run(QueryExecutionContext scope, Func<TermCounts[], IEnumerable<WorkYieldPoint>> steps)
    {
        using var memory = new SharedQueryMemoryBudget.QueryMemoryReservation(scope.Memory);
        foreach (WorkYieldPoint step in steps([.. _plan.Words.Select(_ => new TermCounts(memory))]))
        {
            yield return step;
        }
    }

    private bool IsSimilar(byte[] word, ReadOnlySpan<byte> other, QueryYieldCounter meter)
    {
        meter.Add(4 + word.Length);
        return !other.IsEmpty && new EditDistanceWalk(word, _plan.EditsMax, stackalloc int[(2 * word.Length) + 1]).Fits(other, mayContinue: false);
    }

    private IEnumerable<WorkYieldPoint> Collect(TermCounts[] counts, SearchIndex index, QueryExecutionContext scope)
    {
        foreach ((WordQueryNode word, TermCounts found) in _plan.Words.Zip(counts))
        {
            byte[] text = word.Pattern.Text;
            foreach (WorkYieldPoint step in found.AddMatches(text, word, countMax: 1, index, scope))
            {
                yield return step;
            }

            foreach (WorkYieldPoint step in found.All.Count > 0 ? [] : TermCounts.Scan(
                index,
                TermKind.Word,
                field: 0,
                (other, meter) => IsSimilar(text, other, meter),
                other => found.AddMatches(other, word with { Pattern = word.Pattern with { Text = other } }, long.MaxValue, index, scope)))
            {
                yield return step;
            }
        }
    }

    private IEnumerable<WorkYieldPoint> Write(TermCounts[] counts, long documents, ReplyWriter reply)
    {
        var meter = new QueryYieldCounter();
        List<(byte[] Word, TermCounts Found)> misspelled =
            [.. _plan.Words.Zip(counts, (word, found) => (Word: word.Pattern.Text, Found: found)).Where(one => !one.Found.All.ContainsKey(one.Word))];
        bool hasMaps = reply.RespVersion >= 3;
        if (hasMaps)
        {
            reply.Literal("%1\r\n+results\r\n"u8);
            reply.Map(misspelled.Count);
        }
        else
        {
            reply.Array(misspelled.Count);
        }

        foreach ((byte[] word, TermCounts found) in misspelled)
        {
            List<KeyValuePair<byte[], long>> corrections = [];
            foreach (WorkYieldPoint step in Rank(word, found, corrections, meter))
            {
                yield return step;
            }

            reply.Literal(hasMaps ? [] : "*3\r\n$4\r\nTERM\r\n"u8);
            reply.Bulk(word);
            reply.Array(corrections.Count);
            foreach ((byte[] correction, long count) in corrections)
            {
                WriteCorrection(reply, correction, (double)count / Math.Max(documents, 1));
                if (meter.EndsStep(8))
                {
                    yield return default;
                }
            }
        }
    }

    /// <summary>Adds the similar words of the included dictionaries, and sorts the most frequent first.</summary>
    private IEnumerable<WorkYieldPoint> Rank(byte[] word, TermCounts found, List<KeyValuePair<byte[], long>> corrections, QueryYieldCounter meter)
    {
        foreach (byte[] other in _plan.Included.SelectMany(words => words).Select(Encoding.Latin1.GetBytes))
        {
            if (IsSimilar(word, other, meter))
            {
                found.Add(other, 0);
            }

            if (meter.EndsStep())
            {
                yield return default;
            }
        }

        corrections.AddRange(found.All);
        foreach (WorkYieldPoint step in IncrementalSort.Sort(corrections, (left, right) => right.Value.CompareTo(left.Value), meter))
        {
            yield return step;
        }
    }
}
