using System.Buffers;
using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Searching;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes the merging of shards' search results. The input is the arguments of FT.SEARCH, a line feed, and one shard's partial result. It must either be
/// refused with an error or produce exactly one reply.
/// </summary>
internal sealed class PartialSearchResultFuzzTarget : IFuzzTarget
{
    public const string TargetName = "searchpart";

    private static readonly string[] Queries = ["*", "word", "*=>[KNN\t3\t@v\t$q\tAS\td] PARAMS 2 q 1234"];

    private static readonly string[] Options =
    [
        "NOCONTENT", "WITHSCORES", "WITHSORTKEYS", "SORTBY n", "SORTBY t DESC", "SORTBY d", "LIMIT 1 2", "LIMIT 0 0", "RETURN 4 n $.x AS x", "FILTER n (1 inf",
        "GEOFILTER g 1 2 3 km", "INKEYS 1 a", "DIALECT 3", "FORMAT STRING",
    ];

    private readonly IndexDefinition _definition = IndexDefinitionParser.Parse(
        ArgumentsOf("FT.CREATE i ON JSON SCHEMA $.n AS n NUMERIC $.t AS t TEXT $.g AS g GEO $.v AS v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2"));

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words => [.. Queries, .. Options, " ", "\n"];

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        var input = new ArrayBufferWriter<byte>();
        input.Write(Encoding.Latin1.GetBytes($"{Queries[random.Next(Queries.Length)]} {string.Join(' ', random.GetItems(Options, 1 + random.Next(3)))}\n"));
        List<ResultRow> rows = [.. Enumerable.Range(0, random.Next(4)).Select(_ => RandomRow(random))];
        Finish(SearchPartialResults.Write(input, rows.Count + random.Next(3), rows));
        return input.WrittenSpan.ToArray();
    }

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        int split = input.AsSpan().IndexOf((byte)'\n');
        string arguments = Encoding.Latin1.GetString(input, 0, split < 0 ? input.Length : split);
        ReadOnlyMemory<byte> part = input.AsMemory(split + 1);
        var scope = new QueryExecutionContext { NowMs = 0, Reply = new ReplyWriter(new OutputBuffer()) { RespVersion = 2 + (input.Length % 2) } };
        try
        {
            Finish(SearchRequest.Parse(ArgumentsOf("FT.SEARCH i " + arguments), _definition, new(DefaultDialect: 2)).Merge([part, part], scope));
        }
        catch (SearchException)
        {
            return;
        }

        (byte[] reply, int position) = (scope.Reply.Output.ToArray(), 0);
        if (new ReplyReader().Read(reply, ref position, out _) != ParseStatus.Ok || position != reply.Length)
        {
            throw new FuzzFindingException("the merge has not written exactly one reply");
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
    }

    private static RequestArguments ArgumentsOf(string line) => new OwnedRequestArguments([.. line.Split(' ').Select(Encoding.Latin1.GetBytes)]).View;

    private static void Finish(IEnumerable<WorkYieldPoint> steps) => _ = steps.Count();

    private static ResultRow RandomRow(Random random) => new()
    {
        Key = random.GetItems("ab"u8, random.Next(3)),
        Score = random.Next(3),
        Nearness = random.Next(3),
        Kind = random.Next(2) == 0 ? FieldValueKind.Number : FieldValueKind.Text,
        Number = random.Next(3),
        Text = random.GetItems("ab"u8, random.Next(3)),
        SortKey = "#1"u8.ToArray(),
        Content = "\u0002\u0001n\u0001\u00017\u0001x\0"u8.ToArray(),
    };
}
