using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;
using AkkaKv.Search.Text;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Search.Searching;

/// <summary>Details of Redis 8's search, and its settings.</summary>
public sealed class Redis8SearchTests : IDisposable
{
    private readonly TestNode _node = new(new ServerSettings { RedisVersion = RedisVersion.Redis88 });

    public Redis8SearchTests()
    {
        Do("FT.CREATE i SCHEMA n NUMERIC t TEXT SORTABLE u TEXT NOSTEM");
        for (int n = 1; n <= 12; n++)
        {
            Do($"HSET d{n} n {n} t {(n == 1 ? "Fuß" : "fuss")}");
        }
    }

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("car*", "a b")]
    [InlineData("%cara%", "a b")]
    [InlineData("walking", "c e")]
    [InlineData("@u:walking", "")]
    [InlineData("@t|u:walking", "e")]
    [InlineData("%walk%", "c e")]
    [InlineData("%walq%", "c")]
    public void Queries_find_and_rank_as_in_Redis(string query, string keys)
    {
        Do("HSET a t car");
        Do("HSET b t card,carp,cart");
        Do("HSET c u walk");
        Do("HSET e t walked");
        Assert.Equal(keys, string.Join(' ', Do($"FT.SEARCH i {query} NOCONTENT").Items.Skip(1).Select(key => key.Text)));
    }

    [Fact]
    public void A_pattern_scores_as_the_first_of_its_words_in_the_alphabet()
    {
        Do("HSET a t cart,cart,card");
        Assert.Equal(Do("FT.SEARCH i card WITHSCORES")[2].Text, Do("FT.SEARCH i car* WITHSCORES")[2].Text);
    }

    [Theory]
    [InlineData("2/0", "inf")]
    [InlineData("-2/0", "-inf")]
    [InlineData("0/0", "nan")]
    public void A_division_by_zero_follows_IEEE_754(string expression, string result) =>
        Assert.Equal(result, Do($"FT.AGGREGATE i * APPLY {expression} AS x")[1][1].Text);

    [Theory]
    [InlineData("GROUPBY 1 @t", 1)]
    [InlineData("LOAD 1 @n SORTBY 0", 12)]
    [InlineData("LOAD 1 @n SORTBY 0 MAX 3", 3)]
    [InlineData("SORTBY 1 @n", 10)]
    public void An_aggregation_has_as_many_rows_as_in_Redis(string clauses, int rows) =>
        Assert.Equal(rows, Do($"FT.AGGREGATE i * {clauses}").Items.Skip(1).Count());

    [Theory]
    [InlineData("FU\u1E9E \uFB01n", "fuss fin")]
    [InlineData("Σοφός", "σοφόσ")]
    [InlineData("\u0390", "\u03B9\u0308\u0301")]
    public void Sortable_texts_are_folded_in_full(string text, string folded) =>
        Assert.Equal(folded, Encoding.UTF8.GetString(SortTextFolding.Fold(Encoding.UTF8.GetBytes(text))));

    [Fact]
    public void INFO_describes_the_indexes_on_request()
    {
        Assert.All(["search", "everything"], section => Assert.Contains("search_number_of_indexes:1\r\n", Do($"INFO {section}").Text));
        Assert.DoesNotContain("search_number_of_indexes", Do("INFO all").Text);
    }

    [Theory]
    [InlineData("max-search-results 5", "FT.SEARCH i * LIMIT 0 6", "LIMIT exceeds maximum of 5")]
    [InlineData("max-search-results 5", "FT.SEARCH i * LIMIT 6 1", "OFFSET exceeds maximum of 5")]
    [InlineData("max-search-results -1", "FT.SEARCH i * LIMIT 1 2147483648", "d12")]
    [InlineData("max-aggregate-results 5", "FT.AGGREGATE i * LIMIT 0 6", "LIMIT exceeds maximum of 5")]
    [InlineData("index-cursor-limit 0", "FT.AGGREGATE i * WITHCURSOR COUNT 1", "INDEX_CURSOR_LIMIT of 0")]
    [InlineData("default-scorer docscore", "FT.SEARCH i fuss WITHSCORES NOCONTENT", "\"1\"")]
    public void A_setting_applies_to_the_next_query(string setting, string request, string reply)
    {
        Assert.DoesNotContain(reply, _node.Line(request));
        Assert.Equal("OK", _node.Line($"CONFIG SET search-{setting}"));
        Assert.Contains(reply, _node.Line(request));
    }

    [Fact]
    public void A_cursor_closes_after_the_configured_idle_time()
    {
        Do("CONFIG SET search-cursor-max-idle 500");
        Do("FT.AGGREGATE i * WITHCURSOR COUNT 1 MAXIDLE 60000");
        _node.Advance(100);
        Assert.Contains("search_global_total_user:1", Do("INFO search").Text);
        _node.Advance(1000);
        Assert.Contains("search_global_total_user:0", Do("INFO search").Text);
    }

    private RespValue Do(string line) => _node.Do(Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(line)).Split(' '));
}
