using System.Text;
using AkkaKv.Modules.Json.Paths;
using AkkaKv.Search.Indexes;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Search.Indexes;

namespace AkkaKv.Tests.Commands.Search;

/// <summary>After a write to a part of a JSON document, an index reads only what can have changed.</summary>
public sealed class JsonFieldChangeTests : IDisposable
{
    private const string Schema = "SCORE_FIELD $.score SCHEMA $.n AS n NUMERIC $.o.t AS t TAG $.a[0] AS a NUMERIC $.p[?(@.id==$.chosen)].n AS p NUMERIC "
        + "$.title AS title TEXT INDEXMISSING $.body AS body TEXT $.v AS v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2";

    private const string Document =
        """{"title":"one","body":"two,running,two","n":1,"o":{"t":"red"},"a":[1,2],"p":[{"id":1,"n":1},{"id":2,"n":2}],"chosen":1,"v":[1],"score":1,"x":1}""";

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_change_of_the_language_alone_changes_the_stems()
    {
        Assert.Equal("OK", _node.Line("FT.CREATE i ON JSON LANGUAGE_FIELD $.language SCHEMA $.body AS body TEXT"));
        _node.Line("""JSON.SET d $ {"language":"german","body":"running"}""");
        string asGerman = _node.Line("FT.SEARCH i run NOCONTENT");
        _node.Line("JSON.SET d $.language \"english\"");
        Assert.NotEqual(asGerman, _node.Line("FT.SEARCH i run NOCONTENT"));
        Assert.Equal(_node.Line("FT.SEARCH i running NOCONTENT"), _node.Line("FT.SEARCH i run NOCONTENT"));
    }

    [Theory]
    [InlineData("JSON.SET d $.x 2")]
    [InlineData("JSON.NUMINCRBY d $.n 1")]
    [InlineData("JSON.NUMINCRBY d n 1")]
    [InlineData("JSON.NUMINCRBY d $..n 1")]
    [InlineData("JSON.SET d $.o {\"t\":\"blue\"}")]
    [InlineData("JSON.STRAPPEND d $['o']['t'] \"dish\"")]
    [InlineData("JSON.MERGE d $ {\"n\":2,\"v\":[2]}")]
    [InlineData("JSON.MSET d $.n 2 d $.x 2")]
    [InlineData("JSON.SET d $.o.t [\"blue\",\"green\"];JSON.SET d $.o.t [\"red\",\"blue\"]")]
    [InlineData("JSON.DEL d $.o.t")]
    [InlineData("JSON.SET d $.title \"three\"")]
    [InlineData("JSON.DEL d $.title;JSON.SET d $.o.t \"blue\"")]
    [InlineData("MULTI;JSON.SET d $.o.t \"blue\";JSON.SET d $.title \"three\";EXEC")]
    [InlineData("JSON.ARRPOP d $.a 0")]
    [InlineData("JSON.SET d $.chosen 2")]
    [InlineData("JSON.SET d $.score 0.5")]
    [InlineData("JSON.SET d $.v[0] 2")]
    [InlineData("JSON.DEL d $.v;JSON.SET d $.n 2")]
    [InlineData("JSON.SET d $.n \"text\";JSON.SET d $.v [2];JSON.SET d $.x 2;JSON.SET d $.n 2")]
    [InlineData("JSON.SET d $ {\"x\":1};JSON.DEL d $.x")]
    [InlineData("MULTI;JSON.SET d $.x 2;JSON.SET d $.v [2];JSON.SET d $.n 2;EXEC")]
    [InlineData("JSON.SET d $.x 2;DEL d")]
    public void An_index_gives_the_same_results_as_one_that_has_read_the_whole_document(string requests)
    {
        foreach (string schema in (string[])[Schema, "FILTER @n==1 " + Schema, Schema.Replace("==$.chosen", "==1", StringComparison.Ordinal)])
        {
            _node.Line("FLUSHALL");
            Assert.Equal("OK", _node.Line($"FT.CREATE i ON JSON {schema}"));
            _node.Line($"JSON.SET d $ {Document}");
            Array.ForEach(requests.Split(';'), request => Assert.DoesNotContain("(error)", _node.Line(request)));
            string[] results = Search();
            _node.Line("RENAME d e");
            _node.Line("RENAME e d");
            Assert.Equal(Search(), results);
        }
    }

    [Theory]
    [InlineData("$.x", 0)]
    [InlineData("$.n", 0)]
    [InlineData("$.v[0]", 1)]
    [InlineData("$.*", 1)]
    [InlineData("$", 1)]
    public void A_vector_is_read_again_only_if_the_path_can_reach_it(string changed, int failures)
    {
        using var store = new IndexedStoreFixture(IndexedStoreFixture.JsonSchema(IndexedStoreFixture.Numeric("n"), IndexedStoreFixture.Vector("v")));
        using var index = new SearchIndex(store.Index.Definition, store.Store);
        store.SetJson("d", """{"n":1,"v":[1,2]}""");
        index.Refresh("d"u8, store.NowMs);
        store.SetJson("d", """{"n":1,"v":["invalid",2]}""");
        var path = new JsonPath();
        Assert.True(path.TryParse(Encoding.ASCII.GetBytes(changed)));
        index.Refresh("d"u8, store.NowMs, JsonRegion.Of(path));
        Assert.Equal(failures, index.Statistics.Failures);
    }

    private string[] Search()
    {
        string[] results =
        [
            .. ((string[])["*", "@n:[1 1]", "@n:[2 2]", "@t:{red}", "@a:[1 1]", "@p:[1 1]"])
                .Select(query => _node.Do("FT.SEARCH", "i", query, "NOCONTENT", "WITHSCORES", "SCORER", "DOCSCORE").ToString()),
            .. ((string[])["one", "two", "run", "three", "\"two running\"", "@t:{blue}", "@t:{green}", "ismissing(@title)"])
                .Select(query => _node.Do("FT.SEARCH", "i", query, "NOCONTENT", "WITHSCORES", "DIALECT", "2").ToString()),
            _node.Do("FT.SEARCH", "i", "*=>[KNN 1 @v $q]", "RETURN", "1", "__v_score", "PARAMS", "2", "q", "\0\0\0\0", "DIALECT", "2").ToString(),
        ];
        Assert.All(results, result => Assert.DoesNotContain("(error)", result));
        return results;
    }
}
