using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Aggregation;

namespace AkkaKv.Tests.Search.Aggregation;

/// <summary>Tests that a search aggregation runs in short steps and in bounded memory.</summary>
public sealed class AggregateLimitTests(AggregateLimitTests.LargeAggregationFixture many) : IClassFixture<AggregateLimitTests.LargeAggregationFixture>
{
    private const int Documents = 5000;

    private readonly AggregationFixture _index = many.Index;

    [Fact]
    public void Without_a_limit_SORTBY_gives_ten_rows() => Assert.Equal(11, _index.Answer("* SORTBY 1 @n").Items.Count);

    [Fact]
    public void Distinct_values_are_counted_exactly_or_estimated_closely()
    {
        RespValue row = _index.Answer("* APPLY @n%4000 AS m GROUPBY 0 REDUCE COUNT_DISTINCT 1 @m REDUCE COUNT_DISTINCTISH 1 @m")[1];

        Assert.Equal("4000", row[1].Text);
        Assert.InRange(int.Parse(row[3].Text), 3700, 4300);
    }

    [Theory]
    [InlineData("* LOAD 1 n", false)]
    [InlineData("* GROUPBY 1 @n", false)]
    [InlineData("* GROUPBY 0 REDUCE TOLIST 1 @n", false)]
    [InlineData("* GROUPBY 0 REDUCE QUANTILE 2 @n 0.5", false)]
    [InlineData("* APPLY @n%9 AS m GROUPBY 1 @m REDUCE RANDOM_SAMPLE 2 @n 1000", false)]
    [InlineData("* SORTBY 2 @n DESC MAX 100", true)]
    [InlineData("* GROUPBY 0 REDUCE STDDEV 1 @n REDUCE FIRST_VALUE 4 @n BY @n DESC REDUCE COUNT_DISTINCTISH 1 @n", true)]
    public void A_query_fails_only_if_it_exceeds_the_memory_limit(string line, bool fits)
    {
        AggregateRequest request = _index.Parse(line);
        request.BytesMax = 100_000;

        Exception? error = Record.Exception(() => request.Answer(_index.Index, _index.ScopeOf()).Count());

        Assert.Equal(fits ? null : "The aggregation needs more than 100000 bytes: narrow the query, load fewer fields, or use LIMIT", error?.Message);
    }

    [Theory]
    [InlineData("* LOAD 1 n")]
    [InlineData("* GROUPBY 0 REDUCE TOLIST 1 @n")]
    public void A_large_reply_is_written_in_steps(string line)
    {
        var reply = new ReplyWriter(new OutputBuffer());

        long[] lengths = [0, .. _index.Parse(line).Answer(_index.Index, _index.ScopeOf(reply)).Select(_ => reply.Output.Length), reply.Output.Length];

        Assert.True(lengths[^1] > 9 * Documents);
        Assert.InRange(lengths.Zip(lengths.Skip(1), (before, after) => after - before).Max(), 1, 8000);
    }

    [Fact]
    public void Costly_rows_make_shorter_steps()
    {
        int StepsOf(string expression) => _index.Parse($"`@n:[0 199]` FILTER {expression}").Answer(_index.Index, _index.ScopeOf()).Count();

        Assert.InRange(StepsOf("0"), 0, 10);
        Assert.InRange(StepsOf($"!upper('{new string('x', 60_000)}')"), 90, 1000);
    }

    [Fact]
    public void A_row_that_expands_into_too_many_groups_is_an_error()
    {
        string list = $"split('{string.Join(',', Enumerable.Range(0, 1000))}')";

        Assert.Contains("more than 8388608 bytes for one row", _index.Ask($"* APPLY {list} AS a APPLY @a AS b APPLY @a AS c GROUPBY 3 @a @b @c"));
    }

    [Theory]
    [InlineData("FILTER 1 ", "The pipeline is limited to 8192 words and 1048576 bytes")]
    [InlineData("FILTER 11111111111111111111 ", "Expressions are longer than 65536 bytes")]
    public void A_huge_pipeline_is_refused(string clause, string error) =>
        Assert.Equal(error, Assert.Throws<SearchException>(() => _index.Parse("* " + string.Concat(Enumerable.Repeat(clause, 5000)))).Message);

    [Fact]
    public void A_shard_sends_only_its_groups_or_its_best_rows()
    {
        Assert.InRange(_index.PartOf("* APPLY @n%3 AS m GROUPBY 1 @m REDUCE AVG 1 @n").Length, 1, 300);
        Assert.InRange(_index.PartOf("* FILTER @n>7 SORTBY 1 @n LIMIT 2 3").Length, 1, 300);
    }

    public sealed class LargeAggregationFixture : IDisposable
    {
        public LargeAggregationFixture()
        {
            for (int i = 0; i < Documents; i++)
            {
                Index.Write($"HSET d:{i} n {i}");
            }
        }

        internal AggregationFixture Index { get; } = new("SCHEMA n NUMERIC");

        public void Dispose() => Index.Dispose();
    }
}
