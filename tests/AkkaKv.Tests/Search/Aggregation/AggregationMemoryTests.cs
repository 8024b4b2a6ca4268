using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Aggregation;
using AkkaKv.Search.Execution;
using AkkaKv.Tests.Search.Searching;

namespace AkkaKv.Tests.Search.Aggregation;

/// <summary>An aggregation is charged for what it holds. The documents have 4 MB together.</summary>
public sealed class AggregationMemoryTests : IDisposable
{
    private const int Megabyte = 1024 * 1024;

    private readonly StepwiseQueryFixture _index = new("SCHEMA n NUMERIC");

    public AggregationMemoryTests()
    {
        for (int key = 0; key < 16; key++)
        {
            _index.Write("HSET", $"{key}", "t", $"{key}".PadRight(Megabyte / 4, 'x'));
        }
    }

    public void Dispose() => _index.Dispose();

    [Fact]
    public void The_reply_takes_the_place_of_the_rows()
    {
        QueryExecutionContext scope = _index.NewScope();

        foreach (WorkYieldPoint _ in Parse("LOAD 1 t").Answer(_index.Index, scope))
        {
            Assert.InRange(scope.Memory.Bytes, scope.Reply.Output.Length - 100, 5 * Megabyte);
        }

        Assert.Equal(0, scope.Memory.Bytes);
    }

    [Fact]
    public void A_reply_that_is_larger_than_its_rows_must_fit_too()
    {
        string name = new('n', Megabyte / 2);

        Assert.StartsWith("OOM Running queries", Assert.Throws<SearchException>(() => Run($"APPLY 1 AS {name}", 6 * Megabyte)).Message);
    }

    [Theory]
    [InlineData("LOAD 1 t SORTBY 2 @t ASC MAX 100", 8)]
    [InlineData("LOAD 1 t GROUPBY 0 REDUCE TOLIST 1 @t AS l", 12)]
    [InlineData("LOAD 1 t GROUPBY 0 REDUCE RANDOM_SAMPLE 2 @t 100 AS l", 12)]
    public void Rows_and_lists_are_built_in_place(string pipeline, int heldMegabytes)
    {
        // Loading copies each document once, and the sets and samples encode each value once before they look it up.
        int passingMegabytes = pipeline.Contains("GROUPBY", StringComparison.Ordinal) ? 8 : 4;
        QueryExecutionContext scope = _index.NewScope();
        scope.Reply.Muted = true;
        scope.Memory.BytesMax = (heldMegabytes + 1) * Megabyte;

        long before = GC.GetAllocatedBytesForCurrentThread();
        StepwiseQueryFixture.Finish(Parse(pipeline).Answer(_index.Index, scope));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, (heldMegabytes + passingMegabytes + 1) * Megabyte);
    }

    [Fact]
    public void The_buffers_of_reducers_are_charged()
    {
        string reducers = string.Join(' ', Enumerable.Range(0, 25).Select(number => $"REDUCE COUNT_DISTINCTISH 1 @t AS r{number}"));

        Assert.StartsWith("OOM Running queries", Assert.Throws<SearchException>(() => Run($"LOAD 1 t GROUPBY 0 {reducers}", 4 * Megabyte)).Message);
    }

    private void Run(string pipeline, long bytesMax)
    {
        QueryExecutionContext scope = _index.NewScope();
        scope.Memory.BytesMax = bytesMax;
        StepwiseQueryFixture.Finish(Parse(pipeline).Answer(_index.Index, scope));
    }

    private AggregateRequest Parse(string pipeline) => AggregateRequest.Parse(
        new OwnedRequestArguments([.. $"FT.AGGREGATE i * {pipeline}".Split(' ').Select(Encoding.Latin1.GetBytes)]).View,
        _index.Index.Definition,
        new(DefaultDialect: 2),
        new CursorTable(1),
        "default");
}
