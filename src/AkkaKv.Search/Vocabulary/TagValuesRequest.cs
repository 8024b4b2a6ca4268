using System.Buffers;
using AkkaKv.Protocol;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Vocabulary;

/// <summary>A parsed FT.TAGVALS.</summary>
public sealed class TagValuesRequest : IQueryRequest
{
    private readonly TagField _field;

    private TagValuesRequest(TagField field) => _field = field;

    /// <inheritdoc/>
    public Query Query { get; } = new(new MatchAllQueryNode(), Nearest: null);

    /// <inheritdoc/>
    public bool UsesScores => false;

    /// <inheritdoc/>
    public long? TimeoutMs => null;

    /// <summary>Reads a whole request, from the command's name on.</summary>
    public static IQueryRequest Parse(in RequestArguments arguments, IndexDefinition definition) =>
        arguments.Count != 3 ? throw new SearchException("ERR wrong number of arguments for 'ft.tagvals' command")
        : (definition.FindField(new ArgumentCursor(arguments, 2).ReadText("the field")) ?? throw new SearchException("No such field")) is TagField field
            ? new TagValuesRequest(field)
            : throw new SearchException("Not a tag field");

    /// <inheritdoc/>
    public IEnumerable<WorkYieldPoint> Answer(SearchIndex index, QueryExecutionContext scope) =>
        Run(scope, tags => Collect(tags, index, scope).Concat(Write(tags, scope.Reply)));

    /// <inheritdoc/>
    public IEnumerable<WorkYieldPoint> AnswerPart(SearchIndex index, QueryExecutionContext scope, IBufferWriter<byte> part) =>
        Run(scope, tags => Collect(tags, index, scope).Concat(tags.Export(part, new QueryYieldCounter())));

    /// <inheritdoc/>
    public IEnumerable<WorkYieldPoint> Merge(IReadOnlyList<ReadOnlyMemory<byte>> parts, QueryExecutionContext scope) =>
        Run(scope, tags => parts.SelectMany(part => tags.Import(new PartialResultReader(part), new QueryYieldCounter())).Concat(Write(tags, scope.Reply)));

    private static IEnumerable<WorkYieldPoint> Run(QueryExecutionContext scope, Func<TermCounts, IEnumerable<WorkYieldPoint>> steps)
    {
        using var memory = new SharedQueryMemoryBudget.QueryMemoryReservation(scope.Memory);
        foreach (WorkYieldPoint step in steps(new TermCounts(memory)))
        {
            yield return step;
        }
    }

    private static IEnumerable<WorkYieldPoint> Write(TermCounts tags, ReplyWriter reply)
    {
        var meter = new QueryYieldCounter();
        reply.Set(tags.All.Count);
        foreach (byte[] tag in tags.All.Keys)
        {
            reply.Bulk(tag);
            if (meter.EndsStep(4 + (tag.Length / 32)))
            {
                yield return default;
            }
        }
    }

    private IEnumerable<WorkYieldPoint> Collect(TermCounts tags, SearchIndex index, QueryExecutionContext scope) => TermCounts.Scan(
        index,
        TermKind.Tag,
        _field.Number,
        (_, _) => true,
        tag => tags.AddMatches(tag, new TagQueryNode(_field, [new TermPattern(TermPatternKind.Exact, tag)]), countMax: 1, index, scope));
}
