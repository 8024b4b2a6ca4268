using System.Buffers;
using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Matching;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Searching;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Search.Searching;

/// <summary>
/// A search index, separate from the node's own indexes, whose queries the test runs step by step. Spaces separate arguments, and a tilde stands for a space
/// inside an argument.
/// </summary>
internal sealed class StepwiseQueryFixture : IDisposable
{
    private readonly TestNode _node = new();

    public StepwiseQueryFixture(string schema) =>
        Index = new SearchIndex(IndexDefinitionParser.Parse(ArgumentsOf(Split("FT.CREATE i " + schema))), _node.Store);

    public SearchIndex Index { get; }

    public static string[] Split(string line) => [.. line.Split(' ').Select(argument => argument.Replace('~', ' '))];

    public static string Vector(params float[] components) => Encoding.Latin1.GetString([.. components.SelectMany(BitConverter.GetBytes)]);

    /// <summary>Runs an incremental search index operation to its end, and returns the number of iterations that it took.</summary>
    public static int Finish(IEnumerable<WorkYieldPoint> steps) => steps.Count();

    public static RespValue ReplyOf(QueryExecutionContext scope)
    {
        (byte[] bytes, int position) = (scope.Reply.Output.ToArray(), 0);
        Assert.Equal(ParseStatus.Ok, new ReplyReader().Read(bytes, ref position, out RespValue value));
        Assert.Equal(bytes.Length, position);
        return value;
    }

    /// <summary>Runs a command whose first argument is the key that it changes.</summary>
    public void Write(params string[] command)
    {
        Assert.False(_node.Do(command).IsError);
        Index.Refresh(Encoding.Latin1.GetBytes(command[1]), _node.NowMs);
    }

    public IQueryRequest Parse(params string[] arguments) =>
        SearchRequest.Parse(ArgumentsOf(["FT.SEARCH", "i", .. arguments]), Index.Definition, new(DefaultDialect: 2));

    public QueryExecutionContext NewScope(int respVersion = 2, IReadOnlyList<ReadOnlyMemory<byte>>? statistics = null) =>
        new() { NowMs = _node.NowMs, Reply = new ReplyWriter(new OutputBuffer()) { RespVersion = respVersion }, Statistics = statistics ?? [] };

    public ReadOnlyMemory<byte> StatisticsFor(IQueryRequest request)
    {
        var statistics = new ArrayBufferWriter<byte>();
        Finish(IndexScoringStatistics.Collect(Index, request.Query, statistics));
        return statistics.WrittenMemory;
    }

    public ReadOnlyMemory<byte> PartOf(IQueryRequest request, IReadOnlyList<ReadOnlyMemory<byte>>? statistics = null)
    {
        var part = new ArrayBufferWriter<byte>();
        Finish(request.AnswerPart(Index, NewScope(statistics: statistics), part));
        return part.WrittenMemory;
    }

    /// <summary>
    /// Runs a search request to completion and returns its reply. Calls <paramref name="afterStep"/> each time the query yields, with a count that starts at 0.
    /// </summary>
    public RespValue Answer(IQueryRequest request, Action<int>? afterStep = null)
    {
        QueryExecutionContext scope = NewScope();
        int number = 0;
        foreach (WorkYieldPoint _ in request.Answer(Index, scope))
        {
            afterStep?.Invoke(number++);
        }

        return ReplyOf(scope);
    }

    public void Dispose()
    {
        Index.Dispose();
        _node.Dispose();
    }

    private static RequestArguments ArgumentsOf(string[] arguments) => new OwnedRequestArguments([.. arguments.Select(Encoding.Latin1.GetBytes)]).View;
}
